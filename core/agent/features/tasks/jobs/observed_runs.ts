import type { Json, JsonObject } from "../../../../base/mod.ts";

/** A run of a job, as observed in the journal or by the plugin. */
export interface ObservedRun {
  /** The service manager's invocation id. Absent if no run is known. */
  readonly id?: string;
  readonly isRunning: boolean;
  readonly exit?: number;
  readonly signal?: string;
  /** The run was killed because it exceeded its time limit. */
  readonly isTimedOut?: boolean;
  /** The kernel killed a process of the run for lack of memory. */
  readonly isOutOfMemory?: boolean;
  /** The run was stopped by a user or by a clean shutdown of the host. */
  readonly isStopped?: boolean;
  readonly begunMs?: number;
  readonly endedMs?: number;
  /** The host's boot id, if known. */
  readonly boot?: string;
}

/** Parses the `run` attribute that a plugin reports for a job. */
export function readObservedRun({ run }: JsonObject): ObservedRun {
  const reported = isObject(run) ? run : {};
  return {
    ...(typeof reported.id === "string" && reported.id !== "" && { id: reported.id }),
    isRunning: reported.running === true,
    ...(typeof reported.exit === "number" && { exit: reported.exit }),
    ...(typeof reported.signal === "string" &&
      { signal: signalName(reported.signal.replace(/^SIG/, "")) }),
    ...(reported.late === true && { isTimedOut: true }),
    ...(reported.oom === true && { isOutOfMemory: true }),
  };
}

/** The ids of the journal messages that report a run's outcome (sd-messages.h). */
const messages = {
  finished: "39f53479d3a045ac8e11786248231fbf",
  failed: "be02cf6855d2428ba40df7e9d022f03d",
  succeeded: "7ad2d189f7e94e70a38c781354912448",
  failedResult: "d9b373ed55a64feb8242e02dbe79a49c",
  exited: "98e322203f7a4ed290d09fe03c09fe15",
  stopping: "de5b426a63be47a7b6ac3eaac82e2f6f",
  stopped: "9d1aaa27d60140bd96365438aad20286",
} as const;

const fields = ["MESSAGE_ID", "INVOCATION_ID", "USER_INVOCATION_ID", "EXIT_CODE", "EXIT_STATUS"]
  .concat(["UNIT_RESULT", "_BOOT_ID"]);

/** The number of journal lines to read. A run has about five. */
const linesMax = 1_000;

/** Returns the `journalctl` command that prints systemd's messages about a unit, newest first. */
export function runsCommand(
  unit: string,
  { manager, uid, sinceMs }: {
    readonly manager: "system" | "user";
    readonly uid?: Json;
    readonly sinceMs: number;
  },
): string[] {
  const matches = manager === "user"
    ? [`USER_UNIT=${unit}`, ...(uid === undefined ? [] : [`_UID=${uid}`])]
    : [`UNIT=${unit}`, "_PID=1"];
  return [
    ...["journalctl", "--output=json", `--output-fields=${fields.join(",")}`, "--quiet"],
    ...["--no-pager", "--reverse", `--lines=${linesMax}`],
    ...[`--since=@${Math.floor(sinceMs / 1_000)}`, ...matches],
  ];
}

/** Parses the output of `runsCommand` into runs, oldest first. */
export function readJournal(text: string): ObservedRun[] {
  const runs = new Map<string, ObservedRun>();
  for (const line of text.split("\n").reverse()) {
    const entry = parse(line);
    const id = entry?.INVOCATION_ID ?? entry?.USER_INVOCATION_ID;
    if (entry === undefined || typeof id !== "string") continue;
    const atMs = Number(entry.__REALTIME_TIMESTAMP) / 1_000;
    // A process that is stopped because it becomes a job has begun before the first entry.
    const begun = entry.MESSAGE_ID !== messages.stopping && { begunMs: atMs };
    runs.set(id, advance(runs.get(id) ?? { id, isRunning: true, ...begun }, entry, atMs));
  }
  return [...runs.values()];
}

function advance(run: ObservedRun, entry: JsonObject, atMs: number): ObservedRun {
  const boot = typeof entry._BOOT_ID === "string" ? { boot: entry._BOOT_ID } : {};
  const known = { ...run, ...boot };
  const ended = { ...known, isRunning: false, endedMs: run.endedMs ?? atMs };
  switch (entry.MESSAGE_ID) {
    case messages.exited:
      return entry.EXIT_CODE === "exited"
        ? { ...known, exit: Number(entry.EXIT_STATUS) }
        : { ...known, signal: signalName(String(entry.EXIT_STATUS)) };
    case messages.failedResult:
      return {
        ...ended,
        ...(entry.UNIT_RESULT === "timeout" && { isTimedOut: true }),
        ...(entry.UNIT_RESULT === "oom-kill" && { isOutOfMemory: true }),
      };
    case messages.succeeded:
    case messages.finished:
      return run.signal === undefined ? { ...ended, exit: 0 } : ended;
    case messages.failed:
      return ended;
    case messages.stopped:
      return { ...ended, isStopped: true };
    default:
      return known;
  }
}

const signals: Readonly<Record<string, string>> = {
  "1": "HUP",
  "2": "INT",
  "6": "ABRT",
  "9": "KILL",
  "11": "SEGV",
  "13": "PIPE",
  "15": "TERM",
};

function signalName(number: string): string {
  return signals[number] ?? number;
}

function parse(line: string): JsonObject | undefined {
  if (!line.startsWith("{")) return undefined;
  try {
    return JSON.parse(line);
  } catch {
    return undefined; // The line is truncated.
  }
}

function isObject(value: Json | undefined): value is JsonObject {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}
