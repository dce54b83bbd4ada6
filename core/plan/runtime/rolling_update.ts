import type { WaitReason } from "../../base/mod.ts";
import { type Clout, CloutIndex, type Policy } from "../../clout/mod.ts";
import { outermost } from "../graph/inside.ts";
import { spansHosts } from "../policies/single_host.ts";
import { readPolicies } from "../policies/placement_policies.ts";
import { durationMs } from "../graph/values.ts";

/** The rolling update settings of a node. */
export interface UpdateRule {
  /** Whether a surge replica starts before any replica stops. Absent if the template leaves that to the default. */
  readonly order?: "start-first" | "stop-first";
  /** The number of instances to update at once. Defaults to a quarter of the instances, and at least one. */
  readonly parallel?: number;
  /** The pause between one instance becoming ready and the update of the next instance. */
  readonly pauseMs: number;
  /** How long an instance must run without exiting before its update counts as successful. */
  readonly minUptimeMs: number;
  /** Whether the request set the minimum uptime explicitly. The minimum then also applies to new instances. */
  readonly isUptimeAsked: boolean;
  /** Whether the service is rolled back if an instance fails. */
  readonly rollback: boolean;
  /** The minimum number of instances that must stay ready. */
  readonly min: number;
}

const updateType = "org.khutulun:1.0::Update";

const defaults = { pauseMs: 0, minUptimeMs: 3_000, rollback: true };

/**
 * Returns the rolling update rule of each node template. Values in `given` override the Update policy. New instances
 * start immediately, regardless of the rule.
 *
 * The instances of a node that spans hosts are updated all at once, because they cannot substitute for each other and
 * must all learn about new instances.
 */
export function readUpdateRules(
  clout: Clout,
  given: Partial<Omit<UpdateRule, "min" | "isUptimeAsked" | "order">> = {},
): ReadonlyMap<string, UpdateRule> {
  const index = new CloutIndex(clout);
  const { redundancy } = readPolicies(index);
  const isUptimeAsked = given.minUptimeMs !== undefined;
  const policies = new Map<string, Partial<UpdateRule>>();
  for (const policy of clout.service.policies) {
    if (!policy.types.includes(updateType)) continue;
    const rule = readPolicy(policy);
    for (const template of index.templatesOf(policy)) policies.set(template, rule);
  }
  return new Map(
    [...clout.vertexes.values()].map((vertex) => {
      const { name } = vertex;
      const min = redundancy.get(outermost(clout, vertex).name)?.min ?? 0;
      const together = spansHosts(vertex) && { parallel: Infinity };
      return [name, {
        ...defaults,
        ...policies.get(name),
        ...given,
        ...together,
        isUptimeAsked,
        min,
      }];
    }),
  );
}

function readPolicy({ properties }: Policy): Partial<UpdateRule> {
  const parallel = properties.get("parallel");
  const order = properties.get("order");
  return {
    ...((order === "start-first" || order === "stop-first") && { order }),
    parallel: typeof parallel === "bigint" ? Math.max(1, Number(parallel)) : 1,
    pauseMs: durationMs(properties.get("pause")) ?? defaults.pauseMs,
    minUptimeMs: durationMs(properties.get("min_uptime")) ?? defaults.minUptimeMs,
    rollback: properties.get("rollback") !== false,
  };
}

/** The update status of one replica of the node being updated. */
export interface UpdatePeer {
  readonly id: string;
  readonly index: number;
  /** The replica is serving, in any generation. */
  readonly isReady: boolean;
  /** The replica is up to date and has stayed up, and the pause after its update has elapsed. */
  readonly isDone: boolean;
}

/**
 * Returns the reason why a serving instance must wait in a rolling update, or `undefined` if the instance may be
 * updated now.
 *
 * Each host computes the same answer independently. Instances are updated in index order, limited by `parallel` and
 * `min`. Unfinished instances with a lower index, and unfinished instances that are not ready, count as unavailable.
 */
export function rollingUpdateWait(
  id: string,
  peers: readonly UpdatePeer[],
  rule: Pick<UpdateRule, "parallel" | "min">,
): WaitReason | undefined {
  const self = peers.find((each) => each.id === id);
  if (self === undefined) return undefined;
  const unavailable = peers.filter((each) =>
    each !== self && !each.isDone && (each.index < self.index || !each.isReady)
  );
  if (unavailable.length < maxUnavailable(peers.length, rule)) return undefined;
  const names = unavailable.slice(0, 3).map((each) => each.id).join(", ");
  const why = `the rolling update is waiting: ${names} ${
    unavailable.length === 1 ? "is" : "are"
  } not ready with the new version yet`;
  return { code: "WAIT_TURN", why };
}

/** Returns the maximum number of a node's instances that may be unavailable during a rolling update. */
export function maxUnavailable(count: number, rule: Pick<UpdateRule, "parallel" | "min">): number {
  const { parallel = Math.floor(count / 4), min } = rule;
  return Math.max(1, Math.min(parallel, count - min));
}
