/** The programs of one simulated host: witnesses, containers, pods and packet filter rules. */
import type {
  FakeMachine,
  FakeProcess,
  MemoryDisk,
  ProgramBehaviour,
} from "../../../core/sim/mod.ts";
import { FakePodman } from "../../support/plugins/fake_podman.ts";
import type { BuildEvent, ScriptRun, WitnessRecord } from "../world.ts";
import { setRecords, updateMembership, watchOverlayUnits } from "./container_names.ts";
import { readText } from "./disk.ts";
import {
  copyRenderedFiles,
  type Launch,
  launchOf,
  type Namespace,
  removeRenderedFiles,
  unitCommands,
  unitFolder,
} from "./launch.ts";
import { isWitness, Witness, type WitnessHost } from "./witness.ts";

const jobMs = 500;
const failureMs = 20;
const volumeCreationMs = 50;

interface Running {
  readonly process: FakeProcess;
  readonly launch: Launch;
  readonly witness?: Witness;
}

export class HostPrograms {
  /** A version without quadlets, so that a unit has the whole `podman run` command. */
  readonly podman = new FakePodman("4.6.2");
  /** The rules of each nftables table. */
  readonly tables = new Map<string, string>();
  readonly jobs: WitnessRecord[] = [];
  readonly buildEvents: BuildEvent[] = [];
  readonly scriptRuns: ScriptRun[] = [];
  /** The errors of programs that could not start, by unit. */
  readonly errors = new Map<string, string>();
  readonly #started = new Set<Running>();
  /** The time at which the creation of each volume began. */
  readonly #volumes = new Map<string, number>();
  #addresses = 0;

