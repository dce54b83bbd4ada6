import {
  fail,
  formatServiceRef,
  hasErrors,
  message,
  ProblemError,
  type ServiceRef,
  suggest,
} from "../../../../base/mod.ts";
import { changeDocument } from "../../../../store/mod.ts";
import { formatRfc3339 } from "../../../runtime/context/agent_context.ts";
import type { RequestedBy } from "../../../runtime/context/progress.ts";
import { askHost } from "../../../runtime/members/ask_hosts.ts";
import { requestMaintenance } from "../../../runtime/members/peer_requests.ts";
import { findHost } from "../../../runtime/members/find_host.ts";
import type { BackupResult, BackupTask } from "../../../runtime/members/maintenance_requests.ts";
import { emptyKey, restoreKey } from "../../../services/data/restore_keys.ts";
import { requireService } from "../../../services/state/service_state.ts";
import type { DataContext } from "../directories/data_context.ts";
import { RestoreCancellations } from "../directories/restore_cancellations.ts";
import { restoreChange } from "../restore/restore_change.ts";
import type { BackupController } from "./backup_controller.ts";
import { describeWait, readClaims } from "./backup_queue.ts";
import { selectSeries } from "./select_series.ts";
import type { Series } from "./series.ts";
import type { BackupOptions, BackupOutcome, RestoreBackupOptions } from "./views.ts";

/** Less than the minute after which a host forgets a task that is not polled. */
const unreachableMsMax = 30_000;
const retryDelayMs = 1_000;

const purposes = { make: "backup", trial: "trial", fetch: "restore" } as const;

/** A series, and the host that runs the task for the series. */
interface PlacedSeries extends Series {
  readonly host: string;
}

/** Handles API requests to make, test and restore backups, by sending tasks to the hosts. */
export class BackupHandler {
  readonly #context: DataContext;
  readonly #cancellations = new RestoreCancellations();
  readonly #controller: Pick<BackupController, "runTask">;

  constructor(context: DataContext, controller: Pick<BackupController, "runTask">) {
    this.#context = context;
    this.#controller = controller;
  }

  async make(ref: ServiceRef, options: BackupOptions & RequestedBy): Promise<BackupOutcome> {
    const all = await this.#selectSeries(ref, { ...options, to: undefined });
    return await this.#runOnHosts("make", all, options);
  }

  async trial(ref: ServiceRef, options: BackupOptions): Promise<BackupOutcome> {
    return await this.#runOnHosts(
      "trial",
      firstPerDirectory(await this.#selectSeries(ref, options)),
      options,
    );
  }

  async restore(
    ref: ServiceRef,
    options: RestoreBackupOptions & RequestedBy,
  ): Promise<BackupOutcome> {
    if (options.cancel) {
      this.#cancellations.cancel(ref, options.id);
      return { results: [] };
    }
    this.#cancellations.begin(ref, options.id);
    const all = firstPerDirectory(await this.#selectSeries(ref, options));
    const { deployer } = this.#context;
    const change = (keyOf: (directory: string) => string, dryRun: boolean) =>
      deployer.change(
        ref,
        { action: "restore-data", from: all[0].rule.policy },
        (state) =>
          restoreChange(
            this.#context,
            state,
            all.map(({ directory: { id }, host }) => ({ item: id, host, key: keyOf(id) })),
          ),
        { dryRun, by: options.by },
      );
    // A dry run checks the placement before any backup is read.
    const planned = await change(() => emptyKey("trial"), true);
    if (hasErrors(planned.problems)) return { results: [], change: planned };
    const fetched = await this.#runOnHosts("fetch", all, options);
    if (fetched.underway) return fetched;
    const { results } = fetched;
    const copyOf = (id: string) => results.find(({ directory }) => directory === id)!.copy!;
    await this.#cancellations.commit(
      ref,
      options.id,
      () =>
        Promise.all(all.map(({ directory, host }) => {
          const copies = [copyOf(directory.id).copy];
          return host === this.#context.host
            ? this.#context.setAsideStore.purge(copies)
            : askHost(this.#context, host, (peer) => peer.purgeData(copies));
        })),
    );
    const { plan: _, ...changed } = await change((id) => restoreKey(copyOf(id)), false);
    if (changed.changed) await this.#recordRestored(ref, results);
    return { results, change: changed };
  }

  async #recordRestored(ref: ServiceRef, results: readonly BackupResult[]): Promise<void> {
    const { clock, store } = this.#context;
    const at = formatRfc3339(clock.nowMs());
    const entries = results.map((
      { directory, backup, copy },
    ) => [directory, { backup, at, key: restoreKey(copy!) }]);
    await changeDocument(store.maintenance.backups(ref), (before) => ({
      series: {},
      ...before,
      restored: { ...before?.restored, ...Object.fromEntries(entries) },
    }));
  }

