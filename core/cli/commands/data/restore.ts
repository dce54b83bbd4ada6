import type { DeployAnswer, InputOf } from "../../../api/mod.ts";
import { fail, formatServiceRef, message, type ServiceRef, suggest } from "../../../base/mod.ts";
import { commandLine } from "../../render/command_line.ts";
import { awaitChange } from "../service/await_change.ts";
import { restoreBackup, type RestoreFlags } from "./backups.ts";
import { printProblems } from "../../render/problems.ts";
import { parseRef } from "../../parser/service_ref.ts";
import type { CliEnvironment } from "../../environment.ts";
import { waitUntilDone } from "../../client/wait.ts";
import { awaitResponse, withAgent } from "../../client/with_agent.ts";
import { cancelRestore } from "./cancel_restore.ts";

export type RestoreDataFlags = RestoreFlags & { readonly accept?: boolean };

/** Restores data from a set-aside copy or a backup, or starts a service with an empty directory. */
export async function restoreData(
  env: CliEnvironment,
  flags: RestoreDataFlags,
  name: string,
  directory?: string,
): Promise<number> {
  // Without a listener, Ctrl-C between two stages would end the command without saying what happens to the data.
  const unsubscribe = env.onInterrupt(() => {});
  try {
    return await restore(env, flags, parseRef(name, flags.namespace), directory);
  } finally {
    unsubscribe();
  }
}

async function restore(
  env: CliEnvironment,
  flags: RestoreDataFlags,
  ref: ServiceRef,
  directory: string | undefined,
): Promise<number> {
  if (flags.accept) return await accept(env, flags, ref, directory);
  if (flags.backup !== undefined || flags.policy !== undefined || flags.trial) {
    return await restoreBackup(env, flags, ref, directory);
  }
  const path = { namespace: ref.namespace, name: ref.service };
  const { copy, empty, to } = flags;
  if (flags.from !== undefined && (directory === undefined || copy !== undefined || empty)) {
    fail("CLI_USAGE", {
      what: "Cannot restore from a backup: give one directory, without --copy and --empty",
      fix: message("Usage: ", suggest("data restore SERVICE DIRECTORY --from BACKUP")),
    });
  }
  if ((empty || flags.from !== undefined) && !flags.confirm) {
    refuseUnconfirmed(env, flags, ref, directory);
  }
  const from = flags.from === undefined ? undefined : backupSource(env, flags.from);
  const body = { directory, copy, to, ...(empty && { empty }) };
  const answer = from
    ? await restoreFrom(env, flags, ref, { path, body: { ...body, from } })
    : await awaitResponse(
      env,
      ref,
      withAgent(env, flags, (client) => client.call("restoreData", { path, body })),
    );
  await printProblems(env, answer.problems);
  return await awaitChange(env, flags, ref, answer, {
    unchanged: `No changes: the data of "${formatServiceRef(ref)}" is in place`,
    done: empty
      ? `Started "${formatServiceRef(ref)}" with an empty ${directory}`
      : from
      ? `Restored ${directory} of "${formatServiceRef(ref)}" from "${from.path}"`
      : `Restored the data of "${formatServiceRef(ref)}"`,
    continues: "The restore continues in the agents",
  });
}

async function accept(
  env: CliEnvironment,
  flags: RestoreFlags,
  ref: ServiceRef,
  directory: string | undefined,
): Promise<number> {
  const { backup, copy, empty, from, policy, to, trial } = flags;
  if (empty || trial || (backup ?? copy ?? from ?? policy ?? to) !== undefined) {
    fail("CLI_USAGE", {
      what: "Cannot use --accept together with an option that replaces the data",
      fix: message("Usage: ", suggest("data restore SERVICE [DIRECTORY] --accept")),
    });
  }
  const path = { namespace: ref.namespace, name: ref.service };
  const { changed } = await withAgent(
    env,
    flags,
    (client) => client.call("restoreData", { path, body: { directory, accept: true } }),
  );
  const data = `data of ${directory === undefined ? "" : `${directory} of `}"${
    formatServiceRef(ref)
  }"`;
  env.stdout.write(
    changed ? `Accepted the current ${data}\n` : `No changes: no host reports old ${data}\n`,
  );
  return 0;
}

/** Returns the backup source with an absolute path, because the agent does not know the command's working directory. */
function backupSource(
  env: CliEnvironment,
  path: string,
): { readonly path: string; readonly id: string } {
  const parts: string[] = [];
  for (const part of `${path.startsWith("/") ? "" : env.directory()}/${path}`.split("/")) {
    if (part === "..") parts.pop();
    else if (part !== "" && part !== ".") parts.push(part);
  }
  return { path: `/${parts.join("/")}`, id: crypto.randomUUID() };
}

/** Repeats the request until the agent has read the backup. Until then, Ctrl-C cancels the restore. */
function restoreFrom(
  env: CliEnvironment,
  flags: RestoreFlags,
  ref: ServiceRef,
  { path, body }: InputOf<"restoreData">,
): Promise<DeployAnswer> {
  let hasReported = false;
  return waitUntilDone(env, flags, {
    startsWork: true,
    async step({ client, signal }) {
      const answer = await client.call("restoreData", { path, body }, signal);
      if (!answer.underway) return answer;
      if (!hasReported) env.stderr.write("Reading the backup; the service keeps running\n");
      hasReported = true;
    },
    async interrupted() {
      const input = { path, body: { ...body, from: { ...body.from!, cancel: true as const } } };
      await cancelRestore(env, flags, ref, (client) => client.call("restoreData", input));
      return "Nothing was restored: the data is unchanged";
    },
  });
}

function refuseUnconfirmed(
  env: CliEnvironment,
  flags: RestoreFlags,
  ref: ServiceRef,
  directory = "DIRECTORY",
): never {
  const to = flags.to === undefined ? [] : ["--to", flags.to];
  const source = flags.from === undefined ? ["--empty"] : ["--from", flags.from];
  const words = ["data", "restore", formatServiceRef(ref), directory, ...source, ...to];
  fail("CLI_USAGE", {
    what: flags.from === undefined
      ? `Cannot start with an empty ${directory} without --confirm`
      : `Cannot replace the data of ${directory} without --confirm`,
    why:
      "The current data is set aside on its host, and kept for 30 days; a host that is down does " +
      "this when it returns",
    fix: commandLine(env, flags, ...words, "--confirm"),
  });
}
