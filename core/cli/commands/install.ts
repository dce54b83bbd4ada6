import { Client } from "../../api/mod.ts";
import { fail, formatDurationMs, type Problem, ProblemError, shareLines } from "../../base/mod.ts";
import { formatEffect } from "../render/plan.ts";
import type { InstalledAgent, PlannedStep, SeedOptions, Surroundings } from "../surroundings.ts";

/** Long enough for a first start, which unpacks the executable and creates the cluster. */
const answerMsMax = 60_000;
const pollMs = 100;
/** Gossip can take several seconds to find a host that was down. */
const seenMsMax = 15_000;
const tokenMs = 3_600_000;
/** Checking the systemd unit spawns processes, so it is done only at every nth poll. */
const pollsBetweenLooks = 5;

/** Installs the agent as a systemd unit, starts the unit and waits until the agent responds. */
export async function installAgent(it: Surroundings, flags: SeedOptions): Promise<void> {
  refuseRoot(it, flags);
  await it.install("install", flags, (why) => it.stderr.write(`${why}\n`));
  await sayThatItRuns(it, flags);
}

/** Implements `seed --install`. If the cluster has only this host, also prints how to add another host. */
export async function seedAndInstall(it: Surroundings, flags: SeedOptions): Promise<void> {
  await installAgent(it, flags);
  await tellHowToJoin(it, await it.installedAgent(flags));
}

/** Runs the agent in the foreground. At a terminal, suggests `--install` if installation is possible. */
export async function seedHere(it: Surroundings, flags: SeedOptions): Promise<number> {
  const mayInstall = it.stderr.isTerminal && flags.root === undefined && !it.env("KHUTULUN_ROOT") &&
    await it.whyNotInstalled(flags, "seed") === undefined;
  if (mayInstall) {
    it.stderr.write(
      "The agent runs in this terminal until Ctrl-C. To install it as a systemd unit: " +
        `${it.program} seed --install\n`,
    );
  }
  return await it.seed(flags);
}

/** After a join, waits until the local agent reports at least one other live host. */
export async function untilSeen(it: Surroundings, flags: SeedOptions): Promise<void> {
  const installed = await it.installedAgent(flags);
  it.stderr.write("wait for the other hosts\n");
  const client = new Client(installed.connect());
  try {
    for (const deadline = it.monotonicMs() + seenMsMax; it.monotonicMs() < deadline;) {
      const hosts = await client.call("hosts", {}).catch(() => []); // the agent is still starting
      const alive = hosts.filter(({ liveness }) => liveness === "alive").map(({ name }) => name);
      if (alive.length > 1) {
        return it.stdout.write(`Hosts alive: ${alive.join(", ")}\n`);
      }
      await new Promise((resolve) => setTimeout(resolve, pollMs));
    }
  } finally {
    client.close();
  }
  it.stderr.write("The agent sees no other host yet. See why: khutulun cluster status\n");
}

/** Replaces the installed executable with this one and restarts the agent. Services keep running. */
export async function upgradeAgent(it: Surroundings, flags: SeedOptions): Promise<void> {
  refuseRoot(it, flags);
  await it.whileUpgrading(flags, async () => {
    await it.install("upgrade", flags, (why) => it.stderr.write(`${why}\n`));
    await sayThatItRuns(it, flags);
  });
}

/**
 * Enables or disables DNS resolution of service names on this host. Prints each step in plan format before running it.
 */
export async function installNames(
  it: Surroundings,
  flags: SeedOptions,
  isWanted: boolean,
): Promise<void> {
  refuseRoot(it, flags);
  const say = (step: PlannedStep) => {
    const lines = [step.why, ...formatEffect(step).map((line) => `  ${line}`)];
    it.stderr.write(`${lines.join("\n")}\n`);
  };
  if (!isWanted) {
    const isDone = await it.installNames(undefined, flags, say);
    return it.stdout.write(
      isDone
        ? "This host no longer resolves names of services\n"
        : "No changes: this host does not resolve names of services\n",
    );
  }
  const client = new Client((await it.installedAgent(flags)).connect());
  try {
    const { cluster, host } = await client.call("status", {});
    await it.installNames({ cluster: cluster.name, host }, flags, say);
    it.stdout.write(
      `This host resolves names such as NODE.SERVICE.${cluster.name}.khutulun.internal\n`,
    );
  } finally {
    client.close();
  }
}

