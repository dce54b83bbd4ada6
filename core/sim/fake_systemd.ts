import { type CommandResult, FileError } from "../ports/mod.ts";
import { FakeJobs } from "./fake_jobs.ts";
import { FakeMounts, mountUnitOf } from "./fake_mounts.ts";
import { FakeQuadlets, generated } from "./fake_quadlets.ts";
import { FakeTimers } from "./fake_timers.ts";
import { FakeUnitLinks } from "./fake_unit_links.ts";
import { unitProperties } from "./fake_unit_properties.ts";
import { FakeUnits, type LoadedUnit, uptimeMs } from "./fake_units.ts";
import type { MachineCore } from "./machine_core.ts";
import { parseUnit } from "./unit_file.ts";
import { splitUnitNames } from "./unit_values.ts";

export interface FakeSystemdOptions {
  readonly manager: "system" | "user";
  readonly unitDirectories: readonly string[];
  /**
   * The simulated systemd version. Defaults to 252. Versions before 248 drop environment variables that contain control
   * characters.
   */
  readonly version?: number;
}

/**
 * A fake systemd, driven by `systemctl` command lines.
 *
 * It supports single-process services: load, start, stop, restart policies, enable, link, show, and start ordering.
 * Like real systemd, it ignores changes to a unit file until `daemon-reload`.
 */
export class FakeSystemd {
  readonly #machine: MachineCore;
  readonly #options: FakeSystemdOptions;
  readonly #version: number;
  readonly #units: FakeUnits;
  readonly #jobs: FakeJobs;
  readonly #links: FakeUnitLinks;
  readonly #mounts: FakeMounts;
  readonly #timers: FakeTimers;
  /** Units that were disabled with `--no-reload`: the manager caches `UnitFileState`, and reports "enabled" until it reloads. */
  readonly #staleEnabled = new Set<string>();
  readonly quadlets: FakeQuadlets;
  /** Number of `daemon-reload` calls, so that tests can check that reloads are batched. */
  reloads = 0;

