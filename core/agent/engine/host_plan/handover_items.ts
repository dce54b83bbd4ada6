import type { Handovers, Instance } from "../../../plan/mod.ts";
import { followersOf, succeeds } from "../../services/state/handovers.ts";

/** Returns the roles that a host's instances have in the handovers from removed nodes. */
export function handoversOn(local: readonly Instance[]): Handovers {
  const programs = local.filter(({ handover }) => handover);
  const serving = programs.filter(({ handsOver }) => handsOver);
  const first = programs.filter(({ handover }) => handover!.precedes.length > 0);
  return {
    serving: idsOf(serving.flatMap((each) => [each, ...followersOf(local, each)])),
    successors: idsOf(local.filter((each) => serving.some((program) => succeeds(each, program)))),
    first: idsOf(first),
    waiting: new Set(first.flatMap(({ handover }) => handover!.precedes)),
  };
}

function idsOf(instances: readonly Instance[]): ReadonlySet<string> {
  return new Set(instances.map(({ id }) => id));
}
