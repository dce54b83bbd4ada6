import type { JsonObject, ServiceRef } from "../../../../base/mod.ts";
import type { EngineContext } from "../../../engine/engine_context.ts";
import {
  type AttachCommand,
  logName,
  type LogOptions,
  type LogPosition,
  type LogPositions,
} from "../../../runtime/members/attach.ts";
import { requireService } from "../../../services/state/service_state.ts";
import { findJob } from "../../tasks/jobs/job_handler.ts";
import { findRunSpan } from "../../tasks/jobs/run_span.ts";
import { findHere } from "./attach_commands.ts";
import { findElsewhere, hasSomethingHere, placeIn } from "./elsewhere.ts";
import { fromPlaceInFile } from "./log_files.ts";

const logLinesDefault = 100;

/** Returns the commands that print the logs of one instance, or of all instances of a service. */
export async function findLogs(
  context: EngineContext,
  ref: ServiceRef,
  name: string | undefined,
  { here, ...options }: LogOptions,
): Promise<AttachCommand[]> {
  const { lines, since, follow, run, after } = options;
  const isOfRun = name !== undefined && run !== undefined;
  const instance = isOfRun ? findJob(await requireService(context.store, ref), name).id : name;
  const far = here ? [] : await findElsewhere(context, ref, instance, { logs: options });
  const isFarAlone = far.length > 0 &&
    (instance !== undefined || !await hasSomethingHere(context, ref));
  if (isFarAlone) return far;
  const isWhole = lines === undefined && (since !== undefined || run !== undefined);
  const asked = {
    lines: lines ?? logLinesDefault,
    follow,
    times: true,
    ...(since !== undefined && isWhole && { sinceMs: Date.parse(since) }),
    ...(isWhole && { all: true }),
    ...(run !== undefined && instance !== undefined &&
      await findRunSpan(context, ref, instance, run)),
  };
  const nameOf = (id: string) => logName(id, context.host);
  const placeOf = (id: string) => after && readUntil(after, nameOf(id));
  const found = await findHere(
    context,
    ref,
    instance,
    "logs",
    after ? (id) => ({ ...asked, ...sincePlace(placeOf(id), asked) }) : asked,
  );
  return [
    ...await Promise.all(found.map((command) => {
      const place = placeOf(command.instance);
      const log = { name: nameOf(command.instance), ...(place && { after: place }) };
      return fromPlaceInFile(context.files, { ...command, log }, asked.lines);
    })),
    ...far,
  ];
}

/** Returns the position at which to resume a log, or `undefined` if the log has not been read before. */
function readUntil(after: LogPositions, name: string): LogPosition | undefined {
  const place = placeIn(after, name);
  return "atUs" in place && place.atUs <= 0 ? undefined : place;
}

/** Returns plugin options that request all lines after a position. Log files resume by byte offset instead. */
function sincePlace(
  place: LogPosition | undefined,
  { sinceMs = 0 }: { readonly sinceMs?: number },
): JsonObject {
  if (place === undefined || "bytes" in place) return {};
  return { sinceMs: Math.max(sinceMs, Math.floor(place.atUs / 1_000)), all: true };
}
