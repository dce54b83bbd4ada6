import { exec, Host, panic } from "../../plugin-pdk/assemblyscript/mod";

/** What the manager says of one unit. */
export class UnitState {
  private readonly facts: Map<string, string> = new Map();

  set(name: string, value: string): void {
    this.facts.set(name, value);
  }

  get(name: string): string {
    return this.facts.has(name) ? this.facts.get(name) : "";
  }

  get isKnown(): bool {
    return this.get("LoadState") == "loaded";
  }

  /** Whether the manager is to start it once what comes before is done, as at a boot. */
  get isQueued(): bool {
    const job = this.get("Job");
    return job.length > 0 && job != "0" && this.get("ActiveState") == "inactive";
  }

  /** Whether it runs, or is on its way: queued, started, stopping, or waiting to be restarted. */
  get isLive(): bool {
    const state = this.get("ActiveState");
    if (this.isQueued) return true;
    return state == "active" || state == "activating" || state == "reloading" ||
      state == "deactivating" || state == "refreshing";
  }

  get isFailed(): bool {
    return this.get("ActiveState") == "failed";
  }

  get isEnabled(): bool {
    return this.get("UnitFileState") == "enabled";
  }

  /** What others have added to this very unit (`systemctl edit`), and not to all units. */
  dropIns(unit: string): string[] {
    const found: string[] = [];
    const paths = this.get("DropInPaths").split(" ");
    for (let i = 0; i < paths.length; i++) {
      if (paths[i].includes(`/${unit}.d/`)) found.push(paths[i]);
    }
    return found;
  }

  /** Whether its process has ended, and systemd is about to start it again. */
  get isRestarting(): bool {
    // From 254 on it is "auto-restart-queued" once the pause is over and something else has to start before.
    return this.get("SubState").startsWith("auto-restart");
  }

  /** How often systemd has started it again by itself, or is about to, since somebody started it. */
  get restarts(): i64 {
    const count = this.get("NRestarts");
    // In "auto-restart-queued", NRestarts already includes the coming restart.
    const isUncounted = this.get("SubState") == "auto-restart";
    return (count.length > 0 ? I64.parseInt(count) : 0) + (isUncounted ? 1 : 0);
  }

  /** The mounts that it cannot be without: it is stopped with them. */
  get mounts(): string[] {
    const found: string[] = [];
    const units = this.unitsIn("Requires");
    for (let i = 0; i < units.length; i++) if (units[i].endsWith(".mount")) found.push(units[i]);
    return found;
  }

  /** The sockets and timers that start it. */
  get starters(): string[] {
    return this.unitsIn("TriggeredBy");
  }

  private unitsIn(name: string): string[] {
    const text = this.get(name);
    // Names with escapes are quoted: "srv-a\\x2db.mount".
    const plain = text.split('"').join("").split("\\\\").join("\\");
    return plain.length > 0 ? plain.split(" ") : [];
  }

  /** Returns a time by the monotonic clock, in microseconds; 0 for never. */
  time(name: string): i64 {
    const text = this.get(name);
    return text.length > 0 ? I64.parseInt(text) : 0;
  }

  get pid(): i64 {
    const pid = this.get("MainPID");
    return pid.length > 0 ? I64.parseInt(pid) : 0;
  }

  /** The pid of the process that was started last, whether it still runs or not; 0 stands for none. */
  get mainPid(): i64 {
    const pid = this.get("ExecMainPID");
    return pid.length > 0 ? I64.parseInt(pid) : 0;
  }
}

const properties = "Id,LoadState,ActiveState,SubState,Result,UnitFileState,NeedDaemonReload," +
  "DropInPaths,Job,MainPID,ExecMainPID,ExecMainCode,ExecMainStatus," +
  "ExecMainStartTimestampMonotonic,ExecMainExitTimestampMonotonic,InvocationID,NRestarts," +
  "Requires,TriggeredBy,StateChangeTimestampMonotonic,ActiveEnterTimestampMonotonic,ActiveExitTimestampMonotonic";

/** Returns the command of this host's manager: `systemctl`, with `--user` where it is the user's. */
export function systemctl(host: Host, words: string[]): string[] {
  const argv = host.systemd == "user" ? ["systemctl", "--user"] : ["systemctl"];
  return argv.concat(words);
}

/**
 * Asks the manager about many units by one command: about `others` only where it has them in its memory. It would look for each of
 * them in all its directories, which takes it 3 ms for a unit.
 */
export function showUnits(
  host: Host,
  units: string[],
  others: string[] = [],
): Map<string, UnitState> {
  const states = new Map<string, UnitState>();
  if (units.length + others.length == 0) return states;
  const words = ["show", `--property=${properties}`, "--"].concat(units);
  // What a pattern matches is looked for in the memory alone.
  for (let i = 0; i < others.length; i++) {
    words.push(`[${others[i].charAt(0)}]${others[i].substring(1)}`);
  }
  const result = exec(systemctl(host, words));
  // A host that is only imagined (the script of a first deploy) has no manager, and says nothing.
  const isAnswered = result.failure.length == 0 && (result.isOk || result.stderr.length == 0);
  if (!isAnswered) panic(whyFailed(host, result.failure, result.stderr));
  const blocks = result.stdout.split("\n\n");
  for (let i = 0; i < blocks.length; i++) {
    const state = new UnitState();
    const lines = blocks[i].split("\n");
    for (let l = 0; l < lines.length; l++) {
      const at = lines[l].indexOf("=");
      if (at > 0) state.set(lines[l].substring(0, at), lines[l].substring(at + 1));
    }
    // A unit is shown under its own name, in the order asked; an alias would have another. What patterns match comes last.
    states.set(i < units.length ? units[i] : state.get("Id"), state);
  }
  return states;
}

function whyFailed(host: Host, failure: string, stderr: string): string {
  const what = host.systemd == "user" ? "the user's systemd manager" : "systemd";
  return `cannot ask ${what}: ${failure.length > 0 ? failure : stderr.trim()}`;
}
