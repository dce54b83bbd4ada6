import { Client } from "../../../api/mod.ts";
import {
  fail,
  formatDurationMs,
  message,
  nfsSetupLines,
  type Problem,
  ProblemError,
  singleServerWarning,
  suggest,
} from "../../../base/mod.ts";
import { poll } from "../../client/poll.ts";
import { formatEffect } from "../../render/plan.ts";
import type {
  CliEnvironment,
  InstalledAgent,
  PlannedStep,
  SeedOptions,
} from "../../environment.ts";
import { withScope } from "../../render/suggested_commands.ts";

/** Long enough for a first start, which unpacks the executable and creates the cluster. */
const startTimeoutMs = 60_000;
const pollMs = 100;
/** Gossip can take several seconds to find a host that was down. */
const gossipTimeoutMs = 15_000;
const tokenTtlMs = 3_600_000;
/** Checking the systemd unit spawns processes, so it is done only at every nth poll. */
const pollsPerUnitCheck = 5;

/** Installs the agent as a systemd unit, starts the unit and waits until the agent responds. */
export async function installAgent(env: CliEnvironment, flags: SeedOptions): Promise<void> {
  refuseRoot(env, flags);
  await env.install("install", flags, (why) => env.stderr.write(`${why}\n`));
  await reportAgentRunning(env, flags);
}

/** Implements `seed --install`. If the cluster has only this host, also prints how to add another host. */
export async function seedAndInstall(env: CliEnvironment, flags: SeedOptions): Promise<void> {
  await installAgent(env, flags);
  await printJoinInstructions(env, await env.installedAgent(flags));
}

/** Runs the agent in the foreground. At a terminal, suggests `--install` if installation is possible. */
export async function seedInForeground(env: CliEnvironment, flags: SeedOptions): Promise<number> {
  const mayInstall = env.stderr.isTerminal && flags.root === undefined &&
    !env.variable("KHUTULUN_ROOT") &&
    await env.whyNotInstalled(flags, "seed") === undefined;
  if (mayInstall) {
    env.stderr.write(
      "The agent runs in this terminal until Ctrl-C. To install it as a systemd unit: " +
        `${env.program} ${withScope(env, "seed --install")}\n`,
    );
  }
  return await env.seed(flags);
}

/** After a join, waits until the local agent reports at least one other live host. */
export async function waitForOtherHosts(env: CliEnvironment, flags: SeedOptions): Promise<void> {
  const installed = await env.installedAgent(flags);
  env.stderr.write("wait for the other hosts\n");
  const client = new Client(installed.connect());
  const deadline = env.monotonicMs() + gossipTimeoutMs;
  try {
    const alive = await poll(pollMs, async () => {
      const hosts = await client.call("hosts", {}).catch(() => []); // the agent is still starting
      const names = hosts.filter(({ liveness }) => liveness === "alive").map(({ name }) => name);
      return names.length > 1 || env.monotonicMs() >= deadline ? names : undefined;
    });
    if (alive.length > 1) {
      const { stateHosts = [] } = await client.call("status", {});
      for (const each of stateHosts) env.stderr.write(`warning: ${singleServerWarning(each)}\n`);
      return env.stdout.write(`Hosts alive: ${alive.join(", ")}\n`);
    }
  } finally {
    client.close();
  }
  env.stderr.write(
    `The agent sees no other host yet. See why: khutulun ${withScope(env, "cluster status")}\n`,
  );
}

/** Replaces the installed executable with this one and restarts the agent. Services keep running. */
export async function upgradeAgent(env: CliEnvironment, flags: SeedOptions): Promise<void> {
  refuseRoot(env, flags);
  const print = (line: string): void => env.stderr.write(`${line}\n`);
  await env.whileUpgrading(flags, async () => {
    await env.install("upgrade", flags, print);
    await reportAgentRunning(env, flags);
  }, print);
}

/**
 * Enables or disables DNS resolution of service names on this host. Prints each step in plan format before running it.
 */
export async function installNames(
  env: CliEnvironment,
  flags: SeedOptions,
  isEnabled: boolean,
): Promise<void> {
  refuseRoot(env, flags);
  const printStep = (step: PlannedStep) => {
    const lines = [step.why, ...formatEffect(step).map((line) => `  ${line}`)];
    env.stderr.write(`${lines.join("\n")}\n`);
  };
  if (!isEnabled) {
    const isDone = await env.installNames(undefined, flags, printStep);
    return env.stdout.write(
      isDone
        ? "This host no longer resolves names of services\n"
        : "No changes: this host does not resolve names of services\n",
    );
  }
  const client = new Client((await env.installedAgent(flags)).connect());
  try {
    const { cluster, host } = await client.call("status", {});
    await env.installNames({ cluster: cluster.name, host }, flags, printStep);
    env.stdout.write(
      `This host resolves names such as NODE.SERVICE.${cluster.name}.khutulun.internal\n`,
    );
  } finally {
    client.close();
  }
}