/** Uninstalls the agent. Services keep running, because systemd manages their units. */
export async function uninstallAgent(it: Surroundings, flags: SeedOptions): Promise<void> {
  refuseRoot(it, flags);
  await it.install("uninstall", flags, (why) => it.stderr.write(`${why}\n`));
  it.stdout.write(
    "Uninstalled the agent. Services keep running; the state and the files of this host stay\n",
  );
}

/** Rejects `--root` and `KHUTULUN_ROOT`, because an installed agent always uses the standard directories. */
export function refuseRoot(it: Surroundings, { root }: SeedOptions): void {
  const isOption = root !== undefined;
  if (!isOption && !it.env("KHUTULUN_ROOT")) return;
  fail("CLI_USAGE", {
    what: `Cannot install or uninstall an agent with ${isOption ? "--root" : "KHUTULUN_ROOT"}`,
    why: "An installed agent always uses the standard directories",
    fix: `${isOption ? "Leave out --root" : "Unset KHUTULUN_ROOT"}, or run the agent without ` +
      "installing it: khutulun seed --root DIR",
  });
}

/** If the cluster has only one host, prints the steps to add another, including a join command with a new token. */
async function tellHowToJoin(it: Surroundings, installed: InstalledAgent): Promise<void> {
  const client = new Client(installed.connect());
  try {
    const [{ state, cluster }, hosts] = await Promise.all([
      client.call("status", {}),
      client.call("hosts", {}),
    ]);
    if (hosts.length > 1) return;
    const body = { ttlMs: tokenMs, isSingleUse: false };
    const { token } = await client.call("createToken", { body });
    const shared = await installed.sharedFrom(state);
    const who = cluster.mode === "system" ? "as root" : "as the same user";
    it.stdout.write([
      "",
      "To add a host:",
      shared ? `  1. Mount the same file system at ${state} on the new host: ${shared}` : [
        `  1. Share ${state}, which is on the disk of this host:`,
        ...shareLines({
          path: state,
          server: hosts[0].address,
          client: "NEW_HOST",
          mode: cluster.mode,
        }),
      ].join("\n     "),
      installed.isPackaged
        ? `  2. Install the package "khutulun" on the new host, as on this one`
        : `  2. Copy this program to the new host: scp ${installed.program} HOST:`,
      `  3. Run there, ${who}:`,
      "",
      `${installed.isPackaged ? "" : "./"}khutulun join ${token}`,
      "",
      `The token expires in ${
        formatDurationMs(tokenMs)
      }. To create another one: khutulun cluster token create`,
      "",
    ].join("\n"));
  } finally {
    client.close();
  }
}

async function sayThatItRuns(it: Surroundings, flags: SeedOptions): Promise<void> {
  const { host, cluster, state } = await untilItAnswers(it, flags);
  if (flags.name !== undefined && flags.name !== cluster.name) {
    it.stderr.write(
      `The cluster exists already and keeps its name: --name is only for a new cluster\n`,
    );
  }
  it.stdout.write(
    `The agent of host "${host}" runs, and starts at boot: ` +
      `cluster "${cluster.name}", ${cluster.mode} mode, state in ${state}\n`,
  );
  if (it.program === "khutulun") return;
  const { program } = await it.installedAgent(flags);
  it.stderr.write(
    `khutulun is not in the PATH of this shell yet. Run: PATH="$PATH:${
      program.slice(0, program.lastIndexOf("/"))
    }"\n`,
  );
}

/** Waits until the installed agent responds. Fails early if its systemd unit has failed. */
async function untilItAnswers(it: Surroundings, flags: SeedOptions) {
  const installed = await it.installedAgent(flags);
  it.stderr.write("wait until the agent answers\n");
  const deadline = it.monotonicMs() + answerMsMax;
  for (let polls = 1;; polls++) {
    const client = new Client(installed.connect());
    try {
      return await client.call("status", {});
    } catch (error) {
      if (!(error instanceof ProblemError)) throw error;
      const trouble = polls % pollsBetweenLooks === 1 ? await installed.trouble() : undefined;
      if (trouble) throw new ProblemError(trouble);
      if (it.monotonicMs() > deadline) failSilent(error.problem);
    } finally {
      client.close();
    }
    await new Promise((resolve) => setTimeout(resolve, pollMs));
  }
}

function failSilent(cause: Problem): never {
  fail("CLI_TIMEOUT", {
    what: "The agent was started, but does not answer",
    why: cause.why ?? cause.what,
    fix: "See why: journalctl -u khutulun (in user mode: journalctl --user -u khutulun)",
    cause,
  });
}
