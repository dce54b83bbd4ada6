import { createHmac } from "node:crypto";
import type { JsonObject, Problem } from "../../base/mod.ts";
import type {
  BackgroundCommands,
  Clock,
  Files,
  Gauges,
  HostSettings,
  HttpClient,
  Locks,
  Logger,
  PacketPath,
  PluginRuntime,
  Probes,
  Processes,
  Random,
  Renderer,
  Transports,
  UnitWatch,
} from "../../ports/mod.ts";
import { routeDestinations } from "../../ports/mod.ts";
import { SystemBackgroundCommands } from "../processes/background_commands.ts";
import { systemClock } from "../clock.ts";
import { ExtismRuntime } from "../extism/mod.ts";
import { JinjaRenderer } from "../jinja/mod.ts";
import { LocalFiles } from "../files/local_files.ts";
import { systemGauges } from "../gauges.ts";
import { IsolatedFiles } from "../files/isolated_files.ts";
import { LocalLocks } from "../files/local_locks.ts";
import { PidFileWatch } from "../processes/pid_file_watch.ts";
import { networkHttp } from "../network/http_client.ts";
import { SystemPacketPath } from "../network/path/system_packet_path.ts";
import { NetworkProbes } from "../network/probes.ts";
import { SystemProcesses } from "../processes/system_processes.ts";
import { systemRandom } from "../random.ts";
import { ServedPlugins } from "../served_plugins.ts";
import { openHostSettings } from "./host_settings.ts";
import { networkTransports } from "../network/transport.ts";
import {
  chooseManager,
  connectBus,
  isUnitRestarting,
  readSystemdFacts,
  systemdDetectionOptions,
  type SystemdManager,
  SystemdUnitWatch,
} from "../systemd/mod.ts";

export interface HostPlatformOptions {
  readonly mode: "system" | "user";
  /** The directory for the pid files of processes that the agent supervises without systemd. */
  readonly runtime: string;
  readonly logger: Logger;
}

/** A machine's ports and facts. */
export interface HostPlatform {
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
    readonly packetPath: PacketPath;
    readonly gauges: Gauges;
    readonly settings: HostSettings;
    readonly http: HttpClient;
    readonly transports: Transports;
    readonly unitWatch: UnitWatch;
    /** Whether systemd is stopping this process as part of a restart. */
    readonly isRestart: () => Promise<boolean>;
    readonly pluginRuntime: PluginRuntime;
    readonly renderer: Renderer;
    readonly logger: Logger;
  };
  /** Which systemd manager runs the host's units. */
  readonly systemd: "system" | "user" | "none";
  readonly hostName: string;
  /** A stable, unique id of this machine, if it has a persistent machine id. */
  readonly machine?: string;
  readonly boot: string;
  readonly facts: JsonObject;
  /** Warnings about the host's setup, such as missing systemd or disabled lingering. */
  readonly problems: readonly Problem[];
  /** Stops the worker threads that the ports use. */
  close(): Promise<void>;
}

/** Creates the ports for this machine, and detects its facts. */
export async function openHostPlatform(options: HostPlatformOptions): Promise<HostPlatform> {
  const { mode, logger } = options;
  const manager = chooseManager(
    mode,
    await readSystemdFacts(systemdDetectionOptions(Deno.env.toObject())),
  );
  const environment = manager.kind === "none" ? {} : manager.environment;
  const processes = new SystemProcesses(systemClock, environment);
  const isolated = new IsolatedFiles();
  const pluginRuntime = new ServedPlugins(new ExtismRuntime());
  const renderer = new JinjaRenderer();
  const machine = await machineId();
  const files = new LocalFiles();
  const settings = await openHostSettings(systemClock, files);
  return {
    ports: {
      clock: systemClock,
      random: systemRandom,
      files,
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
      packetPath: new SystemPacketPath(systemClock, processes),
      gauges: systemGauges,
      settings,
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
      routes: routeDestinations(await settings.routes()).join(","),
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
  { runtime, logger }: HostPlatformOptions,
): UnitWatch {
  return manager.kind === "none"
    ? new PidFileWatch(systemClock, processes, { directory: runtime })
    : new SystemdUnitWatch(systemClock, connectBus, logger, { bus: manager.bus });
}

/** Returns the distribution's `ID` and `ID_LIKE` from os-release(5), such as `ubuntu debian`, and its version. */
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
 * Returns a keyed hash of the machine id, because the id itself is confidential (machine-id(5)). Returns `undefined` if
 * there is no id, as in some containers, or if it is generated at each boot, as on diskless machines.
 */
async function machineId(): Promise<string | undefined> {
  if (await Deno.lstat("/run/machine-id").catch(() => undefined)) return undefined;
  const text = await Deno.readTextFile("/etc/machine-id").catch(() => "");
  const [id] = /^[0-9a-f]{32}$/.exec(text.trim()) ?? [];
  return id && createHmac("sha256", id).update("khutulun").digest("hex").slice(0, 32);
}

/** Converts the machine's hostname to a valid DNS label, which Khutulun requires for host names. */
function hostName(): string {
  const [label] = Deno.hostname().toLowerCase().split(".");
  const name = label.replaceAll(/[^a-z0-9-]/g, "-").replace(/^-+|-+$/g, "").slice(0, 63);
  return name || "host";
}
