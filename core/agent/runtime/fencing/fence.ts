import {
  fail,
  formatServiceRef,
  Mutex,
  type ServiceRef,
  transientServiceCommand,
} from "../../../base/mod.ts";
import { fenceMs, type Step } from "../../../plan/mod.ts";
import { FileError } from "../../../ports/mod.ts";
import type { AgentOptions, AgentPorts } from "../context/agent_ports.ts";
import { readPidFile } from "../context/commands.ts";

/** The guard's poll interval. The guard acts one to two intervals after the last feed. */
const guardEverySeconds = fenceMs / 2_000;

/** The guard's delay between SIGTERM and SIGKILL. */
const graceSeconds = 10;

/** The fence's minimum poll interval, used near and after the deadline. */
const pollIntervalMs = 1_000;

/** The agent stops fenced instances this long before the guard's deadline. */
const aheadMs = 15_000;

/** How long fenced instances may run after an acknowledged heartbeat. */
const openMs = fenceMs - aheadMs;

/** The unit that fenced units are bound to (`BindsTo=`). */
const guardUnit = "khutulun-fence.service";

const commandMsMax = 10_000;

/** Fenced instances start only on the current copy of the state, and stop on an outdated copy. */
export type StateCopyStatus = "current" | "unconfirmed" | "outdated";

/** An instance that may run here only while the heartbeat is acknowledged. */
interface Fenced {
  readonly service: string;
  readonly item: string;
  /** The pid file of a process that runs without systemd. Empty under systemd. */
  readonly pidPath: string;
}

/**
 * Fencing: if the heartbeat cannot be written for too long, stops exclusive instances (so that failover cannot run them
 * twice) and instances whose Isolation policy is `stop`.
 *
 * The agent normally stops the instances. A watchdog script, the guard, covers a dead agent: the agent feeds the guard
 * through a file after each acknowledged heartbeat. Under systemd the instances' units are bound to the guard's unit.
 * Without systemd the guard kills their processes.
 */
export class Fence {
  readonly #systemd: AgentOptions["systemd"];
  readonly #directory: string;
  readonly #listPath: string;
  #fenced: Fenced[] = [];
  #acknowledgedMs = -Infinity;
  /** When this agent process started watching. The guard covers the time before. */
  #sinceMs = -Infinity;
  #feeds = 0;
  #fedMs = -Infinity;
  /** The guard was fed so late that it may be about to exit, and would not cover the next instance. */
  #isGuardExpiring = false;
  #guardSeenMs = -Infinity;
  /** Serializes writes, because concurrent writes would share a temporary file. */
  readonly #mutex = new Mutex();
  #hasStoppedAll = false;
  #stateCopy: StateCopyStatus = "current";
  #lastStop = { atMs: -Infinity, instances: [] as readonly string[] };
  #onFenced = () => {};

  constructor(
    private readonly ports: Pick<AgentPorts, "clock" | "files" | "processes" | "logger">,
    { systemd, paths }: Pick<AgentOptions, "systemd" | "paths">,
  ) {
    this.#systemd = systemd;
    this.#directory = `${paths.runtime}/fence`;
    this.#listPath = `${this.#directory}/list`;
  }