  constructor(readonly machine: FakeMachine, readonly host: WitnessHost) {
    watchOverlayUnits(machine);
    machine.onStart((process) => Object.assign(process, { behaviour: this.#start(process) }));
    machine.onExit(({ unit }) => removeRenderedFiles(machine, unit));
  }

  all(): Running[] {
    for (const each of this.#started) {
      if (!this.machine.isRunning(each.process)) this.#started.delete(each);
    }
    return [...this.#started];
  }

  witnesses(): Witness[] {
    return this.all().flatMap(({ witness }) => witness && !witness.has("job") ? [witness] : []);
  }

  running(container: string): Launch | undefined {
    return this.all().find(({ launch }) => launch.container === container)?.launch;
  }

  /** Whether a unit has enabled hairpin mode, without which a container cannot reach its own published port. */
  hasHairpin({ name }: Namespace): boolean {
    return this.all().some(({ launch, process }) =>
      launch.namespace?.name === name &&
      unitCommands(this.machine, process.unit, "ExecStartPost").some((argv) =>
        argv.includes("hairpin")
      )
    );
  }

  record(event: Omit<BuildEvent, "host" | "atMs">): void {
    this.buildEvents.push({ ...event, host: this.host.name, atMs: this.host.nowMs() });
  }

  /** Records each running witness whose built folder is incomplete. */
  checkFolders(): void {
    for (const { witness } of this.all()) {
      const why = witness?.folderFault();
      if (why) this.record({ kind: "incomplete", role: witness!.role, why });
    }
  }

  newAddress(): string {
    return `${this.host.name}-${++this.#addresses}`;
  }

  reload(unit: string): void {
    copyRenderedFiles(this.machine, unit, "ExecReload");
    this.all().find(({ process }) => process.unit === unit)?.witness?.reload();
  }

  /** Applies an nft(8) script that adds or deletes one table. */
  applyRules(script: string): void {
    const [, name] = /table inet ([^\s;]+)/.exec(script)!;
    if (script.includes("{")) this.tables.set(name, script);
    else this.tables.delete(name);
  }

  #start(process: FakeProcess): ProgramBehaviour {
    const launch = launchOf(this, process);
    if (typeof launch === "string") return this.#fail(process, launch);
    if (!this.#createVolumes(process)) return this.#fail(process, "volume already exists");
    const why = whyNoRelease(this.machine.disk, launch);
    if (why) {
      this.record({ kind: "incomplete", role: process.unit!, why });
      return this.#fail(process, why);
    }
    if (launch.argv.at(-1) === "false") return this.#fail(process, "the program is broken");
    if (process.argv[1] === "start" && process.argv[0].endsWith("/podman")) this.#adopt(process);
    if (process.argv[0].endsWith("/nft")) this.applyRules(process.argv[1]);
    const witness = launch.argv.some(isWitness)
      ? new Witness(this.host, launch, process.pid, process.unit)
      : undefined;
    if (witness?.has("job")) this.jobs.push(witness.record());
    const own = launch.enclosing === undefined ? launch.namespace : undefined;
    const published = [...own?.published.keys() ?? []];
    const listens = (): string[] => launch.namespace ? published : witness?.sockets ?? [];
    const taken = this.machine.listeners().find(({ socket }) => published.includes(socket));
    if (taken) {
      return this.#fail(process, `cannot listen on ${taken.socket}: address already in use`);
    }
    if (own) {
      updateMembership(this.machine, process.unit);
      setRecords(this.machine.disk, own, true);
      this.machine.onExit((ended) =>
        ended === process && setRecords(this.machine.disk, own, false)
      );
    }
    const { container } = launch;
    if (container) {
      this.machine.onExit((ended) => ended === process && this.#stopEnclosed(container));
    }
    this.#started.add({ process, launch, witness });
    if (witness && !witness.has("job")) {
      this.record({ kind: "start", role: witness.role, unit: process.unit });
      this.machine.onExit((ended) =>
        ended === process && this.record({ kind: "stop", role: witness.role, unit: process.unit })
      );
    }
    if (witness?.folderFault()) this.checkFolders();
    return {
      ...witness?.has("job") && { exitsAfterMs: jobMs },
      get listens(): string[] {
        return listens();
      },
    };
  }

  /** Even with `--ignore`, podman fails to create a volume during another creation. Only a command that checks again succeeds. */
  #createVolumes({ unit }: FakeProcess): boolean {
    const nowMs = this.machine.clock.nowMs();
    return unitCommands(this.machine, unit, "ExecStartPre")
      .filter((argv) => argv.includes("--opt=o=bind"))
      .every((argv) => {
        const beganMs = this.#volumes.get(argv.at(-1)!);
        if (beganMs === undefined) this.#volumes.set(argv.at(-1)!, nowMs);
        return beganMs === undefined || nowMs - beganMs >= volumeCreationMs ||
          argv[2].endsWith('|| podman volume exists "$0"');
      });
  }

  /** Starts a container that an administrator has created, unless it runs. Its role is the end of its name. */
  startContainer(name: string): FakeProcess {
    const argv = ["witness", name.replace(/^law-/, ""), "0"];
    this.podman.containers.set(name, `running|/run/${name}.pid|false|no|\n`);
    return this.machine.running().find((each) => each.argv[1] === argv[1]) ??
      this.machine.start({ argv, env: {} });
  }

  /** The unit of an adopted container starts and stops that container. */
  #adopt(unitProcess: FakeProcess): void {
    const container = this.startContainer(unitProcess.argv[2]);
    const isDetached = (): boolean =>
      /^KillMode=none$/m.test(
        readText(this.machine.disk, `${unitFolder}/${unitProcess.unit}`) ?? "",
      );
    this.machine.onExit((ended) =>
      ended === unitProcess && !isDetached() && this.machine.exit(container)
    );
  }

  #fail({ unit = "" }: FakeProcess, why: string): ProgramBehaviour {
    this.errors.set(unit, why);
    return { exitsAfterMs: failureMs, exitCode: 1 };
  }

  /** The processes in a container, and the containers in a pod, end with it. */
  #stopEnclosed(container: string): void {
    for (const { process, launch } of this.all()) {
      if (launch.enclosing === container) this.machine.exit(process);
    }
  }
}

/** A program does not start if its working directory is a built folder that it cannot enter. */
function whyNoRelease(disk: MemoryDisk, { cwd, uid }: Launch): string | undefined {
  const [releases] = /^.*\/builds\.[^/]+\/releases(?=\/)/.exec(cwd) ?? [];
  if (releases === undefined) return undefined;
  if (!disk.find(cwd)) return `${cwd} is missing`;
  const { gid, mode } = disk.stat(releases)!;
  return uid === 0 || uid === gid || mode & 0o1
    ? undefined
    : `${releases} is closed to user ${uid}`;
}
