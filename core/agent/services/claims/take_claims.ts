import {
  describeOtherService,
  fail,
  formatServiceRef,
  message,
  ProblemError,
  type ServiceRef,
  theTemplate,
} from "../../../base/mod.ts";
import { type Claim, type Instance, slotOf } from "../../../plan/mod.ts";
import { type AgentContext, formatRfc3339 } from "../../runtime/context/agent_context.ts";
import { isAway } from "../../runtime/members/liveness.ts";
import { instancesOf, type ServiceState } from "../state/service_state.ts";
import {
  claimNames,
  claimsOn,
  freeTakenClaims,
  type InstanceClaim,
  nameOf,
  type TakenClaim,
} from "./free_claims.ts";

/**
 * Takes all claims of a plan or none, and returns the claims that `freeTakenClaims` must undo if the deploy fails. `before` holds the
 * instances of the current graph.
 *
 * Placement decides which instance of a service gets a claim, so a claim passes between those instances, as in a rename.
 * A claim of another attempt at the same deploy is taken over. Neither attempt frees that claim; the claim review does.
 */
export async function takeClaims(
  context: AgentContext,
  ref: ServiceRef,
  { instances, before }: Record<"instances" | "before", readonly Instance[]>,
): Promise<TakenClaim[]> {
  const { store, clock, membership } = context;
  const placed = claimNames(before.filter(({ want }) => want !== "absent"));
  const taken: TakenClaim[] = [];
  for (const instance of instances) {
    if (instance.want === "absent") continue;
    const { host } = instance;
    for (const { kind, key } of instance.claims) {
      const wanted = { ...ref, instance: slotOf(instance), epoch: instance.epoch };
      const at = formatRfc3339(clock.nowMs());
      const options = {
        isPlaced: placed.has(nameOf(host, { kind, key })),
        isHostDown: isAway(membership.liveness(host)),
        allowsHandover: true,
      };
      const result = await store.claims(host).take(kind, key, { ...wanted, at }, options)
        .catch(async (error) => {
          if (!isBlockedByHost(context, host, error)) throw error;
          await freeTakenClaims(context, ref, taken.filter((each) => each.host !== host));
          fail("STATE_CONFLICT", {
            what: `Cannot reserve ${kind} ${key} for "${instance.id}"`,
            where: { host, subject: instance.id },
            why: "The host stopped responding during the deploy",
            fix: "Deploy again",
          });
        });
      if (result.taken) {
        const { holder, isHandedOver, isNew } = result;
        if (isNew || isHandedOver) taken.push({ kind, key, host, holder, isHandedOver });
        continue;
      }
      await freeTakenClaims(context, ref, taken);
      const holder = `"${result.by.instance}" of service "${formatServiceRef(result.by)}"`;
      fail("AGENT_CLAIM_HELD", {
        what: `Cannot reserve ${kind} ${key} for "${instance.id}"`,
        where: { host, subject: instance.id },
        why: `It is held by ${describeOtherService(result.by, ref, holder)}`,
        fix: message(
          "Deploy again: a different value is chosen, unless ",
          theTemplate,
          " requires this value",
        ),
      });
    }
  }
  return taken;
}

/**
 * Whether a claim may have timed out because its host has died. A dead host can hold an NFS delegation for its claim
 * files until its lease expires. The deploy must then be planned again.
 */
function isBlockedByHost({ membership }: AgentContext, host: string, error: unknown): boolean {
  return error instanceof ProblemError && error.problem.code === "STATE_UNREACHABLE" &&
    membership.liveness(host) !== "alive";
}

/**
 * Takes the claims that this host's instances of a service need and that are not in `held`.
 *
 * A deploy takes its claims before it writes the graph. In between, the cleanup after a deleted service of the same
 * name, or after a failed deploy, can free those claims.
 */
export async function takeMissingClaims(
  { store, clock, host }: AgentContext,
  { ref, instances }: Pick<ServiceState, "ref" | "instances">,
  held: readonly Pick<Claim, "kind" | "key">[],
): Promise<void> {
  const names = new Set(held.map((claim) => nameOf(host, claim)));
  const missingOf = (all: readonly Instance[]): InstanceClaim[] =>
    claimsOn(all.filter(({ want }) => want !== "absent"), host)
      .filter(({ claim }) => !names.has(nameOf(host, claim)));
  if (missingOf(instances).length === 0) return;
  // `instances` may come from a cached graph.
  for (const { claim, holder } of missingOf(instancesOf(await store.graph(ref).newest()))) {
    const at = formatRfc3339(clock.nowMs());
    const wanted = { ...ref, instance: holder.slot, epoch: holder.epoch, at };
    await store.claims(host).take(claim.kind, claim.key, wanted, { isPlaced: true });
  }
}
