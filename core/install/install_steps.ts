import type { ExecEffect, Step } from "../plan/mod.ts";
import { gateUnit, gateUnitName } from "./gate_unit.ts";
import { agentUnit, sliceDropIn } from "./agent_unit.ts";
import {
  type InstalledPaths,
  installedPaths,
  packagedExecutable,
  unitName,
} from "./installed_paths.ts";

export interface InstallOptions {
  readonly mode: "system" | "user";
  /** The absolute path of the running executable. */
  readonly executable: string;
  /** The user's home directory, for `user` mode. */
  readonly home: string;
  /** The absolute path of shared storage. */
  readonly state: string;
  /** The arguments of `seed` other than the mode and the state. */
  readonly seedArgs: readonly string[];
  /** Whether the user's systemd manager keeps running after logout, for `user` mode. */
  readonly isLingering: boolean;
  readonly userName: string;
  /** Extra environment variables for `systemctl`. */
  readonly environment: Readonly<Record<string, string>>;
  /** The executable of the currently installed agent, if any. */
  readonly replaced?: string;
}

const stepMsMax = 60_000;

/** Returns the steps that install and start the agent. A rerun updates the agent's unit, and never touches services. */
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
        // Without a name, loginctl uses the login session's user, which is the wrong user after `su`.
        argv: ["loginctl", "enable-linger", options.userName],
      }),
    );
  }
  steps.push(
    writeStep("unit", "write the agent's unit", paths.unit, text),
    ...sliceSteps(options),
    gateStep(paths),
  );
  steps.push(
    step("reload", "reload systemd", systemctl(options, ["daemon-reload"])),
    step("enable", "start the agent at boot", systemctl(options, ["enable", unitName])),
    step("start", "start the agent", systemctl(options, ["restart", unitName])),
  );
  return inOrder([...steps, ...replacedSteps(options, paths)]);
}

/**
 * Returns the steps that replace the executable and restart the agent. The unit is rewritten only if `unit` is given.
 */
export function upgradeSteps(
  options: Pick<InstallOptions, "mode" | "home" | "environment" | "executable" | "replaced">,
  unit?: string,
): Step[] {
  const paths = installedPaths(options.mode, options.home, options.executable);
  return inOrder([
    ...copySteps(options.executable, paths.executable),
    ...unit === undefined ? [] : [writeStep("unit", "write the agent's unit", paths.unit, unit)],
    ...sliceSteps(options),
    gateStep(paths),
    step("reload", "reload systemd", systemctl(options, ["daemon-reload"])),
    step("start", "restart the agent", systemctl(options, ["restart", unitName])),
    ...replacedSteps(options, paths),
  ]);
}

/** Removes the old copy once the agent runs the packaged executable. The copy would shadow the package in `PATH`. */
function replacedSteps(
  { mode, home, replaced }: Pick<InstallOptions, "mode" | "home" | "replaced">,
  { executable }: InstalledPaths,
): Step[] {
  const copy = installedPaths(mode, home).executable;
  if (replaced !== copy || executable === copy) return [];
  return [removeStep("replaced", "remove the executable that the package replaces", copy)];
}

/** Replaces the executable by a rename, so that running processes keep the old file. */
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

/** Returns the steps that remove the agent. Services, shared storage, local files and a packaged executable stay. */
export function uninstallSteps(
  options: Pick<InstallOptions, "mode" | "home" | "environment" | "replaced">,
): Step[] {
  const paths = installedPaths(options.mode, options.home, options.replaced);
  return inOrder([
    step("stop", "stop the agent, now and at boot", {
      ...systemctl(options, ["disable", "--now", unitName]),
      okExit: [0, 1, 5],
    }),
    removeStep("unit", "remove the agent's unit", paths.unit),
    ...options.mode === "system"
      ? [removeStep("slice", "release the agent's reserved memory", sliceDropIn.path)]
      : [],
    removeStep("gate", "let services start at boot without the agent", paths.gate),
    step("reload", "reload systemd", systemctl(options, ["daemon-reload"])),
    step("opened", "release the services that wait for the agent", {
      ...systemctl(options, ["stop", gateUnitName]),
      okExit: [0, 1, 5],
    }),
    ...paths.executable === packagedExecutable
      ? []
      : [removeStep("executable", "remove the executable", paths.executable)],
  ]);
}

function sliceSteps({ mode }: Pick<InstallOptions, "mode">): Step[] {
  const { path, text } = sliceDropIn;
  return mode === "system" ? [writeStep("slice", "reserve memory for the agent", path, text)] : [];
}

function gateStep({ gate, enabled }: InstalledPaths): Step {
  return writeStep("gate", "let services wait for the agent at boot", gate, gateUnit(enabled));
}

export function writeStep(key: string, why: string, path: string, text: string): Step {
  return { ...step(key, why, { argv: [] }), do: { write: { path, mode: "0644", text } } };
}

export function removeStep(key: string, why: string, path: string): Step {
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

/** Makes each step depend on the previous step. */
export function inOrder(steps: readonly Step[]): Step[] {
  return steps.map((each, at) => at === 0 ? each : { ...each, needs: [steps[at - 1].key] });
}

export function detachShareStep(mountPoint: string): Step {
  return step("detach", `detach "${mountPoint}", whose server does not answer`, {
    argv: ["umount", "--force", "--lazy", "--no-canonicalize", "--", mountPoint],
  });
}

/** Returns the steps that replace the agent's unit without restarting the agent. */
export function rewriteUnitSteps(
  options: Pick<InstallOptions, "mode" | "home" | "environment">,
  text: string,
): Step[] {
  return inOrder([
    writeStep(
      "unit",
      "write the agent's unit",
      installedPaths(options.mode, options.home).unit,
      text,
    ),
    step("reload", "reload systemd", systemctl(options, ["daemon-reload"])),
  ]);
}
