import { cancelRestart, countStart, isRestarted, scheduleRestart } from "./fake_restarts.ts";
import { simulateBootGate, simulateStartScript } from "./fake_scripts.ts";
import { type FakeUnits, type LoadedUnit, uptimeMs } from "./fake_units.ts";
import type { FakeProcess, MachineCore } from "./machine_core.ts";
import { parseEnvironmentFile, splitCommand } from "./unit_file.ts";
import { isValidExecutable, matchFiles, parsePath, splitUnitNames } from "./unit_values.ts";

/**
 * The job engine of the fake systemd: starts and stops units in dependency order, and applies their restart policies.
 */
export class FakeJobs {
  readonly #machine: MachineCore;
  readonly #units: FakeUnits;
  readonly #version: number;
  readonly #onJobEnd = new Set<() => void>();
  #isBooting = false;

  constructor(machine: MachineCore, units: FakeUnits, version: number) {
    this.#machine = machine;
    this.#units = units;
    this.#version = version;
    machine.onExit((process, code) => this.#onExit(process, code));
  }

  /** Starts units as part of a boot. */
  boot(names: Iterable<string>): void {
    this.#isBooting = true;
    for (const name of names) this.queue(this.#units.load(name));
    this.dispatch();
  }

  /** Queues start jobs for a unit and for the units in its `Wants=`. */
  queue(unit: LoadedUnit | undefined): void {
    if (!unit || unit.isQueued || unit.isStarting || unit.state === "active") return;
    unit.isQueued = true;
    for (const wanted of (unit.file.unit.get("Wants") ?? []).flatMap(splitUnitNames)) {
      this.queue(this.#units.load(wanted));
    }
  }

  /** Starts the queued units whose `After=` dependencies are not pending. */
  dispatch(): void {
    const isReady = ({ isQueued, file }: LoadedUnit) =>
      isQueued &&
      !(file.unit.get("After") ?? []).flatMap(splitUnitNames).some((each) => this.#isPending(each));
    const next = () => this.#units.all().find(isReady);
    for (let unit = next(); unit; unit = next()) {
      unit.isQueued = false;
      this.#start(unit);
    }
    if (!this.#units.all().some(({ name }) => this.#isPending(name))) this.#isBooting = false;
    for (const each of [...this.#onJobEnd]) each();
  }

  /** Resolves when none of the units has a pending start job. Returns `undefined` if no job is pending. */
  whenStarted(names: readonly string[]): Promise<void> | undefined {
    const isPending = () => names.some((name) => this.#isPending(name));
    if (!isPending()) return undefined;
    return new Promise((resolve) => {
      const poll = () => {
        if (isPending()) return;
        this.#onJobEnd.delete(poll);
        resolve();
      };
      this.#onJobEnd.add(poll);
    });
  }

  stop(unit: LoadedUnit): void {
    cancelRestart(unit);
    unit.isStopping = true;
    unit.isQueued = unit.isStarting = false;
    const { process } = unit;
    if (process) {
      this.#machine.terminate(process);
      if (this.#machine.isRunning(process)) this.#machine.exit(process);
    }
    if (unit.state !== "failed") this.#units.setState(unit, "inactive");
  }

  /** Drops the callbacks that wait for start jobs, to simulate a power loss. */
  clear(): void {
    this.#onJobEnd.clear();
  }

  #isPending(name: string): boolean {
    const unit = this.#units.get(name);
    return unit !== undefined && (unit.isQueued || unit.isStarting);
  }

  /** Runs the start script of a unit if it has one, then its program. */
  #start(unit: LoadedUnit): void {
    cancelRestart(unit);
    unit.hasFailed = false;
    const { service } = unit.file;
    if (!this.#units.meetsConditions(unit)) return;
    unit.isOverLimit = !countStart(unit, this.#machine.clock.monotonicMs());
    if (unit.isOverLimit) return this.#units.setState(unit, "failed");
    // Only the start script is simulated. Other `ExecStartPre=` commands succeed without effect.
    const script = service.get("ExecStartPre")?.findLast((line) => /^\+?\/bin\/sh \//.test(line));
    if (script === undefined) return this.#run(unit);
    unit.isStarting = true;
    this.#units.setState(unit, "activating");
    const path = splitCommand(script).at(-1)!;
    simulateStartScript(this.#machine, path, { isBooting: this.#isBooting }, (isOk) => {
      if (!unit.isStarting || this.#units.get(unit.name) !== unit) return;
      unit.isStarting = false;
      if (isOk) this.#run(unit);
      else this.#end(unit, false);
      this.dispatch();
    });
  }

  #run(unit: LoadedUnit): void {
    const { service } = unit.file;
    const command = service.get("ExecStart")?.at(-1);
    if (!command || !isValidExecutable(splitCommand(command)[0])) {
      return this.#units.setState(unit, "failed");
    }
    const cwd = service.get("WorkingDirectory")?.at(-1);
    unit.isStopping = false;
    unit.startedMs = this.#machine.clock.nowMs();
    unit.beganMs = uptimeMs(this.#machine.clock);
    unit.process = this.#machine.start({
      argv: splitCommand(command),
      env: this.#environmentOf(unit),
      unit: unit.name,
      ...(cwd && { cwd: parsePath(cwd) }),
    });
    unit.mainPid = unit.process.pid;
    if (!this.#mayExecute(unit.process.argv[0])) {
      this.#units.setState(unit, "active");
      return this.#machine.exit(unit.process, 203);
    }
    const isOneshot = service.get("Type")?.at(-1) === "oneshot";
    unit.isStarting = isOneshot;
    this.#units.setState(unit, isOneshot ? "activating" : "active");
    // Other oneshot commands succeed immediately, unless the test sets `exitsAfterMs`.
    const hasExitTime = unit.process.behaviour.exitsAfterMs !== undefined;
    if (isOneshot && !hasExitTime && !simulateBootGate(this.#machine, unit.process)) {
      this.#machine.exit(unit.process, 0);
    }
  }

  #environmentOf({ file }: LoadedUnit): Record<string, string> {
    const { disk } = this.#machine;
    const paths = (file.service.get("EnvironmentFile") ?? [])
      .flatMap((value) => matchFiles(disk, value.replace(/^-/, "")));
    const fromFiles = paths.flatMap((path) => {
      const node = disk.find(path);
      return node?.kind === "file"
        ? parseEnvironmentFile(new TextDecoder().decode(node.bytes))
        : [];
    });
    return Object.fromEntries(
      [...(file.service.get("Environment") ?? []).flatMap(splitCommand), ...fromFiles]
        // deno-lint-ignore no-control-regex -- older releases drop these variables
        .filter((pair) => this.#version >= 248 || !/[\x00-\x08\x0b-\x1f\x7f]/.test(pair))
        .map((pair): [string, string] => {
          const at = pair.indexOf("=");
          return [pair.slice(0, at), pair.slice(at + 1)];
        }),
    );
  }

  /**
   * If SELinux is enabled, systemd cannot directly execute files under `/var/lib`, although its child processes can.
   */
  #mayExecute(path: string): boolean {
    return !path.startsWith("/var/lib/") || !this.#machine.disk.find("/sys/fs/selinux/enforce");
  }

  #onExit(process: FakeProcess, code: number): void {
    const unit = process.unit === undefined ? undefined : this.#units.get(process.unit);
    if (!unit || unit.process !== process) return;
    unit.process = undefined;
    unit.endedMs = uptimeMs(this.#machine.clock);
    unit.exitCode = code;
    if (unit.isStopping) return this.#units.setState(unit, "inactive");
    const isClean = code === 0 || code === 143;
    const wasStarting = unit.isStarting;
    unit.isStarting = false;
    if (isClean && unit.file.service.get("RemainAfterExit")?.at(-1) === "yes") {
      this.#units.setState(unit, "active");
    } else this.#end(unit, isClean);
    if (wasStarting) this.dispatch();
  }

  /** Handles a failed start or a process exit according to the unit's restart policy. */
  #end(unit: LoadedUnit, isClean: boolean): void {
    unit.hasFailed = !isClean;
    if (!isRestarted(unit, isClean)) {
      return this.#units.setState(unit, isClean ? "inactive" : "failed");
    }
    this.#units.setState(unit, "activating");
    scheduleRestart(unit, this.#machine.clock, () => this.#start(unit));
  }
}
