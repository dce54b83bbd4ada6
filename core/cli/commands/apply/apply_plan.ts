import { type Client, type DeployAnswer, ProblemsError, toProblems } from "../../../api/mod.ts";
import {
  formatServiceRef,
  hasErrors,
  needsConfirmation,
  type Problem,
  type ServiceRef,
} from "../../../base/mod.ts";
import { deployWithNote } from "../../client/release_note.ts";
import { dependsOnOtherChanges } from "./confirm_plan.ts";
import type { RemovalMode } from "./format_folder.ts";
import { type FolderPlan, type PlannedService, serviceKey } from "./plan_folder.ts";
import { followChange, plannedRows, statusAfter } from "../../client/follow_change.ts";
import type { CliEnvironment } from "../../environment.ts";
import { type AgentFlags, Interrupted } from "../../client/with_agent.ts";

export const interruptedNotice =
  "Changes that were already submitted continue in the agents. Run apply again for the remaining services";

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
  const applier = new Applier(env, client, plan, options);
  const wanted = plan.services.filter(({ change }) => change !== "remove");
  // Record new services first, so that an interrupted apply leaves no service untracked.
  const untracked = wanted.filter(({ ref }) => !(serviceKey(ref) in plan.recorded));
  await record(client, plan, Object.fromEntries(untracked.map(({ ref }) => [serviceKey(ref), ""])));
  let postponed = await applier.change(wanted.filter(({ request }) => request !== undefined));
  const left = plan.services.filter(({ change }) => change === "remove");
  if (options.leaving === "prune" && applier.failed.length === 0) {
    postponed = await applier.change([...postponed, ...left]);
  }
  applier.giveUp(postponed);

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
  readonly #plan: FolderPlan;
  readonly #options: ApplyOptions;
  /** The last refusal of each postponed change. */
  readonly #refusals = new Map<PlannedService, readonly Problem[]>();

  constructor(env: CliEnvironment, client: Client, plan: FolderPlan, options: ApplyOptions) {
    this.#plan = plan;
    this.#env = env;
    this.#client = client;
    this.#options = options;
  }

  /** Retries a change whose harms depend on other changes, while those make progress. Returns the changes that are still refused. */
  async change(services: readonly PlannedService[]): Promise<PlannedService[]> {
    const responses = new Map<PlannedService, DeployAnswer>();
    let pending = [...services];
    for (let count = -1; responses.size > count && pending.length > 0;) {
      count = responses.size;
      for (const each of pending) {
        this.#refusals.delete(each);
        await this.#attempt(each, async () => void responses.set(each, await this.#send(each)));
      }
      pending = pending.filter((each) => this.#refusals.has(each));
    }
    for (const [each, answer] of responses) {
      await this.#attempt(each, () => this.#await(each, answer));
    }
    return pending;
  }

  giveUp(postponed: readonly PlannedService[]): void {
    for (const each of postponed) {
      this.failed.push({ ref: each.ref, problems: this.#refusals.get(each)! });
    }
  }

  async #send({ ref, request, plan }: PlannedService): Promise<DeployAnswer> {
    const path = { namespace: ref.namespace, name: ref.service };
    // `--confirm` applies only to losses that the plan has shown.
    const isConfirmed = this.#options.confirm &&
      plan?.problems.some(needsConfirmation);
    const hasClients = plan?.impact?.some(({ kind }) => kind === "account" || kind === "server");
    const answer = request
      ? await deployWithNote(this.#client, request, {
        ...request.body,
        ...(isConfirmed && { confirm: true }),
      })
      : await this.#client.call("delete", {
        path,
        query: isConfirmed && !hasClients ? { confirm: true } : {},
      });
    if (hasErrors(answer.problems)) throw new ProblemsError(answer.problems);
    return answer;
  }

  async #await({ ref, request }: PlannedService, answer: DeployAnswer): Promise<void> {
    const { generation } = answer;
    const flags = { ...this.#options, wait: true };
    const planned = request && plannedRows(answer, flags);
    const ended = await followChange(
      this.#env,
      flags,
      ref,
      { generation, problems: [], planned, interrupted: interruptedNotice },
      request?.source?.toLocalPaths,
    );
    this.done.push(ref);
    const name = `"${formatServiceRef(ref)}"`;
    this.#env.stderr.write(request ? `${name} is ${statusAfter[ended]}\n` : `Deleted ${name}\n`);
  }

  async #attempt(service: PlannedService, work: () => Promise<void>): Promise<void> {
    const { ref, request } = service;
    if (this.#options.signal.aborted) return;
    try {
      await work();
    } catch (error) {
      // The services that are complete must still be recorded.
      if (error instanceof Interrupted) return;
      const problems = toProblems(error, `change service "${formatServiceRef(ref)}"`)
        .map((one) => request?.source?.toLocalPaths(one) ?? one);
      if (problems.some(needsConfirmation) && dependsOnOtherChanges(service, this.#plan)) {
        this.#refusals.set(service, problems);
      } else this.failed.push({ ref, problems });
    }
  }
}
