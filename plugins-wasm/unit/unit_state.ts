import { Host } from "../../plugin-pdk/assemblyscript/mod";
import { probe } from "../_shared/probe";

const properties = "Id,LoadState,ActiveState,UnitFileState,Type,TriggeredBy,InvocationID,Job," +
  "ExecMainStartTimestampMonotonic,NeedDaemonReload,User,Group,WorkingDirectory";

/** The properties of one unit, from `systemctl show`. */
export class UnitState {
  private readonly facts: Map<string, string> = new Map();

  constructor(unit: string, host: Host) {
    const result = probe(systemctl(host, ["show", `--property=${properties}`, "--", unit]));
    const lines = result.stdout.split("\n");
    for (let i = 0; i < lines.length; i++) {
      const at = lines[i].indexOf("=");
      if (at > 0) this.facts.set(lines[i].substring(0, at), lines[i].substring(at + 1));
    }
  }

  get(name: string): string {
    return this.facts.has(name) ? this.facts.get(name) : "";
  }

  /** Whether the unit is running, queued, starting or stopping. */
  get isLive(): bool {
    const state = this.get("ActiveState");
    const isQueued = this.get("Job").length > 0 && this.get("Job") != "0";
    return state == "active" || state == "activating" || state == "reloading" ||
      state == "deactivating" || state == "refreshing" || isQueued;
  }

  get isFailed(): bool {
    return this.get("ActiveState") == "failed";
  }

  /** Whether the unit has been started since boot. */
  get hasStarted(): bool {
    const at = this.get("ExecMainStartTimestampMonotonic");
    return at.length > 0 && at != "0";
  }

  /** The socket units that activate this unit. */
  get sockets(): string[] {
    const found: string[] = [];
    const units = this.get("TriggeredBy").split(" ");
    for (let i = 0; i < units.length; i++) if (units[i].endsWith(".socket")) found.push(units[i]);
    return found;
  }
}

/** Returns a `systemctl` command, with `--user` if the host uses a user instance of systemd. */
export function systemctl(host: Host, words: string[]): string[] {
  const argv = host.systemd == "user" ? ["systemctl", "--user"] : ["systemctl"];
  return argv.concat(words);
}