  /**
   * Loads the previous agent process's list of fenced instances, and enforces the deadline until the signal is aborted.
   */
  async run(signal: AbortSignal): Promise<void> {
    this.#sinceMs = this.ports.clock.monotonicMs();
    await this.#load();
    while (!signal.aborted) {
      if (this.#fenced.length === 0) await this.#waitForFencedInstance(signal);
      // A heartbeat that is acknowledged during the sleep only extends the deadline.
      const since = () => Math.max(this.#acknowledgedMs, this.#sinceMs);
      const leftMs = since() + openMs - this.ports.clock.monotonicMs();
      await this.ports.clock.sleep(Math.max(leftMs, pollIntervalMs), signal).catch(() => {});
      const isLate = !this.#isWithin(since());
      if (!signal.aborted && isLate && this.#fenced.length > 0) await this.#stopAll();
    }
    if (this.#systemd !== "none" || this.#fenced.length === 0 || this.#hasStoppedAll) return;
    // After shutdown, only the guard enforces the deadline, so restart the guard if it was killed. A running guard keeps
    // its timer.
    this.#isGuardExpiring = false;
    await this.#renewGuard();
  }

  /** Resolves when an instance is fenced or the signal is aborted. */
  async #waitForFencedInstance(signal: AbortSignal): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>();
    const done = () => resolve();
    this.#onFenced = done;
    signal.addEventListener("abort", done, { once: true });
    if (signal.aborted) resolve();
    await promise;
    signal.removeEventListener("abort", done);
  }

  /** Whether a heartbeat was acknowledged recently enough for fenced instances to run. */
  get isOpen(): boolean {
    return this.#stateCopy === "current" && this.#isWithin(this.#acknowledgedMs);
  }

  get stateCopy(): StateCopyStatus {
    return this.#stateCopy;
  }

  /** A heartbeat in an outdated copy of the state keeps no other host from taking the fenced instances over. */
  async setStateCopy(status: StateCopyStatus): Promise<void> {
    if (status === this.#stateCopy) return;
    this.#stateCopy = status;
    if (status !== "outdated") return;
    this.#acknowledgedMs = -Infinity;
    await this.#load();
    if (this.#fenced.length > 0) await this.#stopAll();
  }

  #isWithin(sinceMs: number): boolean {
    return this.ports.clock.monotonicMs() - sinceMs < openMs;
  }

  /** Records that the heartbeat write that started at `beganMs` was acknowledged. */
  async acknowledged(beganMs: number): Promise<void> {
    if (this.#stateCopy === "outdated") return;
    this.#acknowledgedMs = beganMs;
    this.#hasStoppedAll = false;
    if (this.#fenced.length === 0) return;
    await this.#feed();
    const isDue = this.#isGuardExpiring || beganMs - this.#guardSeenMs >= guardEverySeconds * 1_000;
    // systemd stops the instances if the guard exits, so the guard needs monitoring only without systemd.
    if (this.#systemd === "none" && isDue) await this.#renewGuard();
  }

  async #renewGuard(): Promise<void> {
    await this.#startGuard().catch((error) =>
      this.#logError("warning", "Cannot start the fencing watchdog", error)
    );
  }

  /**
   * Registers a fenced instance before a step starts it. Throws if the fence is closed. `fenced` is the reason, such as
   * `it is exclusive`.
   */
  async admit(ref: ServiceRef, step: Step, fenced: string): Promise<void> {
    if (!this.isOpen) {
      fail("AGENT_FENCED", {
        what: `Cannot ${step.why}`,
        where: { subject: step.item },
        why: `${fenced[0].toUpperCase()}${fenced.slice(1)}, and this host's heartbeat was not ` +
          "written to shared storage recently",
        fix: "Make shared storage reachable again; the agent then continues automatically",
      });
    }
    const pidPath = "spawn" in step.do ? step.do.spawn.pidPath : "";
    const entry = { service: formatServiceRef(ref), item: step.item, pidPath };
    await this.#saveList([...this.#without(entry), entry]);
    await this.#feed();
    await this.#startGuard();
  }

  /** Unregisters an instance that was removed or needs no fencing. */
  async forget(ref: ServiceRef, item: string): Promise<void> {
    const others = this.#without({ service: formatServiceRef(ref), item });
    if (others.length < this.#fenced.length) await this.#saveList(others);
  }

  #without({ service, item }: Omit<Fenced, "pidPath">): Fenced[] {
    return this.#fenced.filter((each) => each.service !== service || each.item !== item);
  }

  /** Returns the instances that the fence has stopped since a monotonic time, as `SERVICE/INSTANCE`. */
  stoppedSince(sinceMs: number): readonly string[] {
    return this.#lastStop.atMs >= sinceMs ? this.#lastStop.instances : [];
  }

  async #stopAll(): Promise<void> {
    if (this.#hasStoppedAll) return;
    this.#hasStoppedAll = true;
    const instances = this.#fenced.map(({ service, item }) => `${service}/${item}`);
    this.#lastStop = { atMs: this.ports.clock.monotonicMs(), instances };
    this.ports.logger.log(
      "error",
      this.#stateCopy === "outdated"
        ? "Stopping fenced instances, because this host has an outdated copy of the state"
        : "Stopping fenced instances, because this host cannot write its heartbeat to shared storage",
      { instances: instances.join(", ") },
    );
    if (this.#systemd === "none") {
      await Promise.all(this.#fenced.map(async ({ pidPath }) => {
        const identity = pidPath ? await readPidFile(this.ports.files, pidPath) : undefined;
        if (identity) await this.ports.processes.end(identity, graceSeconds * 1_000);
      }));
    } else {
      await this.#runSystemd("systemctl", "stop", guardUnit);
    }
  }

  async #startGuard(): Promise<void> {
    const argv = [
      "/bin/sh",
      "-c",
      guardScript,
      "khutulun-fence",
      `${this.#directory}/feed`,
      this.#systemd === "none" ? this.#listPath : "/dev/null",
      String(guardEverySeconds),
      String(graceSeconds),
    ];
    if (this.#systemd === "none") return await this.#mutex.run(() => this.#spawnGuard(argv));
    if (await this.#runSystemd("systemctl", "is-active", "--quiet", guardUnit)) return;
    const description =
      "--description=Stops what may not run while khutulun cannot reach its state";
    await this.#runSystemd(
      "systemd-run",
      "--collect",
      `--unit=${guardUnit}`,
      description,
      ...transientServiceCommand(argv),
    );
  }

  /**
   * Starts a guard without systemd, if none is running. An expiring guard is stopped only after its replacement has
   * started.
   */
  async #spawnGuard(argv: readonly string[]): Promise<void> {
    const path = `${this.#directory}/khutulun-fence.pid`;
    const before = await readPidFile(this.ports.files, path);
    const isRunning = before !== undefined && await this.ports.processes.isRunning(before);
    if (isRunning) this.#guardSeenMs = this.ports.clock.monotonicMs();
    if (isRunning && !this.#isGuardExpiring) return;
    await this.ports.processes.spawnDetached({
      argv,
      env: { PATH: "/usr/sbin:/usr/bin:/sbin:/bin" },
      cwd: "/",
      logPath: `${this.#directory}/guard.log`,
      record: { path, note: "fence" },
    });
    this.#isGuardExpiring = false;
    if (isRunning) await this.ports.processes.end(before, pollIntervalMs);
  }

  async #runSystemd(command: "systemctl" | "systemd-run", ...args: string[]): Promise<boolean> {
    const argv = [command, ...this.#systemd === "user" ? ["--user"] : [], ...args];
    return (await this.ports.processes.run({ argv, timeoutMs: commandMsMax })).exit === 0;
  }

  async #feed(): Promise<void> {
    const text = `${Math.round(this.ports.clock.monotonicMs())} ${++this.#feeds}\n`;
    const path = `${this.#directory}/feed`;
    const temporary = `${path}.new`;
    // The guard only checks that the text has changed: it need not be synced, nor complete.
    // If `replace()` fails, `#write()` makes the directory and removes a leftover file.
    const feed = async () => {
      const beganMs = this.ports.clock.monotonicMs();
      await this.ports.files.replace(path, text, { temporary }).catch(() =>
        this.#write(path, text)
      );
      this.#isGuardExpiring ||=
        this.ports.clock.monotonicMs() - this.#fedMs >= guardEverySeconds * 1_000;
      this.#fedMs = beganMs;
    };
    await this.#mutex.run(feed).catch((error) =>
      this.#logError("warning", "Cannot reset the timer of the fencing watchdog", error)
    );
  }

  async #saveList(fenced: Fenced[]): Promise<void> {
    this.#fenced = fenced;
    if (fenced.length > 0) this.#onFenced();
    const lines = fenced.map(({ service, item, pidPath }) => `${service} ${item} ${pidPath}\n`);
    await this.#mutex.run(() => this.#write(this.#listPath, lines.join("")));
  }

