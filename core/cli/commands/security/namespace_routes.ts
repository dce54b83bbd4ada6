import { command } from "../../parser/command.ts";
import {
  argument,
  outputFlag,
  parseBytes,
  parseCpus,
  parsePositive,
  type QueryFlags,
  rootFlag,
  textFlag,
} from "../../parser/flags.ts";
import type { ConfineFlags } from "./confinement.ts";

const parameters = {
  flags: { root: rootFlag, output: outputFlag },
  aliases: { o: "output" },
  positional: argument("NAME", "Name of the namespace"),
} as const;

export const confinementCommands = {
  show: command<QueryFlags, [string]>({
    brief: "Show whether a namespace is confined, and its limits",
    load: async () => (await import("./confinement.ts")).showNamespace,
    parameters,
  }),
  confine: command<ConfineFlags, [string]>({
    brief: "Limit a namespace to services that cannot become root",
    details: "The rules bind every request in the namespace, including those of administrators. " +
      "To change the limits, repeat the command with all options.",
    load: async () => (await import("./confinement.ts")).confineNamespace,
    parameters: {
      ...parameters,
      flags: {
        ...parameters.flags,
        ports: {
          ...textFlag("FROM-TO", "Allow these fixed ports, besides automatically chosen ports"),
          parse: parsePorts,
        },
        memory: { ...textFlag("SIZE", "Set a memory quota, such as 4GiB"), parse: parseBytes },
        cpus: { ...textFlag("NUMBER", "Set a CPU quota, in cores"), parse: parseCpus },
        tasks: {
          ...textFlag("COUNT", "Set a quota for processes and threads"),
          parse: parsePositive,
        },
        backupTo: {
          ...textFlag("PLACE", "Allow backups to this folder or repository (repeatable)"),
          variadic: true,
        },
        share: {
          ...textFlag("DIR", "Allow shared volumes in this directory of a share (repeatable)"),
          variadic: true,
        },
        certificateName: {
          ...textFlag(
            "NAME",
            "Allow certificates and sites for this name, or for *.DOMAIN (repeatable)",
          ),
          variadic: true,
        },
      },
    },
  }),
  unconfine: command<QueryFlags, [string]>({
    brief: "Remove the limits of a namespace, and reduce its deployers to operators",
    load: async () => (await import("./confinement.ts")).unconfineNamespace,
    parameters,
  }),
};

function parsePorts(text: string): NonNullable<ConfineFlags["ports"]> {
  const [, first, last = first] = /^(\d+)(?:-(\d+))?$/.exec(text) ?? [];
  const [from, to] = [Number(first), Number(last)];
  if (from >= 1_024 && from <= to && to <= 65_535) return { from, to };
  throw new SyntaxError(`"${text}" is not a range of ports from 1024 to 65535, such as 8000-8099`);
}
