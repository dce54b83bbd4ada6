import { createHmac } from "node:crypto";
import type { JsonObject, Problem } from "../../base/mod.ts";
import type {
  BackgroundCommands,
  Clock,
  Files,
  Gauges,
  HttpClient,
  Locks,
  Logger,
  PluginRuntime,
  Probes,
  Processes,
  Random,
  Renderer,
  Transports,
  UnitWatch,
} from "../../ports/mod.ts";
import { SystemBackgroundCommands } from "../background_commands.ts";
import { systemClock } from "../clock.ts";
import { ExtismRuntime } from "../extism/mod.ts";
import { JinjaRenderer } from "../jinja/mod.ts";
import { LocalFiles } from "../files.ts";
import { systemGauges } from "../gauges.ts";
import { IsolatedFiles } from "../isolated_files.ts";
import { LocalLocks } from "../locks.ts";
import { PidFileWatch } from "../pid_file_watch.ts";
import { networkHttp } from "../http_client.ts";
import { NetworkProbes } from "../probes.ts";
import { SystemProcesses } from "../processes.ts";
import { systemRandom } from "../random.ts";
import { ServedPlugins } from "../served_plugins.ts";
import { networkTransports } from "../transport.ts";
import {
  chooseManager,
  connectBus,
  isUnitRestarting,
  readSystemdFacts,
  type SystemdManager,
  systemdPlaces,
  SystemdUnitWatch,
} from "../systemd/mod.ts";

export interface WorldOptions {
  readonly mode: "system" | "user";
  /** Where pid files of processes are that the agent supervises by itself. */
  readonly runtime: string;
  readonly logger: Logger;
}

/** A machine's ports and facts. */
export interface HostWorld {
  readonly ports: {
    readonly clock: Clock;
    readonly random: Random;
    readonly files: Files;
    readonly stateFiles: Files;
    readonly stateLocks: Locks;
    readonly locks: Locks;
    readonly processes: Processes;
    readonly background: BackgroundCommands;
    readonly probes: Probes;
    readonly gauges: Gauges;
    readonly http: HttpClient;
    readonly transports: Transports;
    readonly unitWatch: UnitWatch;
    /** Whether systemd ends this process only to start it again at once. */
    readonly isRestart: () => Promise<boolean>;
    readonly pluginRuntime: PluginRuntime;
    readonly renderer: Renderer;
    readonly logger: Logger;
  };
  /** Which systemd manager runs the host's units. */
  readonly systemd: "system" | "user" | "none";
  readonly hostName: string;
  /** Tells this machine from all others, where it has an id. */
  readonly machine?: string;
  readonly boot: string;
  readonly facts: JsonObject;
  /** What is not as it could be: no systemd, no linger. */
  readonly problems: readonly Problem[];
  /** Ends what the ports hold. */
  close(): Promise<void>;
}

/** Returns this machine, for an agent of this mode. */
export async function openWorld(options: WorldOptions): Promise<HostWorld> {
  const { mode, logger } = options;
  const manager = chooseManager(mode, await readSystemdFacts(systemdPlaces(Deno.env.toObject())));
  const environment = manager.kind === "none" ? {} : manager.environment;
  const processes = new SystemProcesses(systemClock, environment);
  const isolated = new IsolatedFiles();
  const pluginRuntime = new ServedPlugins(new ExtismRuntime());
  const renderer = new JinjaRenderer();
  const machine = await machineId();
  return {
    ports: {
      clock: systemClock,
      random: systemRandom,
      files: new LocalFiles(),
      stateFiles: isolated.files,
      stateLocks: isolated.locks,
      locks: new LocalLocks(),
      processes,
      background: new SystemBackgroundCommands(systemClock, processes, {
        runtime: options.runtime,
        systemd: manager.kind,
        environment,
      }),
      probes: new NetworkProbes(),
      gauges: systemGauges,
      http: networkHttp,
      transports: networkTransports,
      unitWatch: unitWatch(manager, processes, options),
      isRestart: () =>
        manager.kind === "none"
          ? Promise.resolve(false)
          : isUnitRestarting(connectBus, manager.bus, Deno.pid),
      pluginRuntime,
      renderer,
      logger,
    },
    systemd: manager.kind,
    hostName: hostName(),
    ...(machine !== undefined && { machine }),
    boot: (await Deno.readTextFile("/proc/sys/kernel/random/boot_id")).trim(),
    facts: {
      uid: Deno.uid()!,
      kernel: Deno.osRelease(),
      architecture: Deno.build.arch,
      ...await distribution(),
      cpus: navigator.hardwareConcurrency,
      memoryBytes: Deno.systemMemoryInfo().total,
    },
    problems: manager.problem ? [manager.problem] : [],
    async close() {
      await pluginRuntime.close();
      await renderer.close();
      isolated.close();
    },
  };
}

function unitWatch(
  manager: SystemdManager,
  processes: SystemProcesses,
  { runtime, logger }: WorldOptions,
): UnitWatch {
  return manager.kind === "none"
    ? new PidFileWatch(systemClock, processes, { directory: runtime })
    : new SystemdUnitWatch(systemClock, connectBus, logger, { bus: manager.bus });
}

/** Returns what os-release(5) says that the host is, and then what that is like: `ubuntu debian`. */
async function distribution(): Promise<JsonObject> {
  const text = await Deno.readTextFile("/etc/os-release").catch(() => "");
  const valueOf = (name: string) => new RegExp(`^${name}=["']?([^"'\n]*)`, "m").exec(text)?.[1];
  const version = valueOf("VERSION_ID");
  return {
    distribution: `${valueOf("ID") ?? ""} ${valueOf("ID_LIKE") ?? ""}`.trim(),
    ...(version && { distributionVersion: version }),
  };
}

/**
 * Returns an id that follows from that of the machine, which nobody else may see (machine-id(5)). Nothing where there is none, as
 * in some containers, or where it is made at each boot, as on machines without a disk.
 */
async function machineId(): Promise<string | undefined> {
  if (await Deno.lstat("/run/machine-id").catch(() => undefined)) return undefined;
  const text = await Deno.readTextFile("/etc/machine-id").catch(() => "");
  const [id] = /^[0-9a-f]{32}$/.exec(text.trim()) ?? [];
  return id && createHmac("sha256", id).update("khutulun").digest("hex").slice(0, 32);
}

/** A host is called by a DNS label; what a machine is called may be none. */
function hostName(): string {
  const [label] = Deno.hostname().toLowerCase().split(".");
  const name = label.replaceAll(/[^a-z0-9-]/g, "-").replace(/^-+|-+$/g, "").slice(0, 63);
  return name || "host";
}
