/**
 * Quarantine of a machine that has another machine's identity. A marker file keeps the quarantine in force until an
 * administrator ends it, so that a copy never takes over with old data when its original goes down.
 */
import {
  message,
  type Problem,
  problem,
  ProblemError,
  shellQuote,
  suggest,
  toProblem,
} from "../../../../base/mod.ts";
import { type DuplicateMarkerSpec, isDamaged, type LocalStore } from "../../../../store/mod.ts";
import { openBootGate } from "../../../engine/reconcile/boot_gate.ts";
import type { AgentOptions } from "../../../runtime/context/agent_ports.ts";
import { duplicateMarkerPath, holdUnits } from "./held_units.ts";
import type { IdentityContext } from "./identity_context.ts";

export function isDuplicateHost(error: unknown): error is ProblemError {
  return error instanceof ProblemError && error.problem.code === "AGENT_DUPLICATE_HOST";
}

/** Returns the marker of a quarantined machine. A damaged marker still counts, as a marker for `host`. */
export async function readDuplicateMarker(
  own: LocalStore,
  host = "unknown",
): Promise<DuplicateMarkerSpec | undefined> {
  return await own.duplicate.read().catch((error) => {
    if (!isDamaged(error)) throw error;
    return { host, boot: "unknown", why: "An earlier agent detected the copy" };
  });
}

/** Writes the marker, stops the local units, opens the boot gate, and throws `AGENT_DUPLICATE_HOST`. */
export async function quarantine(context: IdentityContext, why: string): Promise<never> {
  const { host, options, own, ports: { files, logger } } = context;
  const logError = (error: unknown): void => {
    const { what, why } = toProblem(error, "stop the instances of the original host");
    logger.log("error", what, { why });
  };
  const existing = await readDuplicateMarker(own, host);
  const marker = existing ?? { host, boot: options.boot, why };
  // The units must stop even if the disk is full.
  if (existing === undefined) await own.duplicate.write(marker).catch(logError);
  // Without the record, the machine counts as a new installation once the marker is deleted.
  if (await files.stat(duplicateMarkerPath(options))) await own.machine.remove().catch(logError);
  await holdUnits(context).then(() => openBootGate({ files, options })).catch(logError);
  throw new ProblemError(duplicateProblem(options, marker));
}

export function duplicateProblem(
  options: AgentOptions,
  { host, why }: DuplicateMarkerSpec,
): Problem {
  return problem("AGENT_DUPLICATE_HOST", {
    what: `This machine is a copy of host "${host}", and runs none of that host's instances`,
    where: { host },
    why,
    fix: message(
      "To add this machine as a new host, give it a name of its own (hostnamectl hostname NAME), ",
      "then run: ",
      suggest("join TOKEN"),
      `. To run "${host}" here instead, with data that may be old, `,
      `switch the other machine off, then run: rm ${shellQuote(duplicateMarkerPath(options))}`,
    ),
  });
}
