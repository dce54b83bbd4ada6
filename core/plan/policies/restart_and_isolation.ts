import {
  type JsonObject,
  type Message,
  message,
  policySetting,
  type Problem,
  problem,
  stableJson,
  theTemplate,
} from "../../base/mod.ts";
import type { Clout, Policy } from "../../clout/mod.ts";
import type { Instance } from "../instances/instance.ts";
import { whereOf } from "./placement_policies.ts";
import { durationMs } from "../graph/values.ts";
import { isWorkload } from "../graph/node_kinds.ts";

/** The settings of a Restart policy. Omitted settings come from the node's own properties. */
export interface RestartRule {
  /** The policy's name. */
  readonly policy: string;
  readonly when?: string;
  readonly delayMs?: number;
  /**
   * The maximum number of starts within `withinMs`, not counting starts that a user requested. If absent, there is no
   * limit.
   */
  readonly limit?: number;
  readonly withinMs: number;
}

/** The setting of an Isolation policy: whether instances keep running if their host cannot reach shared storage. */
export interface IsolationRule {
  readonly policy: string;
  readonly onIsolation: "keep" | "stop";
}

/** The Restart and Isolation rules, by node template. */
export interface RunningRules {
  readonly restart: ReadonlyMap<string, RestartRule>;
  readonly isolation: ReadonlyMap<string, IsolationRule>;
  readonly problems: readonly Problem[];
}

const restartType = "org.khutulun:1.0::Restart";
const isolationType = "org.khutulun:1.0::Isolation";

/** The default window for the restart limit. */
const withinDefaultMs = 5 * 60_000;

/** Reads the Restart and Isolation policies. The result is cached per graph, because graphs are immutable. */
export function readRunningRules(clout: Clout): RunningRules {
  let rules = rulesCache.get(clout);
  if (rules === undefined) rulesCache.set(clout, rules = new RuleReader(clout));
  return rules;
}

const rulesCache = new WeakMap<Clout, RunningRules>();

class RuleReader implements RunningRules {
  readonly restart = new Map<string, RestartRule>();
  readonly isolation = new Map<string, IsolationRule>();
  readonly problems: Problem[] = [];
  readonly #clout: Clout;

  constructor(clout: Clout) {
    this.#clout = clout;
    for (const policy of clout.service.policies) {
      if (policy.types.includes(restartType)) {
        this.#add(policy, this.restart, restartRule(policy));
      } else if (policy.types.includes(isolationType)) {
        this.#add(policy, this.isolation, isolationRule(policy));
      }
    }
  }

  #add<T extends { readonly policy: string }>(
    policy: Policy,
    rules: Map<string, T>,
    rule: T | string,
  ): void {
    if (typeof rule === "string") return this.#reportInvalid(policy, rule);
    for (const template of this.#targetsOf(policy)) {
      const other = rules.get(template);
      const why = other === undefined ? this.#whyNot(template, rule) : message(
        policySetting(other.policy),
        ` has the same type, and also applies to "${template}"`,
      );
      if (why !== undefined) return this.#reportInvalid(policy, why);
      rules.set(template, rule);
    }
  }

  #whyNot(template: string, rule: object): string | undefined {
    const vertexes = [...this.#clout.vertexes.values()].filter(({ name }) => name === template);
    if (vertexes.some((each) => !isWorkload(each))) {
      return `"${template}" is not a workload: the policy applies only to nodes that run a program, such as a Process`;
    }
    const isKept = "onIsolation" in rule && rule.onIsolation === "keep";
    if (isKept && vertexes.some(({ properties }) => properties.get("exclusive") === true)) {
      return `"${template}" is exclusive, and always stops on an isolated host`;
    }
    return undefined;
  }

  #targetsOf({ targets }: Policy): string[] {
    const { groups } = this.#clout.service;
    const names = targets.flatMap((target) =>
      groups.find((group) => group.name === target)?.members ?? [target]
    );
    return [...new Set(names)];
  }

  #reportInvalid(policy: Policy, why: Message): void {
    this.problems.push(problem("PLAN_POLICY", {
      what: message("Cannot apply ", policySetting(policy.name), ": ", why),
      where: whereOf(policy),
      fix: message("Correct the policy in ", theTemplate),
    }));
  }
}

/** Returns the rule, or an error message if the policy is invalid. */
function restartRule({ name, properties }: Policy): RestartRule | string {
  const when = properties.get("when");
  const limit = properties.get("limit");
  const delayMs = durationMs(properties.get("delay"));
  const withinMs = durationMs(properties.get("within")) ?? withinDefaultMs;
  if (typeof when === "string" && !["always", "on-failure", "no"].includes(when)) {
    return `"when" is "${when}", not "always", "on-failure" or "no"`;
  }
  if (typeof limit === "bigint" && limit < 1n) return `"limit" is ${limit}, not at least 1`;
  if (withinMs < 1_000) return `"within" is shorter than a second`;
  return {
    policy: name,
    ...(typeof when === "string" && { when }),
    ...(delayMs !== undefined && { delayMs }),
    ...(typeof limit === "bigint" && { limit: Number(limit) }),
    withinMs,
  };
}

function isolationRule({ name, properties }: Policy): IsolationRule | string {
  const onIsolation = properties.get("on_isolation") ?? "keep";
  if (onIsolation === "keep" || onIsolation === "stop") return { policy: name, onIsolation };
  return `"on_isolation" is neither "keep" nor "stop"`;
}

/** Returns the properties that policies add to an instance or override, for its plugin to apply. */
export function ruledProperties(clout: Clout, template: string): JsonObject {
  const { restart, isolation } = readRunningRules(clout);
  const rule = restart.get(template);
  return {
    ...(rule?.when !== undefined && { restart: rule.when }),
    ...(rule?.delayMs !== undefined && { restart_delay: `${rule.delayMs / 1_000} s` }),
    ...(rule?.limit !== undefined && {
      restart_limit: rule.limit,
      restart_within: `${rule.withinMs / 1_000} s`,
    }),
    ...(isolation.get(template)?.onIsolation === "stop" && { stops_when_isolated: true }),
  };
}

/**
 * Returns the name of the policy that stops an instance on an isolated host, or `undefined` if there is no such policy.
 */
export function stoppedByPolicy(
  clout: Clout,
  { vertex }: Pick<Instance, "vertex">,
): string | undefined {
  const rule = readRunningRules(clout).isolation.get(clout.vertexes.get(vertex)?.name ?? "");
  return rule?.onIsolation === "stop" ? rule.policy : undefined;
}

/** Describes how the Restart and Isolation settings of a node differ between two graphs. */
export function describeRules(before: Clout | undefined, after: Clout, template: string): string[] {
  if (before === undefined || before === after) return [];
  const propertiesIn = (clout: Clout) => ruledProperties(clout, template);
  const [old, now] = [propertiesIn(before), propertiesIn(after)];
  return [...new Set([...Object.keys(old), ...Object.keys(now)])]
    .filter((key) => stableJson(old[key] ?? null) !== stableJson(now[key] ?? null))
    .map((key) => {
      const text = (value: JsonObject[string] | undefined) => value ?? "nothing";
      return `its policies change "${key}" from ${text(old[key])} to ${text(now[key])}`;
    });
}
