import type { ExecEffect, Step } from "../../../../plan/mod.ts";
import { gateUnit, gateUnitName } from "../boot/gate_unit.ts";
import { agentUnit } from "./agent_unit.ts";
import {
  type InstalledPaths,
  installedPaths,
  packagedExecutable,
  unitName,
} from "./installed_paths.ts";

/** What is installed, and where. */
export interface InstallOptions {
  readonly mode: "system" | "user";
  /** Absolute path of the one file that runs now. */
  readonly executable: string;
  /** The user's home; for `user` mode. */
  readonly home: string;
  /** Absolute path of the shared state. */
  readonly state: string;
  /** What `seed` was told besides mode and state. */
  readonly seedArgs: readonly string[];
  /** Whether the user's manager outlives the last session; for `user` mode. */
  readonly isLingering: boolean;
  /** Who installs it. */
  readonly userName: string;
  /** What `systemctl` needs besides the usual environment. */
  readonly environment: Readonly<Record<string, string>>;
  /** The executable of the agent that is installed already, where there is one. */
  readonly replaced?: string;
}

const stepMsMax = 60_000;

/**
 * Returns the steps that install the agent and start it. Doing it again with other options changes the unit.
 *
 * Nothing here touches a unit of a service.
 */
export function installSteps(options: InstallOptions): Step[] {
  const { mode, home, executable, state } = options;
  const paths = installedPaths(mode, home, executable);
  const text = agentUnit({
    mode,
    executable: paths.executable,
    args: ["seed", "--mode", mode, "--state", state, ...options.seedArgs],
    state,
  });
  const steps = copySteps(executable, paths.executable);
  if (mode === "user" && !options.isLingering) {
    steps.push(
      step("linger", "keep the user's units running after logout", {
        // Without a name it would be the user of the login session, who is another one after `su`.
        argv: ["loginctl", "enable-linger", options.userName],
      }),
    );
  }
  steps.push(
    writing("unit", "write the agent's unit", paths.unit, text),
    gateStep(paths),
  );
  for (
    const [key, why, words] of [
      ["reload", "reload systemd", ["daemon-reload"]],
      ["enable", "start the agent at boot", ["enable", unitName]],
      ["start", "start the agent", ["restart", unitName]],
    ] as const
  ) steps.push(step(key, why, systemctl(options, words)));
  return inOrder([...steps, ...replacedSteps(options, paths)]);
}

/**
 * Returns the steps that put this executable in the place of the installed one and restart the agent, with its unit as it
 * is, or as `unit` says.
 */
export function upgradeSteps(
  options: Pick<InstallOptions, "mode" | "home" | "environment" | "executable" | "replaced">,
  unit?: string,
): Step[] {
  const paths = installedPaths(options.mode, options.home, options.executable);
  return inOrder([
    ...copySteps(options.executable, paths.executable),
    ...unit === undefined ? [] : [writing("unit", "write the agent's unit", paths.unit, unit)],
    gateStep(paths),
    step("reload", "reload systemd", systemctl(options, ["daemon-reload"])),
    step("start", "restart the agent", systemctl(options, ["restart", unitName])),
    ...replacedSteps(options, paths),
  ]);
}

/**
 * Once the agent runs a package's file, the copy that it ran before goes: shells would find it first, and no package upgrades
 * it.
 */
function replacedSteps(
  { mode, home, replaced }: Pick<InstallOptions, "mode" | "home" | "replaced">,
  { executable }: InstalledPaths,
): Step[] {
  const copy = installedPaths(mode, home).executable;
  if (replaced !== copy || executable === copy) return [];
  return [removing("replaced", "remove the executable that the package replaces", copy)];
}

/** The file is replaced by a rename: who runs the old one keeps it. */
function copySteps(from: string, to: string): Step[] {
  if (from === to) return [];
  const temporary = `${to}.new`;
  return [
    step("copy", "copy the executable", {
      argv: ["install", "-D", "-m", "0755", from, temporary],
    }),
    step("replace", "move the executable into place", { argv: ["mv", "-f", temporary, to] }),
  ];
}

/**
 * Returns the steps that take the agent away. Services, state and the host's own files stay as they are, and so does an
 * executable that belongs to a package.
 */
export function uninstallSteps(
  options: Pick<InstallOptions, "mode" | "home" | "environment" | "replaced">,
): Step[] {
  const paths = installedPaths(options.mode, options.home, options.replaced);
  return inOrder([
    step("stop", "stop the agent, now and at boot", {
      ...systemctl(options, ["disable", "--now", unitName]),
      okExit: [0, 1, 5],
    }),
    removing("unit", "remove the agent's unit", paths.unit),
    removing("gate", "let services start at boot without the agent", paths.gate),
    step("reload", "reload systemd", systemctl(options, ["daemon-reload"])),
    step("opened", "release the services that wait for the agent", {
      ...systemctl(options, ["stop", gateUnitName]),
      okExit: [0, 1, 5],
    }),
    ...paths.executable === packagedExecutable
      ? []
      : [removing("executable", "remove the executable", paths.executable)],
  ]);
}

function gateStep({ gate, enabled }: InstalledPaths): Step {
  return writing("gate", "let services wait for the agent at boot", gate, gateUnit(enabled));
}

export function writing(key: string, why: string, path: string, text: string): Step {
  return { ...step(key, why, { argv: [] }), do: { write: { path, mode: "0644", text } } };
}

function removing(key: string, why: string, path: string): Step {
  return { ...step(key, why, { argv: [] }), do: { remove: { path } } };
}

export function systemctl(
  { mode, environment }: Pick<InstallOptions, "mode" | "environment">,
  words: readonly string[],
): ExecEffect {
  const argv = ["systemctl", ...(mode === "user" ? ["--user"] : []), ...words];
  return Object.keys(environment).length > 0 ? { argv, env: environment } : { argv };
}

export function step(key: string, why: string, exec: ExecEffect): Step {
  return {
    key: `install:${key}`,
    item: "agent",
    why,
    needs: [],
    owns: [],
    timeoutMs: stepMsMax,
    do: { exec },
  };
}

/** Each step needs the one before. */
export function inOrder(steps: readonly Step[]): Step[] {
  return steps.map((each, at) => at === 0 ? each : { ...each, needs: [steps[at - 1].key] });
}
