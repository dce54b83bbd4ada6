/**
 * What-if simulation for `khutulun rehearse`: predicts where instances would go if hosts failed, were drained or were
 * added. All functions are pure.
 *
 * Each service is planned by `plan/` and sees the resources that earlier services have taken. After a failure, several
 * hosts replan concurrently in no fixed order, so `play` simulates one order and `outcomesOf` combines the results of
 * several orders.
 */
export { type DowntimeEstimate, type DowntimeEstimateInput, estimateDowntime } from "./downtime.ts";
export { DependencyGraph } from "./dependents.ts";
export { type HostChanges, hostsAfter } from "./hosts_after.ts";
export { type Outcome, outcomesOf } from "./outcomes.ts";
export { play, type Played, type RehearsalInput, type RehearsedService } from "./play.ts";
export { type Shortage, shortageOf } from "./shortage.ts";
export { withMemory } from "./with_memory.ts";
export { type Placed, World } from "./world.ts";
