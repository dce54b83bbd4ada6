import type { LogPosition, LogPositions } from "../../../runtime/members/attach.ts";
import { resumePosition } from "./remote_commands.ts";

export const logLinesDefault = 100;

/** Returns the position at which to resume a log, or `undefined` if the log has not been read before. */
export function readUntil(after: LogPositions, name: string): LogPosition | undefined {
  const position = resumePosition(after, name);
  return "atUs" in position && position.atUs <= 0 ? undefined : position;
}
