import { shellLine } from "../base/mod.ts";
import type { BackupRule, BackupTool } from "../plan/mod.ts";
import type { Processes } from "../ports/mod.ts";
import { BorgRepository } from "./borg_repository.ts";
import { type Repository, RepositoryCommands } from "./repository.ts";
import { ResticRepository } from "./restic_repository.ts";
import { TarRepository } from "./tar_repository.ts";

interface RepositoryParts {
  readonly hostName: string;
  readonly processes: Pick<Processes, "run" | "which">;
  /** A local directory for the caches of restic and borg. */
  readonly caches: string;
  readonly openSecret: (name: string) => Promise<Uint8Array>;
  readonly signal: AbortSignal;
}

/** The subfolder for a borg repository whose folder has other files. */
const borgFolder = "borg";

const repositories = {
  restic: ResticRepository,
  borg: BorgRepository,
  tar: TarRepository,
} as const;

/** Returns the driver for a policy's repository. Does not create the repository. */
export async function openRepository(
  rule: BackupRule,
  parts: RepositoryParts,
): Promise<Repository> {
  const commandsFor = async (to: string): Promise<RepositoryCommands> =>
    new RepositoryCommands(to, { ...parts, env: await environmentOf({ ...rule, to }, parts) });
  const commands: RepositoryCommands = await commandsFor(rule.to);
  const names = rule.to.startsWith("/") ? await listFolder(commands) : [];
  const tool = rule.tool ?? await toolOf(rule, names, commands, parts);
  if (tool === "restic" && rule.password === undefined) {
    commands.refuse(
      "A restic repository needs a password",
      'Set "password" to the name of a secret',
    );
  }
  // borg creates a repository only in an empty folder. A mount point has "lost+found", and other policies add their backups.
  const isOccupied = names.length > 0 && (!names.includes("config") || names.includes("snapshots"));
  return new repositories[tool](
    tool === "borg" && isOccupied ? await commandsFor(`${rule.to}/${borgFolder}`) : commands,
  );
}

async function listFolder(commands: RepositoryCommands): Promise<string[]> {
  const { exit, stdout } = await commands.attempt(["ls", "-A", "--", `${commands.to}/`]);
  // Check the mount after `ls`, because `ls` triggers an automount.
  await checkMounted(commands);
  // Do not create the folder: if a mount is missing, backups would fill the host's own disk.
  if (exit !== 0) {
    commands.refuse("This host has no such folder", "Mount or create it on each host");
  }
  return stdout.split("\n").filter((name) => name !== "");
}

/** Chooses the tool for a policy that names none. `names` are the entries of its folder. */
async function toolOf(
  { password }: BackupRule,
  names: readonly string[],
  commands: RepositoryCommands,
  { hostName, processes }: RepositoryParts,
): Promise<BackupTool> {
  if (names.includes("config") && names.includes("snapshots")) return "restic";
  if (names.includes("config") && names.includes("README")) return "borg";
  if (password === undefined) return "tar";
  if (names.includes(borgFolder)) return "borg";
  if (await processes.which("restic")) return "restic";
  if (await processes.which("borg")) return "borg";
  commands.refuse(
    `The policy has a password, and host "${hostName}" has neither restic nor borg`,
    'Install one of them on each host; or leave out "password", for tar files',
  );
}

/** Refuses a folder on a file system that fstab lists and that is not mounted. */
export async function checkMounted(commands: RepositoryCommands): Promise<void> {
  const fstab = await commands.attempt(["findmnt", "--fstab", "--json", "--output=TARGET"]);
  if (fstab.exit !== 0) return; // The host has no entries, or no findmnt.
  const entries: readonly { readonly target: string | null }[] =
    JSON.parse(fstab.stdout).filesystems;
  const real = await commands.attempt(["realpath", "--canonicalize-missing", "--", commands.to]);
  const paths = [commands.to, real.stdout.trimEnd()];
  for (const { target } of entries) {
    const point = target?.replace(/\/+$/, "");
    if (!point || !paths.some((path) => `${path}/`.startsWith(`${point}/`))) continue;
    if ((await commands.attempt(["mountpoint", "-q", "--", point])).exit === 0) continue;
    commands.refuse(
      `fstab lists "${point}", and nothing is mounted there`,
      `Mount the file system: ${shellLine(["mount", point])}`,
    );
  }
}

async function environmentOf(
  { to, password, environment, secretValues }: BackupRule,
  { caches, openSecret }: RepositoryParts,
): Promise<Record<string, string>> {
  // Strip the trailing newline, as the tools do when they read a password file.
  const valueOf = async (name: string) =>
    new TextDecoder().decode(await openSecret(name)).replace(/\r?\n$/, "");
  const env: Record<string, string> = {
    RESTIC_REPOSITORY: to,
    RESTIC_CACHE_DIR: `${caches}/restic`,
    BORG_REPO: to,
    BORG_BASE_DIR: `${caches}/borg`,
    BORG_RELOCATED_REPO_ACCESS_IS_OK: "yes",
    BORG_UNKNOWN_UNENCRYPTED_REPO_ACCESS_IS_OK: password === undefined ? "yes" : "no",
    ...environment,
  };
  if (password !== undefined) env.RESTIC_PASSWORD = env.BORG_PASSPHRASE = await valueOf(password);
  for (const [variable, name] of Object.entries(secretValues)) env[variable] = await valueOf(name);
  return env;
}
