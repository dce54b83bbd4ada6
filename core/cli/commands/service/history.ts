import { type GenerationView, toProblems } from "../../../api/mod.ts";
import { reportChange, undoCommand } from "./await_change.ts";
import { confirmField } from "./deploy.ts";
import { printDryRun } from "./dry_run.ts";
import { runListing } from "./run.ts";
import type { OutputFlags, VerboseFlags, WatchFlags } from "../../parser/flags.ts";
import { printRows } from "../../render/output.ts";
import { ago } from "../../render/times.ts";
import type { PlannedFlags, ServiceFlags } from "../../parser/service_flags.ts";
import { parseRef } from "../../parser/service_ref.ts";
import { showRows } from "../../client/show_rows.ts";
import type { CliEnvironment } from "../../environment.ts";
import { awaitResponse, withAgent } from "../../client/with_agent.ts";

export type RollbackFlags = PlannedFlags & VerboseFlags & {
  readonly to?: number;
  readonly confirm?: boolean;
  readonly restoreSecrets?: boolean;
};

const digestShown = 12;
const commitShown = 8;

/** Lists a service's deploy requests, oldest first. Table output also lists its operation and workflow runs. */
export async function showHistory(
  env: CliEnvironment,
  flags: ServiceFlags & OutputFlags & WatchFlags,
  name: string,
): Promise<void> {
  const ref = parseRef(name, flags.namespace);
  const path = { namespace: ref.namespace, name: ref.service };
  await showRows(env, flags, (client) => client.call("history", { path }), {
    plural: "requests",
    name: (row) => String(row.generation),
    columns: [
      { title: "REQUEST", of: (row) => String(row.generation) },
      { title: "CURRENT", of: (row) => row.isCurrent ? "yes" : "" },
      { title: "ASKED", of: (row) => ago(row.at, env.nowMs()) },
      { title: "AT", wide: true, of: (row) => row.at },
      { title: "BY", of: (row) => row.by },
      { title: "COMMIT", of: formatCommit },
      { title: "TEMPLATE", wide: true, of: (row) => row.template.name },
      { title: "DIGEST", wide: true, of: shortDigest },
      { title: "INPUTS", wide: true, of: (row) => JSON.stringify(row.inputs) },
      { title: "CHANGES", of: formatChanges },
    ],
  });
  const isTable = flags.output === "table" || flags.output === "wide";
  if (!isTable || flags.watch) return;
  // Older agents do not support runs.
  const runs = await withAgent(env, flags, (client) => client.call("runs", { path })).catch(
    (error) => {
      if (toProblems(error, "list the runs")[0].code === "API_NOT_FOUND") return [];
      throw error;
    },
  );
  if (runs.length === 0) return;
  env.stdout.write("\n");
  await printRows(env, flags.output, runs, runListing(env));
}

/** Redeploys an earlier request of a service. */
export async function rollbackService(
  env: CliEnvironment,
  flags: RollbackFlags,
  name: string,
): Promise<number> {
  const ref = parseRef(name, flags.namespace);
  const path = { namespace: ref.namespace, name: ref.service };
  const body = {
    to: flags.to,
    dryRun: flags.dryRun,
    ...confirmField(flags),
    ...(flags.restoreSecrets && { restoreSecrets: true }),
  };
  const response = withAgent(env, flags, (client) => client.call("rollback", { path, body }));
  if (flags.dryRun) return await printDryRun(env, flags, ref, response);
  const answer = await awaitResponse(env, ref, response);
  const isTable = flags.output === "table" || flags.output === "wide";
  // Older agents do not report which request they roll back to.
  if (isTable && answer.changed && answer.request !== undefined) {
    env.stderr.write(`Rolling back to request ${answer.request}\n`);
  }
  return await reportChange(env, flags, ref, answer, {
    undo: undoCommand(env, ref, answer),
    isRelease: true,
  });
}

function formatCommit({ commit = "", isModified }: GenerationView): string {
  return commit.slice(0, commitShown) + (isModified ? "-modified" : "");
}

function formatChanges({ changes, message, summary = changes, why }: GenerationView): string {
  const title = message === undefined ? [] : [`"${message.trim().split("\n")[0]}"`];
  const all = [...title, ...summary].join("; ");
  return why === undefined ? all : all === "" ? `(${why})` : `${all} (${why})`;
}

function shortDigest({ template: { digest } }: GenerationView): string {
  const at = digest.indexOf(":") + 1;
  return digest.slice(at, at + digestShown);
}