  async #load(): Promise<void> {
    const found = parseList(await this.#readList());
    const known = new Set(this.#fenced.map(({ service, item }) => `${service} ${item}`));
    const more = found.filter(({ service, item }) => !known.has(`${service} ${item}`));
    this.#fenced = [...this.#fenced, ...more];
  }

  /** Logs an error if the list is unreadable. The guard reads the list independently. */
  async #readList(): Promise<string> {
    try {
      return await this.ports.files.readText(this.#listPath);
    } catch (error) {
      if (!(error instanceof FileError)) throw error;
      if (error.code !== "ENOENT") {
        this.#logError("error", "The list of fenced instances could not be read", error);
      }
      return "";
    }
  }

  #logError(level: "warning" | "error", message: string, error: unknown): void {
    this.ports.logger.log(level, message, { error: String(error) });
  }

  async #write(path: string, text: string): Promise<void> {
    const temporary = `${path}.new`;
    await this.ports.files.makeDirectory(this.#directory, { parents: true, mode: 0o700 });
    await this.ports.files.remove(temporary).catch((error) => {
      if (!(error instanceof FileError && error.code === "ENOENT")) throw error;
    });
    await this.ports.files.writeNew(temporary, text, { mode: 0o600 });
    await this.ports.files.rename(temporary, path);
  }
}

/** Parses the list of fenced instances. Each line is `SERVICE ITEM PIDFILE`, and the path may contain spaces. */
function parseList(text: string): Fenced[] {
  return text.split("\n").filter(Boolean).map((line) => {
    const [service, item, ...path] = line.split(" ");
    return { service, item, pidPath: path.join(" ") };
  });
}

/**
 * Arguments: `$1` feed file, `$2` list file, `$3` poll interval in seconds, `$4` seconds from TERM to KILL. Start times
 * are compared because pids are reused.
 */
export const guardScript = `
last=
while now=$(cat "$1") && [ "$now" != "$last" ]; do last=$now; sleep "$3"; done
for signal in TERM KILL; do
  found=
  while read -r service item pidfile; do
    [ -n "$pidfile" ] && read -r pid ticks rest < "$pidfile" || continue
    [ "$(sed 's/.*) //' "/proc/$pid/stat" | cut -d ' ' -f 20)" = "$ticks" ] || continue
    kill -s "$signal" -- "-$pid" && found=1
  done < "$2"
  [ -n "$found" ] || exit 0
  [ "$signal" = KILL ] || sleep "$4"
done
`.trim();
