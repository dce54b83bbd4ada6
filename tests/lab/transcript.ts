import { type Area, parseArea } from "./areas.ts";

/**
 * A lab scenario, written as a terminal transcript: commands on hosts, each followed by its expected output.
 *
 *     # systemd restarts a killed process.
 *     areas: processes
 *     hosts: 1
 *     modes: system user
 *
 *     h1% systemctl kill -s KILL khutulun.hello.web-0
 *
 *     # The process runs again within five seconds.
 *     h1 within 5s% systemctl is-active khutulun.hello.web-0
 *     active
 *
 *     lab> kill h1
 *     lab> start h1
 *     lab> revive h1
 *     lab> replace h1
 *     lab> pause h1 for 3s
 *     lab> starve h1 for 20s
 *
 * A prompt ends in `#` (root), `$` (alice, in her own systemd manager) or `%` (root in `system` mode; alice in `user`
 * mode, with `systemctl` and `journalctl` addressing her own manager). A line that starts with `#` after a blank line
 * is a comment.
 *
 * The expected output extends to the next blank line or prompt:
 * - `…` matches any text, or any number of lines if it stands alone on a line.
 * - Two or more spaces after a word match any such gap, because column widths depend on the values.
 * - `[nothing]` requires empty output. If there are no expected lines, any output matches.
 * - The command must succeed, unless the last line is `[exit N]`.
 *
 * `within` retries a command until its output matches. The time limit detects hangs and is not a performance check: it
 * is extended to allow for a busy machine.
 *
 * `lab> follow docs/start/tutorial-template.md` plays the commands of a page of the manual (`page.ts`).
 *
 * A scenario that needs `khutulun-released` is played once per released commit, and `$RELEASE` names that commit. The
 * entries after `release> f2fce607 6d3d4ea0` are played only for those commits, up to the line `release> all`.
 */
export interface Transcript {
  /** The first comment line. */
  readonly title: string;
  readonly areas: readonly Area[];
  /** The number of hosts to boot. */
  readonly hosts: number;
  readonly modes: readonly Mode[];
  /** The files to stage in `/mnt/lab`, such as `khutulun` or a program of `tests/lab/programs/`. */
  readonly needs: readonly string[];
  /** The releases that an upgrade scenario starts from. If empty, it starts from each release. */
  readonly releases: readonly string[];
  /** Additional Debian packages for the hosts. Such a scenario is not part of the default selection. */
  readonly packages: readonly string[];
  /** The oldest Debian version that the scenario supports. */
  readonly debian?: string;
  /** A network interface type that the hosts' kernel must support. */
  readonly kernel?: string;
  /**
   * With `own`, each host runs User-Mode Linux, and can be an NFS client or server. With the other values, QEMU emulates
   * a host with Debian's kernel. By default, hosts are containers.
   */
  readonly kernels?: Kernels;
  /** Size of each host's disk, as truncate(1) takes it. */
  readonly disk?: string;
  /** The approximate duration on two cores, used to start long scenarios first. */
  readonly takesMs: number;
  /** `alone: yes`: the scenario saturates the processors, so no other scenario runs at the same time. */
  readonly isAlone: boolean;
  readonly entries: readonly Entry[];
}

export type Mode = "system" | "user";

const kernelKinds = ["own", "apparmor", "selinux", "aarch64"] as const;

export type Kernels = (typeof kernelKinds)[number];

export type Account = "root" | "user" | "mode";

export type Entry = (CommandEntry | LabEntry) & {
  /** If set, the entry is played only in the upgrades from these releases. */
  readonly releases?: readonly string[];
  /** If set, the entry comes from this page of the manual, and `line` is a line of the page. */
  readonly page?: string;
};

/** A command that runs on a host. */
export interface CommandEntry {
  readonly kind: "typed";
  readonly line: number;
  readonly host: string;
  readonly account: Account;
  readonly command: string;
  /** The command is retried for this long until it produces the expected result. */
  readonly withinMs?: number;
  readonly expected: Expected;
}

/** An action that the lab performs on a host from outside, such as cutting its power. */
export interface LabEntry {
  readonly kind: "lab";
  readonly line: number;
  readonly action: LabAction;
  readonly host: string;
  /** The duration of a fault. If absent, the fault lasts until `resume` or `heal`. */
  readonly forMs?: number;
}

export type LabAction = (typeof labActions)[number];

export interface Expected {
  /** If absent, any output matches. */
  readonly lines?: readonly string[];
  readonly exit: number;
}

const defaultDurationMs = 20_000;
const labActions = [
  "start",
  "kill",
  "reboot",
  "revive",
  "replace",
  "pause",
  "resume",
  "cut",
  "heal",
  "starve",
] as const;
const accounts: Readonly<Record<string, Account>> = { "#": "root", "$": "user", "%": "mode" };

