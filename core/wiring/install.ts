import { homedir } from "node:os";
import { resolve } from "node:path";
import {
  chooseResolver,
  dnsConfigPaths,
  executableInUnit,
  executeInstall,
  installedPaths,
  type InstallFacts,
  isUnitStarting,
  nfsGuardPaths,
  packagedExecutable,
  planInstall,
  type UnitWatchOptions,
  usesHostResolver,
  watchAgentUnit,
} from "../install/mod.ts";
import { checkShare, forgetClusterCommand, runStep } from "../agent/mod.ts";
import { assert, type Problem, ProblemError } from "../base/mod.ts";
import type { InstalledAgent, SeedOptions } from "../cli/mod.ts";
import type { Step } from "../plan/mod.ts";
import { readBuildFacts } from "../platform/embedded/mod.ts";
import {
  IsolatedFiles,
  LocalFiles,
  LocalLocks,
  systemClock,
  SystemProcesses,
  systemRandom,
} from "../platform/mod.ts";
import {
  chooseManager,
  readSystemdFacts,
  systemdDetectionOptions,
} from "../platform/systemd/mod.ts";
import { connectToSocket } from "../platform/http/mod.ts";
import { isShared, mountOf, openLocalStore, parseMounts } from "../store/mod.ts";
import { deadShareSteps } from "./dead_share.ts";
import { defaultMode, exists, programName, resolvePaths, startCommand } from "./paths.ts";

type Kind = "install" | "upgrade" | "uninstall";

/**
 * Installs, upgrades or uninstalls this host's agent: its files and its systemd unit.
 *
 * @param source The folder of `main.ts`.
 */
export async function install(
  source: URL,
  kind: Kind,
  options: SeedOptions,
  onProgress: (why: string) => void,
): Promise<void> {
  const steps = await planSteps(source, kind, options);
  if (kind === "install") await checkNewState(source, options, onProgress);
  const { knownState, mode } = await readInstallFacts(source, options.mode ?? defaultMode());
  const isMoving = knownState && options.state && resolve(options.state) !== knownState;
  const detach = isMoving && mode === "system" ? await deadShareSteps(knownState) : [];
  await execute([...detach, ...steps], onProgress);
}

/** Checks the share of a host that belongs to no cluster yet, so that no unit is installed if the share is unsafe. */
async function checkNewState(
  source: URL,
  { mode = defaultMode(), state }: SeedOptions,
  onProgress: (line: string) => void,
): Promise<void> {
  const { knownState, defaultState: usualState } = await readInstallFacts(source, mode);
  if (knownState !== undefined) return;
  const share = new IsolatedFiles();
  try {
    await checkShare(
      {
        ...{ clock: systemClock, random: systemRandom, files: new LocalFiles() },
        ...{ stateFiles: share.files, stateLocks: share.locks },
        processes: new SystemProcesses(systemClock, {}),
      },
      { state: resolve(state ?? usualState), uid: Deno.uid()! },
      (line) => onProgress(`warning: ${line}`),
    );
  } finally {
    share.close();
  }
}

/**
 * Enables DNS resolution of a cluster's service names on this host, or disables it if `names` is `undefined`. Returns
 * whether anything changed.
 */
export async function installNames(
  source: URL,
  names: { readonly cluster: string; readonly host: string } | undefined,
  { mode = defaultMode() }: SeedOptions,
  onProgress: (step: Step) => void,
): Promise<boolean> {
  const request = names ? { kind: "names", ...names } as const : { kind: "no-names" } as const;
  const steps = planInstall(request, await readInstallFacts(source, mode));
  await execute(steps, (_, step) => onProgress(step));
  return steps.length > 0;
}

export async function execute(
  steps: Step[],
  onProgress: (why: string, step: Step) => void,
): Promise<void> {
  const processes = new SystemProcesses(systemClock, {});
  const readPart = (): never => {
    assert(false, "an installation copies no artifact");
  };
  const ports = {
    files: new LocalFiles(),
    processes,
    host: Deno.hostname(),
    artifacts: { readPart },
  };
  await executeInstall(steps, (step) => runStep(step, ports), onProgress);
}

/** Returns why the agent cannot be installed on this host, or `undefined` if it can. */
export async function whyNotInstalled(
  source: URL,
  options: SeedOptions,
  foreground: string,
): Promise<Problem | undefined> {
  try {
    await planSteps(source, "install", options, foreground);
  } catch (error) {
    if (error instanceof ProblemError && error.problem.code === "AGENT_INSTALL") {
      return error.problem;
    }
    throw error;
  }
}

