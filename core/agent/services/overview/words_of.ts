import { formatServiceRef } from "../../../base/mod.ts";
import { partsOfInstanceId } from "../../../plan/mod.ts";
import { withoutNumbers } from "../state/telling_lines.ts";
import type { Found } from "./cause.ts";

/** What a machine lacks: programs say it in words of the system, after words of their own. */
const lacks =
  /no space left on device|disk quota exceeded|read-only file system|too many open files|cannot allocate memory|input\/output error/i;

/** What may have any cause, where the program has said nothing: `It ended with exit code 1`. */
const ownCodes: ReadonlySet<string | undefined> = new Set([
  "AGENT_PROCESS_DIED",
  "AGENT_RESTART_LIMIT",
  "AGENT_NOT_READY",
  "AGENT_UNHEALTHY",
  undefined,
]);

/**
 * Returns the words by which failures are told apart: those with the same words have the same cause. Numbers do not count, nor do the
 * names of what has failed. Of what has said nothing itself, only copies of one node are alike.
 */
export function wordsOf(found: Found): string {
  const { ref, id, log, reason = "", code } = found;
  const said = log?.at(-1);
  const lacking = lacks.exec(said ?? reason);
  if (lacking) return lacking[0].toLowerCase();
  if (said !== undefined) return withoutNames(said, found);
  const words = withoutNames(reason, found);
  const { node } = partsOfInstanceId(id);
  return ownCodes.has(code) ? `${formatServiceRef(ref)}/${node}: ${words}` : words;
}

function withoutNames(text: string, { ref, id, host }: Found): string {
  const names = [id, partsOfInstanceId(id).node, ref.service, host].map((each) =>
    RegExp.escape(each)
  );
  return withoutNumbers(text.replaceAll(new RegExp(`\\b(${names.join("|")})\\b`, "g"), "…"));
}
