/**
 * The status of an item whose plugin cannot check the host. The item is not changed, keeps its traffic while its health check passes,
 * and causes no rollback. Its status names the cause, and becomes "failed" if the cause lasts.
 */
import { lowerFirst, type Problem } from "../../../base/mod.ts";
import { servingPhase } from "../../services/state/service_state.ts";
import { type Finding, isServing } from "./observations.ts";
import type { PassState } from "./pass_state.ts";

const retryMs = 5_000;
const failAfterMs = 120_000;

export async function findingOfUnknown(
  pass: PassState,
  id: string,
  cause: Problem,
): Promise<Finding> {
  const nowMs = pass.context.clock.monotonicMs();
  const lastedMs = nowMs - pass.memory.unknownSince.getOrInsert(id, nowMs);
  pass.requeueAfter(retryMs);
  const previous = pass.previous(id);
  const attributes = { ...previous?.attributes, ...pass.attributes.get(id) };
  const why = `${cause.what}: ${lowerFirst(cause.why ?? "")}`;
  const reason = { why, code: cause.code, fix: cause.fix, attributes };
  const waiting = { ...reason, busy: why };
  const before = servingPhase(previous) as Finding["phase"] | undefined;
  const { epoch, properties, want } = pass.item(id)!.item;
  if (want !== "running") {
    // Other hosts must not take the item as stopped.
    return { ...waiting, phase: before ?? "pending", outdated: lowerFirst(why) };
  }
  const isTouched = pass.watch.touched().includes(id);
  // An earlier success of a migration must not let the new version start.
  const isUp = isServing(before) && previous?.epoch === epoch && properties.job === undefined &&
    !isTouched && !pass.isDown(id);
  const isHealthy = isUp &&
    ((await pass.watch.health.checkResult(id, pass.signal))?.ok ?? before === "ready");
  if (lastedMs >= failAfterMs) {
    return { ...reason, phase: "failed", serves: isHealthy || undefined };
  }
  if (!isUp) {
    return { ...waiting, phase: isTouched || before === "starting" ? "starting" : "pending" };
  }
  return { ...waiting, phase: isHealthy ? "ready" : "degraded", outdated: lowerFirst(why) };
}
