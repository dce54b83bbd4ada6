import { isDnsLabel } from "../../../base/mod.ts";
import type { AddedHost } from "../../../api/mod.ts";
import { command } from "../../parser/command.ts";
import { composeProjectFlags } from "../../parser/compose_flags.ts";
import type { RehearseFlags } from "./rehearse.ts";
import { hostNames, templateNames } from "../../completion/live_names.ts";
import {
  inputFlag,
  inputsFlag,
  namespaceFlag,
  outputFlag,
  parseBytes,
  parseCpus,
  parseLabel,
  rootFlag,
  switchFlag,
} from "../../parser/flags.ts";

const hostFlag = {
  kind: "parsed",
  parse: parseLabel,
  proposeCompletions: hostNames,
  optional: true,
  variadic: true,
  placeholder: "HOST",
} as const;

/** `khutulun rehearse`: simulates losing, draining or adding hosts. */
export const rehearseCommand = command<RehearseFlags, []>({
  brief: "Show where instances would go if hosts were lost, drained or added",
  usage: [
    "[--lose HOST]... [--drain HOST]... [--add NAME:cpus=8,memory=32GiB,LABEL=VALUE]...",
    "--lose each",
  ],
  details: [
    "Nothing is changed. With --lose each, the loss of each host is simulated separately. If an",
    "instance cannot be placed, the exit code is 1. The service of --template is named after its file",
    "or folder, or after its compose project; a service of that name is replaced.",
  ].join(" "),
  load: async () => (await import("./rehearse.ts")).rehearse,
  parameters: {
    flags: {
      root: rootFlag,
      namespace: namespaceFlag,
      output: outputFlag,
      lose: { ...hostFlag, brief: "Simulate a sudden failure of this host (repeatable)" },
      drain: { ...hostFlag, brief: "Drain this host (repeatable)" },
      add: {
        kind: "parsed",
        parse: parseAdded,
        optional: true,
        variadic: true,
        placeholder: "HOST",
        brief: "Add a host with this name, capacity and labels (repeatable)",
      },
      template: {
        kind: "parsed",
        parse: String,
        optional: true,
        proposeCompletions: templateNames,
        placeholder: "TEMPLATE",
        brief: "Deploy this template first: a registered one, a file, a compose file or a folder",
      },
      input: inputFlag,
      inputs: inputsFlag,
      ...composeProjectFlags,
      memory: switchFlag(
        "Use each program's peak memory usage if its template reserves no memory",
      ),
      ask: switchFlag("Check each host for missing requirements, such as commands"),
    },
    aliases: { n: "namespace", o: "output", i: "input" },
  },
});

/** Parses the value of `--add`: `NAME:cpus=8,memory=32GiB,LABEL=VALUE`. */
function parseAdded(text: string): AddedHost {
  const at = text.indexOf(":");
  const name = at < 0 ? text : text.slice(0, at);
  if (!isDnsLabel(name)) throw new SyntaxError(`"${name}" is not a valid host name: ${form}`);
  const labels: Record<string, string> = {};
  let room: Pick<AddedHost, "cpus" | "memoryBytes"> = {};
  for (const part of at < 0 ? [] : text.slice(at + 1).split(",")) {
    const [, key, value] = /^([^=]+)=(.*)$/.exec(part) ?? [];
    if (key === undefined) throw new SyntaxError(`"${part}" is not a KEY=VALUE pair: ${form}`);
    if (key === "cpus") room = { ...room, cpus: parseCpus(value) };
    else if (key === "memory") room = { ...room, memoryBytes: parseBytes(value) };
    else labels[key] = value;
  }
  return { name, ...room, ...(Object.keys(labels).length > 0 && { labels }) };
}

const form = "use NAME:cpus=8,memory=32GiB,LABEL=VALUE";
