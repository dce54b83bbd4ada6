import { type Client, type DeployAnswer, ProblemsError, toProblems } from "../../../api/mod.ts";
import {
  formatServiceRef,
  hasErrors,
  needsConfirmation,
  type Problem,
  type ServiceRef,
} from "../../../base/mod.ts";
import { deployWithNote } from "../../client/release_note.ts";
import type { RemovalMode } from "./format_folder.ts";
import { type FolderPlan, type PlannedService, serviceKey } from "./plan_folder.ts";
import { followChange, plannedRows, statusAfter } from "../../client/follow_change.ts";
import type { CliEnvironment } from "../../environment.ts";
import type { AgentFlags } from "../../client/with_agent.ts";

export interface ApplyOptions extends AgentFlags {
  readonly leaving: RemovalMode;
  readonly confirm?: boolean;
  /** Timeout for each service, in milliseconds. */
  readonly timeout: number;
  readonly verbose?: boolean;
  /** Stops the apply after the current request. */
  readonly signal: AbortSignal;
}

/** The services that were applied, and those that failed. */
export interface ApplyResult {
  readonly done: readonly ServiceRef[];
  readonly failed: readonly { readonly ref: ServiceRef; readonly problems: readonly Problem[] }[];
}

/**
 * Applies a folder's plan. All deploy requests are sent before any is awaited, because a service may depend on a later
 * one. A failure does not stop other deploys, but prevents pruning.
 */
export async function applyPlan(
  env: CliEnvironment,
  client: Client,
  plan: FolderPlan,
  options: ApplyOptions,
): Promise<ApplyResult> {
  const applier = new Applier(env, client, options);
  const wanted = plan.services.filter(({ change }) => change !== "remove");
  // Record new services first, so that an interrupted apply leaves no service untracked.
  const untracked = wanted.filter(({ ref }) => !(serviceKey(ref) in plan.recorded));
  await record(client, plan, Object.fromEntries(untracked.map(({ ref }) => [serviceKey(ref), ""])));
  await applier.change(wanted.filter(({ request }) => request !== undefined));
  const left = plan.services.filter(({ change }) => change === "remove");
  if (options.leaving === "prune" && applier.failed.length === 0) await applier.change(left);

  const views = await client.call("services", { query: {} });
  const changedAt = new Map(views.map(({ ref, changed }) => [serviceKey(ref), changed]));
  const upToDate = wanted.filter(({ ref, change }) =>
    change === "unchanged" || applier.done.includes(ref)
  );
  const known = new Set(wanted.map(({ ref }) => serviceKey(ref)));
  const gone = Object.keys(plan.recorded).filter((key) =>
    !known.has(key) && (options.leaving === "release" || !changedAt.has(key))
  );
  await record(client, plan, {
    ...Object.fromEntries(
      upToDate.map(({ ref }) => [serviceKey(ref), changedAt.get(serviceKey(ref)) ?? ""]),
    ),
    ...Object.fromEntries(gone.map((key) => [key, null])),
  });
  return applier;
}

async function record(
  client: Client,
  { name, recorded, files, recordedFiles }: FolderPlan,
  services: Readonly<Record<string, string | null>>,
): Promise<void> {
  const changes = Object.entries(services).filter(([key, value]) =>
    recorded[key] !== value || recordedFiles[key] !== files[key]
  );
  if (changes.length === 0) return;
  const path = { name };
  const body = Object.fromEntries(
    changes.map(([key, changed]) => [key, changed === null ? null : { changed, file: files[key] }]),
  );
  await client.call("changeFolder", { path, body }).catch((error) => {
    if (toProblems(error, "record the folder")[0].code !== "API_BAD_REQUEST") throw error;
    // Older agents do not record which file describes a service.
    return client.call("changeFolder", { path, body: Object.fromEntries(changes) });
  });
}

class Applier implements ApplyResult {
  readonly done: ServiceRef[] = [];
  readonly failed: ApplyResult["failed"][number][] = [];
  readonly #env: CliEnvironment;
  readonly #client: Client;
  readonly #options: ApplyOptions;

  constructor(env: CliEnvironment, client: Client, options: ApplyOptions) {
    this.#env = env;
    this.#client = client;
    this.#options = options;
  }

  async change(services: readonly PlannedService[]): Promise<void> {
    const responses = new Map<PlannedService, DeployAnswer>();
    for (const each of services) {
      await this.#attempt(each, async () => void responses.set(each, await this.#send(each)));
    }
    for (const [each, answer] of responses) {
      await this.#attempt(each, () => this.#await(each, answer));
    }
  }

  async #send({ ref, request, plan }: PlannedService): Promise<DeployAnswer> {
    const path = { namespace: ref.namespace, name: ref.service };
    // `--confirm` applies only to losses that the plan has shown.
    const isConfirmed = this.#options.confirm &&
      plan?.problems.some(needsConfirmation);
    const answer = request
      ? await deployWithNote(this.#client, request, {
        ...request.body,
        ...(isConfirmed && { confirm: true }),
      })
      : await this.#client.call("delete", { path, query: {} });
    if (hasErrors(answer.problems)) throw new ProblemsError(answer.problems);
    return answer;
  }

  async #await({ ref, request }: PlannedService, answer: DeployAnswer): Promise<void> {
    const { generation } = answer;
    const flags = { ...this.#options, wait: true };
    const ended = await followChange(
      this.#env,
      flags,
      ref,
      { generation, problems: [], planned: request && plannedRows(answer, flags) },
      request?.source?.toLocalPaths,
    );
    if (ended === "interrupted") return;
    this.done.push(ref);
    const name = `"${formatServiceRef(ref)}"`;
    this.#env.stderr.write(request ? `${name} is ${statusAfter[ended]}\n` : `Deleted ${name}\n`);
  }

  async #attempt({ ref, request }: PlannedService, work: () => Promise<void>): Promise<void> {
    if (this.#options.signal.aborted) return;
    try {
      await work();
    } catch (error) {
      const found = toProblems(error, `change service "${formatServiceRef(ref)}"`);
      this.failed.push({
        ref,
        problems: found.map((one) => request?.source?.toLocalPaths(one) ?? one),
      });
    }
  }
}
