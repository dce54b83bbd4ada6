import { Host } from "../../plugin-pdk/assemblyscript/mod";
import { failProbe, probe } from "../_shared/probe";

/** The properties of one unit, from `systemctl show`. */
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

  /** Whether the unit has a start job that is waiting for its dependencies, as during boot. */
  get isQueued(): bool {
    const job = this.get("Job");
    return job.length > 0 && job != "0" && this.get("ActiveState") == "inactive";
  }

  /** Whether the unit is running or in transition: queued, starting, stopping, or waiting to restart. */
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

  /** Returns the drop-in files for this specific unit, as from `systemctl edit`. Global drop-ins are excluded. */
  dropIns(unit: string): string[] {
    const found: string[] = [];
    const paths = this.wordsIn("DropInPaths");
    for (let i = 0; i < paths.length; i++) {
      if (paths[i].includes(`/${unit}.d/`)) found.push(paths[i]);
    }
    return found;
  }

  /** Whether the process has exited and systemd is about to restart it. */
  get isRestarting(): bool {
    // From systemd 254, the state is "auto-restart-queued" if the delay is over but a dependency must start first.
    return this.get("SubState").startsWith("auto-restart");
  }

  /** The number of automatic restarts since the last manual start, including a pending restart. */
  get restarts(): i64 {
    const count = this.get("NRestarts");
    // In "auto-restart-queued", NRestarts already includes the coming restart.
    const isUncounted = this.get("SubState") == "auto-restart";
    return (count.length > 0 ? I64.parseInt(count) : 0) + (isUncounted ? 1 : 0);
  }

  /** The mount units that this unit requires. The unit stops when one of them stops. */
  get mounts(): string[] {
    const found: string[] = [];
    const units = this.wordsIn("Requires");
    for (let i = 0; i < units.length; i++) if (units[i].endsWith(".mount")) found.push(units[i]);
    return found;
  }

  /** The sockets and timers that trigger this unit. */
  get triggers(): string[] {
    return this.wordsIn("TriggeredBy");
  }

  private wordsIn(name: string): string[] {
    const text = this.get(name);
    // systemctl quotes words that contain escapes: "srv-a\\x2db.mount".
    const plain = text.split('"').join("").split("\\\\").join("\\");
    return plain.length > 0 ? plain.split(" ") : [];
  }

  /** Returns a monotonic timestamp property in microseconds, or 0 if the event never happened. */
  time(name: string): i64 {
    const text = this.get(name);
    return text.length > 0 ? I64.parseInt(text) : 0;
  }

  get pid(): i64 {
    const pid = this.get("MainPID");
    return pid.length > 0 ? I64.parseInt(pid) : 0;
  }

  /** The pid of the most recent main process, even if it has exited. 0 if there was none. */
  get mainPid(): i64 {
    const pid = this.get("ExecMainPID");
    return pid.length > 0 ? I64.parseInt(pid) : 0;
  }
}

const properties = "Id,LoadState,ActiveState,SubState,Result,UnitFileState,NeedDaemonReload," +
  "DropInPaths,Job,MainPID,ExecMainPID,ExecMainCode,ExecMainStatus," +
  "ExecMainStartTimestampMonotonic,ExecMainExitTimestampMonotonic,InvocationID,NRestarts," +
  "ReloadResult,Requires,TriggeredBy,StateChangeTimestampMonotonic,ActiveEnterTimestampMonotonic,ActiveExitTimestampMonotonic";

/** Returns a `systemctl` command, with `--user` if the host uses a user instance of systemd. */
export function systemctl(host: Host, words: string[]): string[] {
  const argv = host.systemd == "user" ? ["systemctl", "--user"] : ["systemctl"];
  return argv.concat(words);
}

/**
 * Queries many units with one command. Units in `others` are reported only if systemd has already loaded them, which
 * avoids a directory search of 3 ms per unit.
 */
export function showUnits(
  host: Host,
  units: string[],
  others: string[] = [],
): Map<string, UnitState> {
  const states = new Map<string, UnitState>();
  if (units.length + others.length == 0) return states;
  const words = ["show", `--property=${properties}`, "--"].concat(units);
  // systemd matches a glob pattern only against loaded units.
  for (let i = 0; i < others.length; i++) {
    words.push(`[${others[i].charAt(0)}]${others[i].substring(1)}`);
  }
  const result = probe(systemctl(host, words));
  if (result.failure.length > 0) failProbe(["systemctl"], result);
  const blocks = result.stdout.split("\n\n");
  for (let i = 0; i < blocks.length; i++) {
    const state = new UnitState();
    const lines = blocks[i].split("\n");
    for (let l = 0; l < lines.length; l++) {
      const at = lines[l].indexOf("=");
      if (at > 0) state.set(lines[l].substring(0, at), lines[l].substring(at + 1));
    }
    // Results follow the request's order, with pattern matches last. Use the requested name, because `Id` differs for
    // an alias.
    states.set(i < units.length ? units[i] : state.get("Id"), state);
  }
  return states;
}