async function planSteps(
  source: URL,
  kind: Kind,
  { mode = defaultMode(), state, name, address }: SeedOptions,
  foreground?: string,
): Promise<Step[]> {
  const asked = state === undefined ? undefined : resolve(state);
  return planInstall(
    kind === "install" ? { kind, state: asked, name, address, foreground } : { kind },
    await readInstallFacts(source, mode),
  );
}

async function readInstallFacts(source: URL, mode: "system" | "user"): Promise<InstallFacts> {
  const env = Deno.env.toObject();
  const facts = await readSystemdFacts(systemdDetectionOptions(env));
  const { executable } = await readBuildFacts(source, env);
  const home = homedir();
  const paths = resolvePaths(undefined, mode);
  const known = await openLocalStore({
    clock: systemClock,
    random: systemRandom,
    files: new LocalFiles(),
    locks: new LocalLocks(),
    configDirectory: paths.config,
    directory: paths.own,
    writer: { host: Deno.hostname(), boot: "" },
  }).agent.read();
  const textOf = (path: string) => Deno.readTextFile(path).catch(() => undefined);
  return {
    mode,
    home,
    defaultState: paths.state,
    knownState: known?.state,
    forgetCommand: forgetClusterCommand(paths),
    isClusterIn: (state) => exists(`${state}/cluster.yaml`),
    program: programName(),
    executable: executable && await canonicalExecutable(executable),
    installedUnit: await textOf(installedPaths(mode, home).unit),
    isLingering: facts.isLingering,
    resolver: chooseResolver({
      resolvConf: await textOf("/etc/resolv.conf") ?? "",
      nsswitch: await textOf("/etc/nsswitch.conf") ?? "",
      hasResolved: exists("/run/systemd/resolve/stub-resolv.conf"),
      hasDnsmasq: exists("/etc/dnsmasq.d"),
    }),
    isOpenToContainers: !/^ENABLED=yes/m.test(await textOf("/etc/ufw/ufw.conf") ?? ""),
    isAskedByContainers: await anyContainerUsesHostDns([paths.units, paths.quadlets ?? ""]),
    named: (["resolved", "dnsmasq"] as const).filter((each) => exists(dnsConfigPaths[each])),
    hasNfsGuard: exists(nfsGuardPaths.script),
    userName: facts.userName,
    manager: chooseManager(mode, facts),
  };
}

/**
 * Returns the packaged executable's canonical path if it was started through a symbolic link such as `/bin`. Other
 * paths are unchanged.
 */
async function canonicalExecutable(executable: string): Promise<string> {
  const real = await Deno.realPath(executable).catch(() => executable);
  return real === packagedExecutable ? real : executable;
}

/** Whether any container unit in these folders uses this host as its DNS server. */
async function anyContainerUsesHostDns(folders: readonly string[]): Promise<boolean> {
  for (const folder of folders.filter(exists)) {
    for await (const { isFile, name } of Deno.readDir(folder)) {
      if (!isFile || !name.startsWith("khutulun.")) continue;
      if (usesHostResolver(await Deno.readTextFile(`${folder}/${name}`).catch(() => ""))) {
        return true;
      }
    }
  }
  return false;
}

/** Whether systemd is starting the installed agent, or is about to restart it. */
export async function isAgentStarting(mode: "system" | "user"): Promise<boolean> {
  if (!exists(installedPaths(mode, homedir()).unit)) return false;
  return await isUnitStarting(await unitWatchOptions(mode));
}

/** Returns a handle to the agent that was just installed and started. */
export async function installedAgent(
  { mode = defaultMode() }: SeedOptions,
): Promise<InstalledAgent> {
  const { socket } = resolvePaths(undefined, mode);
  const home = homedir();
  const unit = await Deno.readTextFile(installedPaths(mode, home).unit).catch(() => "");
  const program = installedPaths(mode, home, executableInUnit(unit, mode, home)).executable;
  return {
    program,
    isPackaged: program === packagedExecutable,
    async sharedFrom(directory) {
      const mounts = parseMounts(await Deno.readTextFile("/proc/self/mountinfo"));
      const mount = mountOf(mounts, await Deno.realPath(directory));
      return mount && isShared(mount) ? `${mount.type} from "${mount.source}"` : undefined;
    },
    connect: () => connectToSocket(socket, { startCommand: startCommand(undefined) }),
    trouble: watchAgentUnit(await unitWatchOptions(mode)),
  };
}

export async function unitWatchOptions(mode: "system" | "user"): Promise<UnitWatchOptions> {
  const manager = chooseManager(
    mode,
    await readSystemdFacts(systemdDetectionOptions(Deno.env.toObject())),
  );
  return {
    processes: new SystemProcesses(systemClock, {}),
    host: Deno.hostname(),
    mode,
    environment: manager.kind === "none" ? {} : manager.environment,
  };
}
