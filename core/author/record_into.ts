import type { Json } from "../base/mod.ts";
import { parseYaml, positionOf, writeCommented, type YamlMap } from "../yaml/mod.ts";
import { type CaseRunner, expandCase, nameOf } from "./case_runner.ts";
import type { CaseFile } from "./cases.ts";
import { insertPlaceholders } from "./placeholders.ts";
import { RecordingHost } from "./recording_host.ts";
import type { AuthorEnvironment } from "./environment.ts";

/** A text edit that replaces the range between two offsets. */
interface TextEdit {
  readonly start: number;
  readonly end: number;
  readonly text: string;
}

/**
 * Runs the cases that have no `host` on this machine and records the machine's responses. Returns the updated file text
 * and the number of recorded cases. The rest of the file is preserved.
 */
export async function recordInto(
  text: string,
  file: CaseFile,
  runner: CaseRunner,
  machine: Pick<AuthorEnvironment, "files" | "processes">,
): Promise<{ readonly text: string; readonly recorded: number }> {
  const calls = (parseYaml(text, file.path).value as YamlMap).get("calls");
  const changes: TextEdit[] = [];
  for (const [index, each] of file.calls.entries()) {
    const map = calls?.kind === "list" ? calls.items[index] : undefined;
    if (each.host !== undefined || map?.kind !== "map") continue;
    const host = new RecordingHost(machine);
    await runner.call(expandCase(each), file.contract, host);
    changes.push(hostAfterVerb(text, map, insertPlaceholders(host.record, nameOf(each.items[0]))));
  }
  const changed = changes.toReversed().reduce(
    (result, { start, end, text }) => result.slice(0, start) + text + result.slice(end),
    text,
  );
  return { text: changed, recorded: changes.length };
}

/** Returns the edit that inserts `host` after the call's verb, in the call's YAML style (flow or block). */
function hostAfterVerb(text: string, call: YamlMap, record: Record<string, Json>): TextEdit {
  const { key, value } = call.entry("verb")!;
  const old = call.entry("host");
  const isFlow = text[call.start] === "{";
  const indent = " ".repeat(positionOf(key).column - 1);
  const entry = isFlow || Object.keys(record).length === 0
    ? `host: ${JSON.stringify(record)}`
    : `host:\n${indented(writeCommented(record, new Map()), `${indent}  `)}`;
  if (old !== undefined) return { start: old.key.start, end: old.value.end, text: entry };
  return { start: value.end, end: value.end, text: isFlow ? `, ${entry}` : `\n${indent}${entry}` };
}

function indented(text: string, indent: string): string {
  return text.trimEnd().split("\n").map((line) => line === "" ? "" : indent + line).join("\n");
}