  /** The outcome is `underway` until all hosts have finished. */
  async #runOnHosts(
    verb: BackupTask["do"],
    all: readonly PlacedSeries[],
    { id, backup, by, newRepository }: BackupOptions & RequestedBy,
  ): Promise<BackupOutcome> {
    const request = { id, do: verb, backup, by, newRepository };
    const groups = [...Map.groupBy(all, ({ host, rule }) => `${host} ${rule.policy}`).values()];
    const answers = await Promise.all(groups.map(async (group) => {
      const [{ host, ref, rule: { policy } }] = group;
      const directories = group.map(({ directory }) => directory.id);
      const task = { ...request, id: `${id} ${policy}`, ref, policy, directories };
      if (host === this.#context.host) return await this.#controller.runTask(task);
      return await this.#pollHost(host, task);
    }));
    if (answers.every((each) => each !== undefined)) return { results: answers.flat() };
    const claims = await readClaims(this.#context.store);
    const waits = groups.filter((_, index) => answers[index] === undefined)
      .flatMap(([{ host, ref, rule: { policy } }]) => {
        const waitsFor = describeWait(claims, { host, ref, policy, purpose: purposes[verb] }, true);
        return waitsFor === undefined ? [] : [{ host, waitsFor }];
      });
    return { underway: true, results: [], ...(waits.length > 0 && { waits }) };
  }

  /** Polls a task on another host. A busy host may accept no connection for a while, although the task continues. */
  async #pollHost(host: string, task: BackupTask): Promise<readonly BackupResult[] | undefined> {
    const { clock } = this.#context;
    const action = task.do === "make" ? "make a backup" : "read a backup";
    const deadlineMs = clock.monotonicMs() + unreachableMsMax;
    for (;;) {
      try {
        const request = { ask: "backup", task } as const;
        return (await requestMaintenance(this.#context, host, request, action)).backups;
      } catch (error) {
        if (!(error instanceof ProblemError) || error.problem.code !== "API_UNREACHABLE") {
          throw error;
        }
        if (clock.monotonicMs() >= deadlineMs) {
          if (task.do !== "make") throw error;
          fail("API_UNREACHABLE", {
            what: `The result of the backup on host "${host}" is unknown`,
            where: { host },
            why: [error.problem.what, error.problem.why ?? []].flat().join(": "),
            fix: message(
              "A backup that has started continues. See: ",
              suggest(`data backups ${formatServiceRef(task.ref)}`),
            ),
          });
        }
      }
      await clock.sleep(retryDelayMs);
    }
  }

  async #selectSeries(
    ref: ServiceRef,
    { directory, policy, to }: BackupOptions,
  ): Promise<PlacedSeries[]> {
    const { membership, store } = this.#context;
    const state = await requireService(store, ref, membership, "newest");
    const chosen = selectSeries(state, { directory, policy });
    const host = to === undefined ? undefined : await findHost(store, to);
    return chosen.map((each) => ({ ...each, host: host ?? each.directory.host }));
  }
}

/** If several policies back up a directory, restores read from the first policy's repository. */
function firstPerDirectory(all: readonly PlacedSeries[]): PlacedSeries[] {
  return all.filter((each) => all.find((one) => one.directory.id === each.directory.id) === each);
}
