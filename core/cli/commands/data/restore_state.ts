import { fail, listOf, nfsSetupLines, shellLine } from "../../../base/mod.ts";
import type { AgentFlags } from "../../client/with_agent.ts";
import type { CliEnvironment, RestoreOutcome } from "../../environment.ts";
import type { WaitFlags } from "../../parser/flags.ts";
import { installAgent } from "../agent/install.ts";
import { awaitRecovery } from "./await_recovery.ts";
import { withScope } from "../../render/suggested_commands.ts";

export type RestoreStateFlags = AgentFlags & WaitFlags & { readonly state?: string };

/** Without a file, the command also switches this host's agent to the restored state, and waits for the services. */
export async function restoreState(
  env: CliEnvironment,
  flags: RestoreStateFlags,
  file?: string,
): Promise<void> {
  const { root, state, wait } = flags;
  if (file !== undefined) await requireFile(env, file);
  const print = (...lines: string[]): void =>
    env.stdout.write(lines.map((each) => `${each}\n`).join(""));
  const warn = (line: string): void => env.stderr.write(`warning: ${line}\n`);
  const restored = await env.restoreState(file, { root, state }, warn);
  print(`Restored the state of cluster "${restored.cluster}" to "${restored.state}"`);
  if (file === undefined) print(`The backup was "${restored.backup}"`);
  const { isUnit } = restored;
  const seed = `${env.program} ${
    withScope(env, shellLine(["seed", ...isUnit ? ["--install"] : [], "--state", restored.state]))
  }`;
  const isSwitched = !restored.isNewPath || file === undefined && isUnit;
  if (restored.isNewPath && isSwitched) await installAgent(env, { state: restored.state });
  const waits = wait && file === undefined && isUnit && !restored.waiting?.length;
  const follow = waits ? "" : `. To follow: ${env.program} ${withScope(env, "cluster status")}`;
  print(
    isSwitched
      ? `The hosts now add their changes since the backup${follow}`
      : `To use this copy, start the agent with it: ${seed}`,
    ...waitingLines(restored, seed),
  );
  const { silent } = restored;
  if (silent?.length !== 0) {
    warn(
      (silent ? `No answer from ${listOf(silent)}. ` : "") +
        "A host that reaches the old state but not this host would run exclusive instances a second time. Power such a host off",
    );
  }
  if (waits) await awaitRecovery(env, flags);
}

function waitingLines(
  { disk, isNewPath, state, waiting = [] }: RestoreOutcome,
  seed: string,
): string[] {
  if (waiting.length === 0) return [];
  const client = waiting.length === 1 ? waiting[0] : "EACH_HOST";
  return [
    `The cluster continues once the restored state is mounted on ${listOf(waiting)}`,
    `On ${client}, first remove the old share from /etc/fstab, and run: umount --force --lazy --no-canonicalize MOUNT_POINT`,
    ...disk ? nfsSetupLines({ ...disk, path: state, client }) : [],
    ...isNewPath ? [`On ${client}, finally run: ${seed}`] : [],
  ];
}

async function requireFile(env: CliEnvironment, file: string): Promise<void> {
  const kind = (await env.files.stat(file))?.kind;
  if (kind === "file") return;
  fail("CLI_USAGE", {
    what: `Cannot restore "${file}": ${kind ? "it is a directory" : "there is no such file"}`,
    fix:
      "Name the newest .tar.gz file in the directory of the backups. To name the target directory, use --state",
  });
}
