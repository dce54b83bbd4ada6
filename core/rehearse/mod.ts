/**
 * What would become of services if hosts were gone, drained or new. All of it is pure, and nothing is changed.
 *
 * Each service is planned by `plan/`, as the agents would plan it, and sees what those before it have taken. A loss is taken over
 * by several hosts at once, in no fixed order: `play` tells one way in which that may end, and `outcomesOf` compares several.
 */
export { type Absence, type AbsenceInput, absenceOf } from "./absence.ts";
export { DependencyGraph } from "./dependents.ts";
export { type HostChanges, hostsAfter } from "./hosts_after.ts";
export { type Outcome, outcomesOf } from "./outcomes.ts";
export { play, type Played, type RehearsalInput, type RehearsedService } from "./play.ts";
export { type Shortage, shortageOf } from "./shortage.ts";
export { withMemory } from "./with_memory.ts";
export { type Placed, World } from "./world.ts";
