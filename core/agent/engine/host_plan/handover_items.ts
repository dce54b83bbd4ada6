import type { Handovers, Instance, Wait } from "../../../plan/mod.ts";
import { followersOf, succeeds } from "../../services/state/handovers.ts";

/** Returns the roles that a host's instances have in the handovers from removed nodes. */
export function handoversOn(local: readonly Instance[]): Handovers {
  const programs = local.filter(({ handover }) => handover);
  const serving = programs.filter(({ handsOver }) => handsOver);
  const first = programs.filter(({ handover, handsOver }) =>
    !handsOver && handover!.precedes.length > 0
  );
  return {
    serving: idsOf(serving.flatMap((each) => [each, ...followersOf(local, each)])),
    successors: idsOf(local.filter((each) => serving.some((program) => succeeds(each, program)))),
    first: idsOf(first),
    waiting: new Set(first.flatMap(({ handover }) => handover!.precedes)),
  };
}

/** Drops the waits that could last forever: a held program may wait for a successor, and the successor for the waiting item. */
export function withoutHeld(
  waits: readonly Wait[],
  { first, serving }: Handovers,
  held: ReadonlyMap<string, unknown>,
): Wait[] {
  return waits.flatMap((wait) => {
    if (wait.gate === "start") return wait;
    const others = wait.for.filter((id) =>
      !held.has(id) || !serving.has(id) && !first.has(wait.item)
    );
    return others.length > 0 ? { ...wait, for: others } : [];
  });
}

function idsOf(instances: readonly Instance[]): ReadonlySet<string> {
  return new Set(instances.map(({ id }) => id));
}
