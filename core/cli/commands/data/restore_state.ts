import { fail, listOf, nfsSetupLines, shellLine } from "../../../base/mod.ts";
import type { AgentFlags } from "../../client/with_agent.ts";
import type { CliEnvironment, RestoreOutcome } from "../../environment.ts";
import { installAgent } from "../agent/install.ts";

export type RestoreStateFlags = AgentFlags & { readonly state?: string };

/** Without a file, the command also switches this host's agent to the restored state. */
export async function restoreState(
  env: CliEnvironment,
  { root, state }: RestoreStateFlags,
  file?: string,
): Promise<void> {
  if (file !== undefined) await requireFile(env, file);
  const print = (...lines: string[]): void =>
    env.stdout.write(lines.map((each) => `${each}\n`).join(""));
  const warn = (line: string): void => env.stderr.write(`warning: ${line}\n`);
  const restored = await env.restoreState(file, { root, state }, warn);
  print(`Restored the state of cluster "${restored.cluster}" to "${restored.state}"`);
  if (file === undefined) print(`The backup was "${restored.backup}"`);
  const { isUnit } = restored;
  const seed = `${env.program} ${
    shellLine(["seed", ...isUnit ? ["--install"] : [], "--state", restored.state])
  }`;
  const isSwitched = !restored.isNewPath || file === undefined && isUnit;
  if (restored.isNewPath && isSwitched) await installAgent(env, { state: restored.state });
  print(
    isSwitched
      ? `The hosts now add their changes since the backup. To follow: ${env.program} cluster status`
      : `To use this copy, start the agent with it: ${seed}`,
    ...waitingLines(restored, seed),
  );
  const { silent } = restored;
  if (silent?.length === 0) return;
  warn(
    `${
      silent ? `No answer from ${listOf(silent)}. ` : ""
    }A host that reaches the old state but not this host ` +
      "would run exclusive instances a second time. Power such a host off",
  );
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
