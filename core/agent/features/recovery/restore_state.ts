/**
 * `cluster restore`: unpacks a backup into an empty state directory. It needs no agent.
 *
 * The backup is unpacked into a staging directory and marked as restored there. `cluster.yaml` is moved into place last, because agents
 * ignore the state until that file exists.
 */
import { fail, message, suggest } from "../../../base/mod.ts";
import {
  type AgentSpec,
  changeDocument,
  openStore,
  restrictRoot,
  type Store,
} from "../../../store/mod.ts";
import { checkMounted, RepositoryCommands, whyFailed } from "../../../backup/mod.ts";
import type { SharePorts } from "../hosts/enrollment/check_share.ts";

const stagingName = ".restore";

/** A restore must not revive revoked join tokens, a finished rolling reboot, or an earlier restore. */
const discarded = ["tokens/*", "upkeep/reboot", "upkeep/restore"];

export interface RestoredState {
  readonly cluster: string;
  readonly state: string;
}

export async function restoreState(
  { clock, processes, random, stateFiles, stateLocks }: SharePorts,
  { backup, member, state, verify }: {
    readonly backup: string;
    /** Set if this host belongs to a cluster. */
    readonly member?: Pick<AgentSpec, "cluster" | "newestCopy">;
    readonly state: string;
    /** Receives the unpacked backup, and throws to cancel the restore. */
    readonly verify?: (unpacked: Store) => Promise<unknown>;
  },
): Promise<RestoredState> {
  const what = `Cannot restore "${backup}" to "${state}"`;
  const parts = { processes, env: {}, caches: state, signal: new AbortController().signal };
  const commands = new RepositoryCommands(state, parts);
  await checkMounted(commands);
  await commands.run(["mkdir", "-p", "--", state]);
  const names = await stateFiles.list(state);
  checkEmpty(what, names);
  await checkComplete(what, commands, backup);
  const staging = `${state}/${stagingName}`;
  // An interrupted restore may have moved some directories into place. The staging directory identifies them, so it is removed last.
  const leftovers = names.filter((name) => !isForeign(name)).map((name) => `${state}/${name}`);
  await commands.run(["rm", "-rf", "--", ...leftovers, staging], { isLong: true });
  await commands.run(["mkdir", "-m", "0700", "--", staging]);
  const unpack = async (): Promise<RestoredState> => {
    const result = await commands.attempt([
      ...["tar", "--extract", `--file=${backup}`, "--force-local", `--directory=${staging}`],
      ...["--no-same-owner", "--same-permissions", "--anchored"],
      ...discarded.flatMap((path) => [`--exclude=./${path}`, `--exclude=${path}`]),
    ], { isLong: true });
    if (result.exit !== 0 || !await stateFiles.stat(`${staging}/cluster.yaml`)) {
      refuseBackup(
        what,
        result.exit === 0 ? "The file has no cluster.yaml" : whyFailed("tar", result),
      );
    }
    const writer = { host: "restore", boot: "restore" };
    const ports = { clock, random, files: stateFiles, locks: stateLocks };
    const store = await openStore({ ...ports, root: staging, writer });
    const { id, name } = await store.cluster();
    if (member && id !== member.cluster) {
      fail("STATE_OTHER_CLUSTER", {
        what,
        why: `The backup is of cluster "${name}" (${id}); this host belongs to ${member.cluster}`,
        fix: "Name a backup of this host's cluster",
      });
    }
    await verify?.(store);
    // The time orders two restores on hosts that have not heard of each other.
    await changeDocument(store.mirror.stateCopy(), (before) => ({
      serial:
        Math.max(Math.round(clock.nowMs()), before?.serial ?? 0, member?.newestCopy?.serial ?? 0) +
        1,
    }));
    await store.mirror.restore().write({ id: random.bytes(8).toHex() }, 0);
    return { cluster: name, state };
  };
  const restored = await unpack().catch(async (error) => {
    await commands.attempt(["rm", "-rf", "--", staging], { isLong: true });
    throw error;
  });
  await commands.run(["sync", "--file-system", "--", staging], { isLong: true });
  const entries = (await stateFiles.list(staging))
    .filter((name) => !isForeign(name) && name !== "cluster.yaml");
  const root = { files: stateFiles, root: state };
  await restrictRoot(root);
  for (const name of [...entries, "cluster.yaml"]) {
    await stateFiles.rename(`${staging}/${name}`, `${state}/${name}`);
    await stateFiles.syncDirectory(state);
  }
  // If the root belongs to another user, only this call finds the subdirectories to restrict.
  await restrictRoot(root);
  await commands.run(["rm", "-rf", "--", staging]);
  return restored;
}

/** tar extracts an uncompressed archive without an error if the archive is truncated between two files. */
async function checkComplete(
  what: string,
  commands: RepositoryCommands,
  backup: string,
): Promise<void> {
  const list = [
    "tar",
    "--list",
    "--block-number",
    "--exclude=*",
    "--force-local",
    `--file=${backup}`,
  ];
  const result = await commands.attempt(list, { isLong: true });
  if (result.exit !== 0) refuseBackup(what, whyFailed("tar", result));
  if (!result.stdout.includes("Block of NULs")) refuseBackup(what, "The file is truncated");
}

function refuseBackup(what: string, why: string): never {
  const fix = message(
    "Name an intact file that was made by a schedule, or by: ",
    suggest("cluster backup create DIR"),
  );
  fail("AGENT_BACKUP_FAILED", { what, why, fix });
}

function checkEmpty(what: string, names: readonly string[]): void {
  const fix = "Mount a new, empty share there; or name an empty directory with --state";
  if (names.includes("cluster.yaml")) {
    fail("STATE_EXISTS", {
      what,
      why: "The directory already has the state of a cluster",
      fix: message(
        "If an earlier restore has filled it, see: ",
        suggest("cluster status"),
        ". If this host does not use it yet: ",
        suggest("seed --install --state DIR"),
        `\nOtherwise: ${fix}`,
      ),
    });
  }
  const other = names.find((name) => !isForeign(name));
  if (other !== undefined && !names.includes(stagingName)) {
    fail("STATE_NOT_A_CLUSTER", { what, why: `The directory has "${other}" in it`, fix });
  }
}

/** Whether a top-level name is temporary, or belongs to the file server. */
function isForeign(name: string): boolean {
  return /^([.#@]|lost\+found$)/.test(name);
}
