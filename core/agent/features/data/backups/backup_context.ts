import { openRepository, type Repository } from "../../../../backup/mod.ts";
import { fail, Redactor } from "../../../../base/mod.ts";
import type { Value } from "../../../../clout/mod.ts";
import { type Instance, partsOfInstanceId, scheduleOf } from "../../../../plan/mod.ts";
import type { SecretRef } from "../../../../store/mod.ts";
import type { AttachCommand } from "../../../runtime/members/attach.ts";
import { currentSnapshot } from "../../../services/items/current_snapshot.ts";
import type { ServiceState } from "../../../services/state/service_state.ts";
import type { DataContext } from "../directories/data_context.ts";
import type { DataExports } from "../moves/data_exports.ts";
import { usersOfData } from "../restore/restore_data.ts";
import type { BackupQueue } from "./backup_queue.ts";
import type { Series } from "./series.ts";

export interface BackupContext extends DataContext {
  readonly exports: Pick<DataExports, "whileStopped">;
  readonly queue: BackupQueue;
  readonly openSecret: (ref: SecretRef) => Promise<Uint8Array>;
  /** Wraps a command, so that the command runs inside an instance on this host. */
  readonly inside: (
    state: ServiceState,
    instance: string,
    argv: readonly string[],
  ) => Promise<AttachCommand>;
}

export function repositoryOf(
  { processes, options, openSecret, redactors }: BackupContext,
  { ref, rule }: Series,
  signal: AbortSignal,
): Promise<Repository> {
  const opened: Uint8Array[] = [];
  return openRepository(rule, {
    hostName: options.hostName,
    processes: {
      which: (name) => processes.which(name),
      // Standard output is left unchanged, because the drivers parse it.
      async run(command, stop) {
        const result = await processes.run(command, stop);
        const stderr = redactors.of(ref).text(new Redactor(opened).text(result.stderr));
        return { ...result, stderr };
      },
    },
    caches: `${options.own}/backup-caches`,
    async openSecret(name) {
      const value = await openSecret({ namespace: ref.namespace, name });
      opened.push(value);
      return value;
    },
    signal,
  });
}

/** Returns the instance in which a policy's commands run, or `undefined` if no instance uses the directories. */
export function commandInstanceOf(
  { graph, instances }: ServiceState,
  group: readonly Series[],
): Instance | undefined {
  const { clout } = graph!.spec;
  const { programs } = group[0].rule;
  const users = group.flatMap(({ directory }) => usersOfData(clout, instances, directory))
    .filter(({ host }) => host === group[0].directory.host)
    .filter(({ id }) => programs?.includes(partsOfInstanceId(id).node) ?? true);
  return users.find(({ vertex }) => scheduleOf(clout.vertexes.get(vertex)) === undefined) ??
    users[0];
}

/** Evaluates the arguments of a policy's command for an instance. */
export async function evaluateCommand(
  context: BackupContext,
  state: ServiceState,
  command: Value,
  user: Instance | undefined,
): Promise<readonly string[]> {
  const isTexts = (value: unknown): value is string[] =>
    Array.isArray(value) && value.length > 0 && value.every((each) => typeof each === "string");
  if (isTexts(command)) return command;
  const items = context.planner.items(await currentSnapshot(context, state));
  const evaluated = items.find(({ item }) => item.id === user?.id)
    ?.evaluate?.(new Map([["command", command]]));
  if (isTexts(evaluated?.json.command)) return evaluated.json.command;
  fail("AGENT_BACKUP_FAILED", {
    what: "Cannot run a command of the policy",
    why: evaluated?.problems.get("command") ?? evaluated?.waits.get("command") ??
      "The command is empty, or has arguments that only its instance's host can evaluate",
    fix: "Correct the policy, or run it on that host",
  });
}