/** Uninstalls the agent. Services keep running, because systemd manages their units. */
export async function uninstallAgent(env: CliEnvironment, flags: SeedOptions): Promise<void> {
  refuseRoot(env, flags);
  await env.install("uninstall", flags, (why) => env.stderr.write(`${why}\n`));
  env.stdout.write(
    "Uninstalled the agent. Services keep running; the state and the files of this host stay\n",
  );
}

/** Rejects `--root` and `KHUTULUN_ROOT`, because an installed agent always uses the standard directories. */
export function refuseRoot(env: CliEnvironment, { root }: SeedOptions): void {
  const isOption = root !== undefined;
  if (!isOption && !env.variable("KHUTULUN_ROOT")) return;
  fail("CLI_USAGE", {
    what: `Cannot install or uninstall an agent with ${isOption ? "--root" : "KHUTULUN_ROOT"}`,
    why: "An installed agent always uses the standard directories",
    fix: message(
      `${isOption ? "Leave out --root" : "Unset KHUTULUN_ROOT"}, or run the agent without `,
      "installing it: ",
      suggest("seed --root DIR"),
    ),
  });
}

/** If the cluster has only one host, prints the steps to add another, including a join command with a new token. */
async function printJoinInstructions(
  env: CliEnvironment,
  installed: InstalledAgent,
): Promise<void> {
  const client = new Client(installed.connect());
  try {
    const { cluster, isolated, state } = await client.call("status", {});
    if (isolated) {
      return env.stdout.write(
        `${isolated.what}. See: ${env.program} ${withScope(env, "cluster status")}\n`,
      );
    }
    const hosts = await client.call("hosts", {});
    if (hosts.length > 1) return;
    const body = { ttlMs: tokenTtlMs, isSingleUse: false };
    const { token } = await client.call("createToken", { body });
    const shared = await installed.sharedFrom(state);
    const who = cluster.mode === "system" ? "as root" : "as the same user";
    env.stdout.write([
      "",
      "To add a host:",
      shared ? `  1. Mount the same file system at ${state} on the new host: ${shared}` : [
        `  1. Share ${state}, which is on the disk of this host (skip this if it is already shared):`,
        ...nfsSetupLines({
          path: state,
          server: hosts[0].address,
          client: "NEW_HOST",
          mode: cluster.mode,
        }),
        "For three hosts of which any may fail, see operate/three-hosts.md in the manual instead",
      ].join("\n     "),
      installed.isPackaged
        ? `  2. Install the package "khutulun" on the new host, as on this one`
        : `  2. Copy this program to the new host: scp ${installed.program} HOST:`,
      `  3. Run there, ${who}:`,
      "",
      `${installed.isPackaged ? "" : "./"}khutulun ${withScope(env, `join ${token}`, "host")}`,
      "",
      `The token expires in ${formatDurationMs(tokenTtlMs)}. To create another one: khutulun ${
        withScope(env, "cluster token create")
      }`,
      "",
    ].join("\n"));
  } finally {
    client.close();
  }
}

async function reportAgentRunning(env: CliEnvironment, flags: SeedOptions): Promise<void> {
  const { host, cluster, state } = await waitForAgent(env, flags);
  if (flags.name !== undefined && flags.name !== cluster.name) {
    env.stderr.write(
      `The cluster exists already and keeps its name: --name is only for a new cluster\n`,
    );
  }
  env.stdout.write(
    `The agent of host "${host}" runs, and starts at boot: ` +
      `cluster "${cluster.name}", ${cluster.mode} mode, state in ${state}\n`,
  );
  if (env.program === "khutulun") return;
  const { program } = await env.installedAgent(flags);
  env.stderr.write(
    `khutulun is not in the PATH of this shell yet. Run: PATH="$PATH:${
      program.slice(0, program.lastIndexOf("/"))
    }"\n`,
  );
}

/** Waits until the installed agent responds. Fails early if its systemd unit has failed. */
async function waitForAgent(env: CliEnvironment, flags: SeedOptions) {
  const installed = await env.installedAgent(flags);
  env.stderr.write("wait until the agent answers\n");
  const deadline = env.monotonicMs() + startTimeoutMs;
  let polls = 0;
  return await poll(pollMs, async () => {
    const client = new Client(installed.connect());
    try {
      return await client.call("status", {});
    } catch (error) {
      if (!(error instanceof ProblemError)) throw error;
      const trouble = polls++ % pollsPerUnitCheck === 0 ? await installed.trouble() : undefined;
      if (trouble) throw new ProblemError(trouble);
      if (env.monotonicMs() > deadline) failUnresponsive(error.problem);
    } finally {
      client.close();
    }
  });
}

function failUnresponsive(cause: Problem): never {
  fail("CLI_TIMEOUT", {
    what: "The agent was started, but does not answer",
    why: cause.why ?? cause.what,
    fix: "See why: journalctl -u khutulun (in user mode: journalctl --user -u khutulun)",
    cause,
  });
}