/** Parses a transcript. A syntax error names its line number. `follow` returns the entries of a page of the manual. */
export function parseTranscript(text: string, follow?: (page: string) => Entry[]): Transcript {
  const lines = text.split("\n");
  const titleAt = lines.findIndex((line) => line.startsWith("# "));
  if (titleAt < 0) throw new Error(`Line 1: expected a title ("# …")`);
  const header = new Map<string, string>();
  const entries: Entry[] = [];
  let scope: Pick<Entry, "releases"> = {};
  for (let at = titleAt; at < lines.length; at++) {
    const line = lines[at];
    if (line.trim() === "" || line.startsWith("#")) continue;
    const field = entries.length === 0 &&
      line.match(
        /^(areas|hosts|modes|needs|releases|packages|debian|kernel|kernels|disk|takes|alone): *(.*)$/,
      );
    if (field) {
      header.set(field[1], field[2].trim());
      continue;
    }
    const release = line.match(/^release> (\w[\w ]*)$/)?.[1];
    if (release) {
      scope = release === "all" ? {} : { releases: release.split(" ") };
      continue;
    }
    const page = line.match(/^lab> follow (\S+)$/)?.[1];
    if (page && follow) {
      entries.push(...follow(page).map((entry) => ({ ...entry, ...scope })));
      continue;
    }
    const lab = line.match(/^lab> (\w+) (h[1-5])(?: for (\d+)s)?$/);
    if (lab) {
      entries.push({ ...labEntry(at + 1, lab[1], lab[2], lab[3]), ...scope });
      continue;
    }
    const typed = readCommand(lines, at);
    if (!typed) {
      throw new Error(`Line ${at + 1}: expected a prompt, "lab>" or a comment: "${line}"`);
    }
    entries.push({ ...typed.entry, ...scope });
    at = typed.last;
  }
  const words = (name: string) => (header.get(name) ?? "").split(/[ ,]+/).filter(Boolean);
  const kernels = kernelKinds.find((each) => each === header.get("kernels"));
  if (header.has("kernels") && !kernels) {
    throw new Error(`"kernels" must be one of ${kernelKinds.join(", ")}`);
  }
  return {
    title: lines[titleAt].slice(2),
    areas: words("areas").map(parseArea),
    hosts: Number(header.get("hosts") ?? 1),
    modes: header.has("modes") ? words("modes") as Mode[] : ["system"],
    needs: words("needs"),
    releases: words("releases"),
    packages: words("packages"),
    debian: header.get("debian"),
    kernel: header.get("kernel"),
    kernels,
    disk: header.get("disk"),
    takesMs: header.has("takes") ? parseInt(header.get("takes")!) * 1000 : defaultDurationMs,
    isAlone: header.get("alone") === "yes",
    entries,
  };
}

export function labEntry(line: number, action: string, host: string, seconds?: string): LabEntry {
  const known = labActions.find((each) => each === action);
  if (!known) throw new Error(`Line ${line}: "${action}" is not one of ${labActions.join(", ")}`);
  if (known === "starve" && !seconds) throw new Error(`Line ${line}: "starve" needs "for"`);
  if (seconds === undefined) return { kind: "lab", line, action: known, host };
  if (known !== "pause" && known !== "cut" && known !== "starve") {
    throw new Error(
      `Line ${line}: "${action}" has no duration: only pause, cut and starve accept "for"`,
    );
  }
  return { kind: "lab", line, action: known, host, forMs: Number(seconds) * 1000 };
}

function readCommand(
  lines: readonly string[],
  at: number,
): { entry: CommandEntry; last: number } | undefined {
  const prompt = lines[at].match(/^(h[1-5])(?: within (\d+)s)?([#$%]) (.*)$/);
  if (!prompt) return undefined;
  const [, host, seconds, sign, first] = prompt;
  let last = at;
  let command = first;
  while (command.endsWith("\\")) command = `${command}\n${lines[++last] ?? ""}`;
  const expected: string[] = [];
  for (; !isEnd(lines[last + 1]); last++) expected.push(lines[last + 1]);
  if (expected.at(-1)?.startsWith("# ")) {
    throw new Error(
      `Line ${last + 1}: a comment after expected output needs a blank line before it`,
    );
  }
  const entry: CommandEntry = {
    kind: "typed",
    line: at + 1,
    host,
    account: accounts[sign],
    command,
    withinMs: seconds ? Number(seconds) * 1000 : undefined,
    expected: readExpected(expected),
  };
  return { entry, last };
}

function isEnd(line: string | undefined): boolean {
  return line === undefined || line.trim() === "" ||
    /^(h[1-5][^#$%]*[#$%]|lab>|release>) /.test(line);
}

function readExpected(lines: readonly string[]): Expected {
  const exit = lines.at(-1)?.match(/^\[exit (\d+)\]$/);
  const rest = exit ? lines.slice(0, -1) : lines;
  const isNothing = rest.length === 1 && rest[0] === "[nothing]";
  return {
    exit: exit ? Number(exit[1]) : 0,
    lines: isNothing ? [] : rest.length > 0 ? rest : undefined,
  };
}

/** Whether a command's exit code and output match the expectation. */
export function isAsExpected(
  expected: Expected,
  exit: number | undefined,
  output: string,
): boolean {
  if (exit !== expected.exit) return false;
  return expected.lines === undefined || matchLines(expected.lines, linesOf(output));
}

function matchLines(patterns: readonly string[], lines: readonly string[]): boolean {
  if (patterns.length === 0) return lines.length === 0;
  const [pattern, ...others] = patterns;
  if (pattern.trim() === "…") {
    for (let skipped = 0; skipped <= lines.length; skipped++) {
      if (matchLines(others, lines.slice(skipped))) return true;
    }
    return false;
  }
  return lines.length > 0 && matchLine(pattern, lines[0]) && matchLines(others, lines.slice(1));
}

function matchLine(pattern: string, line: string): boolean {
  const literals = pattern.trimEnd().split("…").map((part) =>
    part.replace(/[.*+?^${}()|[\]\\]/g, "\\$&")
  );
  const columns = literals.join(".*").replace(/(?<=\S) {2,}/g, " {2,}");
  return new RegExp(`^${columns}$`).test(line.trimEnd());
}

function linesOf(output: string): string[] {
  const text = output.replace(/\s+$/, "");
  return text === "" ? [] : text.split("\n");
}