  constructor(machine: MachineCore, options: FakeSystemdOptions) {
    this.#machine = machine;
    this.#options = options;
    this.#version = options.version ?? 252;
    for (const directory of options.unitDirectories) {
      machine.disk.makeDirectory(directory, 0o755, true);
    }
    this.quadlets = new FakeQuadlets(machine.disk);
    this.#units = new FakeUnits(machine, [...options.unitDirectories, generated]);
    this.#jobs = new FakeJobs(machine, this.#units, this.#version);
    this.#links = new FakeUnitLinks(machine.disk, options.unitDirectories[0]);
    this.#mounts = new FakeMounts(machine.clock);
    this.#timers = new FakeTimers(machine, this.#units, (service) => {
      this.#jobs.queue(this.#units.load(service));
      this.#jobs.dispatch();
    });
  }

  /** Carries out one `systemctl` command. */
  run(argv: readonly string[]): CommandResult {
    const unknown = argv.find((word) => word.startsWith("--") && !knownOptions.test(word));
    if (unknown) return failed(1, `systemctl: unrecognized option '${unknown}'`);
    const words = argv.slice(1).filter((word) =>
      !/^--(user|system|quiet|no-.*|now|what=state)$/.test(word)
    );
    const now = argv.includes("--now");
    const [verb, ...rest] = words;
    const properties = propertiesWanted(rest);
    const units = rest.filter((word, index) => !isOption(word, rest[index - 1]))
      .map((word) =>
        /\.(service|target|socket|slice|mount|timer)$/.test(word) ? word : `${word}.service`
      );
    switch (verb) {
      case "show":
        if (units.length === 0) return ok(`Version=${this.#version}.39-1~deb12u2\n`);
        return ok(
          units.flatMap((each) => {
            // The only supported glob pattern is a single letter in brackets.
            const unit = each.replace(/^\[(.)\]/, "$1");
            const isMissed = unit !== each && !this.#units.get(unit);
            return isMissed ? [] : this.#show(unit, properties);
          }).join("\n"),
        );
      // The simulator has no control groups.
      case "set-property":
        return ok("");
      case "daemon-reload":
        this.reloads++;
        this.quadlets.generate();
        this.#staleEnabled.clear();
        this.#units.reload((unit) => this.#links.stateOf(unit) === "enabled");
        this.#timers.reschedule();
        this.#stopUnbound();
        return ok("");
      case "start":
      case "stop":
      case "restart":
        return forAll(units, (unit) => this.#change(verb, unit));
      case "reload":
        return forAll(units, (unit) => this.#reload(unit));
      case "enable":
        return forAll(units, (unit) => this.#enable(unit, now));
      case "disable":
        return forAll(units, (unit) => this.#disable(unit, now, !argv.includes("--no-reload")));
      case "link":
        return forAll(rest.filter((word) => word.startsWith("/")), (path) => this.#link(path));
      case "clean":
        for (const each of units) this.#timers.clean(each);
        return ok("");
      case "reset-failed":
        return forAll(units, (unit) => this.#resetFailed(unit));
      case "is-active":
        return this.#isActive(units);
      case "is-enabled":
        return forAll(units, (name) => {
          const unit = this.#units.load(name);
          return unit && this.#links.stateOf(unit) === "enabled" ? ok("enabled\n") : failed(1, "");
        });
      case "list-units":
        return ok(
          this.#units.all().map((unit) => `${unit.name} loaded ${unit.state}\n`).sort().join(""),
        );
      default:
        return failed(1, `Unknown command verb '${verb}'`);
    }
  }

  /**
   * Registers a callback that receives the name (without `.service`) of each unit whose state changes. Returns a
   * function that unsubscribes.
   */
  watch(onChange: (unit: string) => void): () => void {
    return this.#units.watch(onChange);
  }

  /** Returns the sorted names of the active units. */
  active(): string[] {
    return this.#units.all().filter((unit) => unit.state === "active")
      .map((unit) => unit.name).sort();
  }

  /**
   * Mounts or unmounts a disk. As in real systemd, unmounting first stops the units that require the mount, and
   * mounting starts no units.
   */
  mount(path: string, isThere: boolean): void {
    if (!isThere) {
      for (const unit of this.#requiring(mountUnitOf(path))) {
        if (unit.state === "active") this.#jobs.stop(unit);
      }
    }
    this.#mounts.set(path, isThere);
  }

  /**
   * Resolves when the start jobs that a command queued have finished or been cancelled, because `systemctl start`
   * blocks until then.
   */
  whenStarted(argv: readonly string[]): Promise<void> | undefined {
    if (argv.includes("--no-block")) return undefined;
    const [verb, ...names] = argv.slice(1).filter((word) => !word.startsWith("-"));
    return /^(re)?start$/.test(verb) ? this.#jobs.whenStarted(names) : undefined;
  }

  /** Reschedules the timers after the wall clock was set. */
  clockSet(): void {
    this.#timers.reschedule();
  }

  forget(): void {
    this.#staleEnabled.clear();
    this.#timers.clear();
    this.#units.clear();
    this.#jobs.clear();
  }

  /** Queues all enabled units at once. Their `After=` settings determine the order. */
  boot(): void {
    const target = this.#options.manager === "user" ? "default.target" : "multi-user.target";
    for (const name of this.#wantedBy("timers.target")) {
      const unit = this.#units.load(name);
      if (unit) this.#timers.start(unit);
    }
    this.quadlets.generate();
    const mounts = ["local-fs.target", "remote-fs.target"].flatMap((each) => this.#wantedBy(each));
    for (const unit of mounts.flatMap((name) => this.#units.load(name) ?? [])) {
      this.#changeMount("start", unit);
    }
    this.#jobs.boot([
      ...this.#wantedBy(target),
      ...this.quadlets.installed(),
    ]);
  }

  #wantedBy(target: string): string[] {
    const { disk } = this.#machine;
    return this.#options.unitDirectories.map((each) => `${each}/${target}.wants`)
      .flatMap((path) => disk.find(path) ? disk.list(path) : []);
  }

  #change(verb: "start" | "stop" | "restart", name: string): CommandResult {
    const unit = this.#units.load(name);
    if (!unit) {
      return verb === "stop"
        ? failed(5, `Failed to stop ${name}: Unit ${name} not loaded.`)
        : failed(5, `Failed to ${verb} ${name}: Unit ${name} not found.`);
    }
    if (unit.file.mount.size > 0) return this.#changeMount(verb, unit);
    if (unit.file.timer.size > 0) {
      if (verb !== "start") this.#timers.stop(unit);
      if (verb !== "stop") this.#timers.start(unit);
      return ok("");
    }
    // As in real systemd, a unit that is stopped, or is waiting for an automatic restart, keeps its restart count.
    if (verb !== "stop" && unit.state !== "activating") unit.restarts = 0;
    const dependents = verb === "start" ? [] : this.#activeDependents(unit);
    if (verb !== "start") {
      for (const each of [...dependents.toReversed(), unit]) this.#jobs.stop(each);
    }
    if (verb !== "stop") { for (const each of [unit, ...dependents]) this.#jobs.queue(each); }
    this.#jobs.dispatch();
    return unit.isOverLimit && verb !== "stop"
      ? failed(1, `Job for ${name} failed: start request repeated too quickly.`)
      : ok("");
  }

  /** Returns the running units to which an explicit stop or restart of a unit propagates. */
  #activeDependents(unit: LoadedUnit): LoadedUnit[] {
    const found = new Set([unit]);
    for (const { name } of found) {
      for (const each of this.#units.all()) {
        const names = ["Requisite", "PartOf", "BindsTo"].flatMap((key) =>
          each.file.unit.get(key) ?? []
        );
        const isRunning = each.state === "active" || each.state === "activating";
        if (isRunning && names.flatMap(splitUnitNames).includes(name)) found.add(each);
      }
    }
    return [...found].slice(1);
  }

  /** Simulates `systemctl reload`. The program's reaction to the reload is not simulated. */
  /** After a reload, systemd stops each running unit that is bound to an inactive mount. */
  #stopUnbound(): void {
    for (const unit of this.#units.all().filter(({ state }) => state === "active")) {
      const bound = (unit.file.unit.get("BindsTo") ?? []).flatMap((each) => each.split(" "));
      const isUnbound = bound.some((name) =>
        name.endsWith(".mount") && this.#mounts.propertiesOf(name)?.ActiveState !== "active"
      );
      if (isUnbound) this.#jobs.stop(unit);
    }
  }

  #reload(name: string): CommandResult {
    const unit = this.#units.get(name);
    if (unit?.state !== "active") return failed(1, `${name} is not active, cannot reload.`);
    if (!unit.file.service.has("ExecReload")) {
      return failed(
        1,
        `Failed to reload ${name}: Job type reload is not applicable for unit ${name}.`,
      );
    }
    unit.changedMs = uptimeMs(this.#machine.clock);
    return ok("");
  }

  /**
   * Starts or stops a mount unit. Units that require the mount stop with it, and are restarted if the mount is
   * restarted.
   */
  #changeMount(verb: "start" | "stop" | "restart", unit: LoadedUnit): CommandResult {
    const path = unit.file.mount.get("Where")!.at(-1)!;
    const users = this.#requiring(unit.name).filter(({ state }) => state === "active");
    if (verb !== "start") this.mount(path, false);
    if (verb !== "stop") this.mount(path, true);
    if (verb === "restart") { for (const each of users) this.#jobs.queue(each); }
    this.#mounts.show(unit, this.#machine.disk, verb !== "stop");
    this.#units.setState(unit, verb === "stop" ? "inactive" : "active");
    this.#jobs.dispatch();
    return ok("");
  }

  #requiring(mount: string): LoadedUnit[] {
    return this.#units.all().filter((unit) => this.#mounts.requiredBy(unit).includes(mount));
  }

  #enable(name: string, now: boolean): CommandResult {
    const unit = this.#units.load(name);
    if (!unit) return failed(1, `Failed to enable unit: Unit file ${name} does not exist.`);
    if (unit.path.startsWith(generated)) {
      return failed(1, `Failed to enable unit: Unit ${unit.path} is transient or generated`);
    }
    // Like real systemd, use the unit file on disk even if it has not been reloaded.
    this.#links.enable(unit, parseUnit(this.#units.textOf(unit.path) ?? unit.text));
    if (now) this.#change("start", name);
    return ok("");
  }

  #disable(name: string, now: boolean, reloads: boolean): CommandResult {
    const unit = this.#units.get(name);
    if (!reloads && unit && this.#links.stateOf(unit) === "enabled") this.#staleEnabled.add(name);
    this.#links.disable(name);
    if (now && this.#units.get(name)) this.#change("stop", name);
    return ok("");
  }

  #link(path: string): CommandResult {
    try {
      this.#links.link(path);
    } catch (error) {
      if (error instanceof FileError) return failed(1, `Failed to link unit: ${error.message}`);
      throw error;
    }
    return ok("");
  }

  #resetFailed(name: string): CommandResult {
    const unit = this.#units.get(name);
    if (!unit) return failed(1, `Failed to reset failed state of unit ${name}: not loaded.`);
    unit.restarts = 0;
    unit.hasFailed = unit.isOverLimit = false;
    unit.counted = { sinceMs: -Infinity, starts: 0 };
    if (unit.state === "failed") this.#units.setState(unit, "inactive");
    return ok("");
  }

  #isActive(names: readonly string[]): CommandResult {
    const states = names.map((name) => this.#units.get(name)?.state ?? "inactive");
    const text = `${states.join("\n")}\n`;
    return states.includes("active") ? ok(text) : { ...ok(text), exit: 3 };
  }

  #show(name: string, properties: readonly string[]): string {
    const RequiredBy = this.#requiring(name).map((unit) => unit.name).join(" ");
    const all: Record<string, string> = {
      ...this.#propertiesOf(name),
      ...this.#mounts.propertiesOf(name),
      ...name.endsWith(".mount") && { RequiredBy },
    };
    const shown = properties.length > 0
      ? Object.keys(all).filter((key) => properties.includes(key))
      : Object.keys(all);
    return shown.map((key) => `${key}=${all[key]}\n`).join("");
  }

  #propertiesOf(name: string): Record<string, string> {
    const unit = this.#units.load(name);
    return unitProperties(name, unit, unit && this.#onDisk(unit));
  }

  #onDisk(unit: LoadedUnit) {
    const text = this.#units.textOf(unit.path);
    return {
      path: text === undefined ? unit.path : this.#machine.disk.realPath(unit.path),
      fileState: unit.path.startsWith(generated)
        ? "generated"
        : this.#staleEnabled.has(unit.name)
        ? "enabled"
        : this.#links.stateOf(unit),
      isChanged: text !== unit.text || this.quadlets.isOutdated(unit.name, text),
      mounts: this.#mounts.requiredBy(unit),
    };
  }
}

/** The `systemctl` options of the oldest supported systemd (239). Any newer option fails the command. */
const knownOptions = /^--(runtime|user|system|quiet|now|no-\w+|what=state|property(=.*)?)?$/;

function propertiesWanted(words: readonly string[]): string[] {
  return words.flatMap((word, index) => {
    if (word.startsWith("--property=")) return word.slice("--property=".length).split(",");
    if (word === "-p" || word === "--property") return words[index + 1]?.split(",") ?? [];
    return word.startsWith("-p") && word.length > 2 ? word.slice(2).split(",") : [];
  });
}

function isOption(word: string, before: string | undefined): boolean {
  return word.startsWith("-") || before === "-p" || before === "--property";
}

/** Applies a change to every unit and returns the first failure, if any. */
function forAll(names: readonly string[], change: (name: string) => CommandResult): CommandResult {
  const results = names.map(change);
  return results.find((result) => result.exit !== 0) ?? ok("");
}

function ok(stdout: string): CommandResult {
  return { exit: 0, stdout, stderr: "", truncated: false };
}

function failed(exit: number, message: string): CommandResult {
  return { exit, stdout: "", stderr: message && `${message}\n`, truncated: false };
}
