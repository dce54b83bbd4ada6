/** The process of podman's DNS server, aardvark-dns. Nothing supervises that process. */
import { Drift, Host, listDirectory, readFile } from "../../../plugin-pdk/assemblyscript/mod";
import { aardvarkFolder, podmanLines } from "../aardvark";
import { RunningContainer } from "./running_containers";

export class DnsServer {
  readonly pidPath: string;
  /** Empty without a pid file. */
  private pid: string = "";
  /** When the server has started, or has last been reloaded for the host's name servers. */
  startedMs: f64 = 0;
  /** The name of the process with that pid. Empty if there is no such process. */
  private program: string = "";
  /** The host may have another DNS server for containers, or none. */
  private readonly isInUse: bool;

  constructor(private readonly host: Host) {
    this.pidPath = `${aardvarkFolder(host)}/aardvark.pid`;
    this.isInUse = listDirectory(aardvarkFolder(host)) !== null;
    this.readProcess();
  }

  private readProcess(): void {
    const file = readFile(this.pidPath);
    if (file === null || I32.parseInt(file.text) <= 0) return;
    this.pid = I32.parseInt(file.text).toString();
    this.startedMs = file.modifiedMs;
    const name = readFile(`/proc/${this.pid}/comm`);
    if (name !== null) this.program = name.text;
  }

  get isRunning(): bool {
    return this.program.includes("aardvark");
  }

  watch(drift: Drift): void {
    drift.watchFile(this.pidPath);
    if (this.pid != "") drift.watchFile(`/proc/${this.pid}/comm`);
  }

  /** Whether the container should have the server's answers, and does not. */
  fails(container: RunningContainer): bool {
    return this.isInUse && container.hasDns && (!this.isRunning || this.lacksRecord(container));
  }

  /** Returns the containers to reload. Any reload starts the server, so a container without published ports is preferred. */
  toReload(affected: RunningContainer[]): RunningContainer[] {
    const unlisted: RunningContainer[] = [];
    for (let i = 0; i < affected.length; i++) {
      if (this.lacksRecord(affected[i])) unlisted.push(affected[i]);
    }
    if (unlisted.length > 0) return unlisted;
    return affected.filter((each: RunningContainer) => !each.publishesPorts).concat(affected)
      .slice(0, 1);
  }

  /** If another program has got the server's pid, podman would signal that program instead of starting the server. */
  removeStalePidCommands(): string[][] {
    return this.program == "" || this.isRunning ? [] : [["rm", "-f", this.pidPath]];
  }

  private lacksRecord(container: RunningContainer): bool {
    for (let i = 0; i < container.attachments.length; i++) {
      const each = container.attachments[i];
      if (!each.hasDns) continue;
      if (!podmanLines(this.host, each.network).join("\n").includes(container.id)) return true;
    }
    return false;
  }
}
