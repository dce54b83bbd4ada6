import { fail, isDnsLabel, parseDurationMs } from "../../base/mod.ts";
import { namespaceNames } from "../completion/live_names.ts";
import { type OutputFormat, outputFormats } from "../render/output.ts";
import type { AgentFlags } from "../client/with_agent.ts";

export interface NamespaceFlags {
  readonly namespace?: string;
}

export interface OutputFlags {
  readonly output: OutputFormat;
}

export interface WatchFlags {
  readonly watch?: boolean;
}

export interface WaitFlags {
  readonly wait: boolean;
  readonly timeout: number;
}

export interface VerboseFlags {
  readonly verbose?: boolean;
}

export interface InputFlags {
  readonly input?: readonly string[];
  readonly inputs?: string;
}

export const rootFlag = {
  kind: "parsed",
  parse: String,
  optional: true,
  placeholder: "DIR",
  brief: "Use the agent with this root directory (default: KHUTULUN_ROOT)",
} as const;

export const exactNamespaceFlag = {
  kind: "parsed",
  parse: parseLabel,
  proposeCompletions: namespaceNames,
  optional: true,
  placeholder: "NAMESPACE",
  brief: "Use this namespace",
} as const;

/** A context that is limited to one namespace supplies the default of this option. */
export const namespaceFlag = { ...exactNamespaceFlag, hasContextDefault: true } as const;

export const outputFlag = {
  kind: "enum",
  values: outputFormats,
  default: "table",
  brief: "Output format",
} as const;

export const watchFlag = {
  kind: "boolean",
  optional: true,
  withNegated: false,
  brief: "Keep showing changes until Ctrl-C",
} as const;

export const waitFlag = {
  kind: "boolean",
  default: true,
  brief: "Wait until the change is complete",
} as const;

export const timeoutFlag = {
  kind: "parsed",
  parse: parseTimeout,
  default: "5m",
  placeholder: "DURATION",
  brief: "Stop waiting after this time, as 30s or 5m",
} as const;

export const inputFlag = {
  kind: "parsed",
  parse: String,
  optional: true,
  variadic: true,
  placeholder: "NAME=VALUE",
  brief: "Set an input of the template, or a variable of a compose file (repeatable)",
} as const;

export const inputsFlag = {
  kind: "parsed",
  parse: String,
  optional: true,
  placeholder: "FILE",
  brief: "Read inputs from a YAML file; --input overrides them",
} as const;

/** Declares a boolean flag that defaults to off. */
export function switchFlag(brief: string) {
  return { kind: "boolean", optional: true, withNegated: false, brief } as const;
}

/** Declares an optional flag with a string value. */
export function textFlag(placeholder: string, brief: string) {
  return { kind: "parsed", parse: String, optional: true, placeholder, brief } as const;
}

/** Parses a positive duration into milliseconds. */
export function parseTimeout(text: string): number {
  const durationMs = parseDurationMs(text);
  if (durationMs === undefined || durationMs <= 0) {
    throw new SyntaxError(`"${text}" is not a duration: use 30s, 5m or 7d`);
  }
  return durationMs;
}

/** Parses a duration into milliseconds, allowing `0s`. */
export function parseDurationOrZero(text: string): number {
  return parseDurationMs(text) === 0 ? 0 : parseTimeout(text);
}

/** Parses a size such as `50M`, `1.5G` or `200 kB` (decimal), or `32GiB` (binary), into bytes. */
export function parseBytes(text: string): number {
  const [, number, unit = "", binary] = /^(\d+(?:\.\d+)?) ?([kKMGT]?)(?:(i)?B)?$/.exec(text) ?? [];
  const step = binary ? 1_024 : 1_000;
  const bytes = Math.round(Number(number) * step ** " KMGT".indexOf(unit.toUpperCase() || " "));
  if (bytes >= 1) return bytes;
  throw new SyntaxError(`"${text}" is not a size: use 50M or 1G`);
}

/** Validates a duration but keeps its text, so that a hint can repeat the option as typed. */
export function parseDurationText(text: string): string {
  parseTimeout(text);
  return text;
}

/** Parses a non-negative integer of up to six digits. */
export function parseCount(text: string): number {
  if (!/^\d{1,6}$/.test(text)) throw new SyntaxError(`"${text}" is not a number`);
  return Number(text);
}

/** Parses a positive integer. */
export function parsePositive(text: string): number {
  const count = parseCount(text);
  if (count === 0) throw new SyntaxError(`"${text}" is not a number above 0`);
  return count;
}

export function parseLabel(text: string): string {
  if (!isDnsLabel(text)) {
    throw new SyntaxError(`"${text}" is not a name: use lower-case letters, digits and dashes`);
  }
  return text;
}

/** The options of a command that calls the agent and prints a result. */
export type QueryFlags = AgentFlags & OutputFlags;

/** Declares a command's only positional argument. */
export function argument(placeholder: string, brief: string) {
  return { kind: "tuple", parameters: [{ parse: String, placeholder, brief }] } as const;
}

export interface ImageFlags {
  readonly withImages?: boolean;
  readonly rebuild?: boolean;
  readonly platform?: string;
}

export const platformFlag = {
  kind: "parsed",
  parse(text: string): string {
    if (/^linux\/[a-z0-9]+(\/[a-z0-9]+)?$/.test(text)) return text;
    fail("CLI_USAGE", {
      what: `Invalid platform "${text}"`,
      fix: "Write, for example, linux/amd64 or linux/arm64",
    });
  },
  optional: true,
  placeholder: "PLATFORM",
  brief: "Pull and build images for this platform, such as linux/arm64",
} as const;

export const imageFlags = {
  withImages: switchFlag("Send each container's image from the local podman or Docker"),
  platform: platformFlag,
  rebuild: switchFlag(
    "Build the images and source folders again, with newer base images and dependencies",
  ),
} as const;

export const verboseFlag = switchFlag(
  "Print each step, instead of one line for each build, job and replica",
);

export function parseCpus(text: string): number {
  const cpus = /^\d{1,6}(\.\d+)?$/.test(text) ? Number(text) : 0;
  if (cpus > 0) return cpus;
  throw new SyntaxError(`"${text}" is not a number of processors: use 8 or 0.5`);
}
