import {
  fail,
  formatServiceRef,
  hasErrors,
  message,
  type Problem,
  ProblemError,
  refuseOlderAgent,
  type ServiceRef,
  suggest,
} from "../../../../base/mod.ts";
import type { DeployAnswer } from "../../../engine/deploy/requests.ts";
import { formatRfc3339 } from "../../../runtime/context/agent_context.ts";
import type { RequestedBy } from "../../../runtime/context/progress.ts";
import { findHost } from "../../../runtime/members/find_host.ts";
import type { PeerHandlers } from "../../../runtime/members/peers.ts";
import { listSetAside, type SetAsideDirectory } from "../../../services/data/set_aside.ts";
import { emptyKey, restoreKey } from "../../../services/data/restore_keys.ts";
import {
  isDirectory,
  readServiceState,
  requireService,
  type ServiceState,
} from "../../../services/state/service_state.ts";
import { type DataContext, isHostDown, livePeer } from "../directories/data_context.ts";
import { acceptOldData } from "../directories/old_data.ts";
import { RestoreCancellations } from "../directories/restore_cancellations.ts";
import { hourMs } from "../directories/set_aside_records.ts";
import { viewCopy, viewData, viewKept } from "./data_views.ts";
import type { DataView, PurgeDataAnswer, PurgeDataFilter, RestoreDataOptions } from "./requests.ts";
import {
  chooseCopies,
  hostsReportingMissing,
  refuseDown,
  refuseNoDirectory,
  refuseSubstitutedDirectory,
  refuseUnused,
  warnOfOtherCopies,
} from "./restored_data.ts";
import { listKept } from "../../../services/data/kept_data.ts";
import { keptToPurge, notPurged, removeUnneededSecrets } from "./kept_purge.ts";
import { findDirectory, findVolume } from "../directories/volume_hosts.ts";
import { restoreChange } from "../restore/restore_change.ts";

type DataPeer = Pick<PeerHandlers, "purgeData" | "takeBackup">;

/** Handles API requests to list, restore and purge the data of services. */
export class DataHandler {
  readonly #context: DataContext;
  readonly #cancellations = new RestoreCancellations();
  readonly #localPeer: DataPeer;

  /** `here` handles the peer requests that are addressed to this host. */
  constructor(context: DataContext, localPeer: DataPeer) {
    this.#localPeer = localPeer;
    this.#context = context;
  }

  /** Returns the directories of the given services, and all kept and set-aside data that matches the filter. */
  async list(
    states: readonly ServiceState[],
    filter: { readonly namespace?: string; readonly service?: string },
  ): Promise<DataView[]> {
    const { store } = this.#context;
    return viewData(states, await listSetAside(store, filter), await listKept(store, filter));
  }

  async restore(ref: ServiceRef, options: RestoreDataOptions & RequestedBy): Promise<DeployAnswer> {
    const { directory, copy, empty, to, by } = options;
    if (options.accept) return await this.#accept(ref, options);
    if (options.from?.cancel) {
      this.#cancellations.cancel(ref, options.from.id);
      return { generation: 0, changed: false, problems: [] };
    }
    if (options.from) return await this.#restoreFromBackup(ref, options);
    if (empty) return await this.#restoreEmpty(ref, options);
    if (to !== undefined) {
      fail("AGENT_DATA_RESTORE", {
        what: `Cannot restore data on host "${to}"`,
        why: "Data that was set aside is restored on the host that has it",
        fix: "Leave out --to; or start with an empty directory there: --empty --to HOST",
      });
    }
    const { membership, store } = this.#context;
    const state = await readServiceState(store, ref, membership);
    refuseSubstitutedDirectory(state, directory);
    const hasInstance = ({ item }: SetAsideDirectory) => findDirectory(state, item) !== undefined;
    const all = (await listSetAside(store, ref)).filter(({ purging }) => !purging);
    // For a whole service, only data whose directory still exists is restored.
    const usable = directory === undefined && copy === undefined && all.some(hasInstance)
      ? all.filter(hasInstance)
      : all;
    const chosen = chooseCopies(ref, usable, {
      directory: directory && (findDirectory(state, directory)?.id ?? directory),
      copy,
    });
    refuseUnused(ref, chosen.filter((each) => !hasInstance(each)));
    for (const each of chosen) if (!findVolume(state, each.item)) this.#checkReachable(each);
    const wanted = chosen.map((each) => ({ ...each, key: restoreKey(each) }));
    const answer = await this.#context.deployer.change(
      ref,
      { action: "restore-data" },
      (state) => restoreChange(this.#context, state, wanted),
      { by },
    );
    if (copy !== undefined || !answer.changed) return answer;
    return { ...answer, problems: [...answer.problems, ...warnOfOtherCopies(ref, chosen, usable)] };
  }

  /** Ends the notices that the data of a service may be old. */
  async #accept(
    ref: ServiceRef,
    { directory, copy, empty, from, to }: RestoreDataOptions,
  ): Promise<DeployAnswer> {
    if ((copy ?? empty ?? from ?? to) !== undefined) {
      fail("AGENT_DATA_RESTORE", {
        what: "Cannot both accept and replace the data",
        fix: "Leave out --accept, or the other options",
      });
    }
    const { membership, store } = this.#context;
    const state = await requireService(store, ref, membership);
    if (
      directory !== undefined &&
      !state.instances.some((each) => each.id === directory && isDirectory(state, each))
    ) {
      refuseNoDirectory(state, directory);
    }
    const changed = await acceptOldData(store, ref, directory);
    return { generation: state.graph?.generation ?? 0, changed, problems: [] };
  }

  /** Restarts a directory without data, on its current host or on the host `to`. */
  async #restoreEmpty(
    ref: ServiceRef,
    { directory, to, copy, by }: RestoreDataOptions & RequestedBy,
  ): Promise<DeployAnswer> {
    if (directory === undefined || copy !== undefined) {
      fail("AGENT_DATA_RESTORE", {
        what: "Cannot start with an empty directory: no directory is named, or --copy is given",
        fix: message(
          "Name it: ",
          suggest(`data restore ${formatServiceRef(ref)} DIRECTORY --empty`),
        ),
      });
    }
    const { clock, store } = this.#context;
    // The user can only give up a disk that was already reported as missing. So read the reports first, and only once: the change
    // may be slow or be retried, and a disk can go missing meanwhile.
    const reporting = await hostsReportingMissing(store, ref, directory);
    const chosen = to === undefined ? undefined : await findHost(store, to);
    const at = formatRfc3339(clock.nowMs());
    return await this.#context.deployer.change(ref, { action: "restore-data" }, (state) => {
      refuseSubstitutedDirectory(state, directory);
      const instance = findDirectory(state, directory);
      if (instance === undefined) refuseUnused(ref, [{ item: directory }]);
      const host = chosen ?? instance!.host;
      if (isHostDown(this.#context, host)) refuseDown(host, directory);
      const key = emptyKey(at, { needsDisk: !reporting.includes(host) });
      return restoreChange(this.#context, state, [{ item: directory, host, key }]);
    }, { by });
  }

  /** Restores from a folder or tar file. The backup is unpacked next to the directory first, in case it is broken. */
  async #restoreFromBackup(
    ref: ServiceRef,
    { directory, from, to, copy, empty, by }: RestoreDataOptions & RequestedBy,
  ): Promise<DeployAnswer> {
    this.#cancellations.begin(ref, from!.id);
    const service = formatServiceRef(ref);
    if (directory === undefined || copy !== undefined || empty) {
      fail("AGENT_DATA_RESTORE", {
        what: "Cannot restore from a backup: no directory is named, or options conflict",
        fix: message(
          "Name it, without --copy and --empty: ",
          suggest(`data restore ${service} DIRECTORY --from BACKUP`),
        ),
      });
    }
    const { membership, store } = this.#context;
    const state = await requireService(store, ref, membership);
    const instance = findDirectory(state, directory);
    if (instance === undefined || !isDirectory(state, instance)) {
      refuseNoDirectory(state, directory);
    }
    const host = to === undefined ? instance!.host : await findHost(store, to);
    const peer = await this.#peerOf(host) ?? refuseDown(host, directory);
    const restore = (key: string, dryRun: boolean) =>
      this.#context.deployer.change(
        ref,
        { action: "restore-data", from: from!.path },
        (state) => restoreChange(this.#context, state, [{ item: directory, host, key }]),
        { dryRun, by },
      );
    // A dry run checks the placement before the backup is unpacked.
    const dryRunResult = await restore(emptyKey("trial"), true);
    if (hasErrors(dryRunResult.problems)) return dryRunResult;
    const request = { id: from!.id, ref, directory: instance!.id, from: from!.path };
    const imported = await peer.takeBackup(request).catch((error) => {
      if (!(error instanceof ProblemError && error.problem.code === "API_NOT_FOUND")) throw error;
      refuseOlderAgent({ name: host }, "backup-restore", {
        what: `Cannot restore ${directory} from a backup on that host`,
      });
    });
    if (imported.copy === undefined || imported.at === undefined) {
      return { generation: dryRunResult.generation, changed: false, underway: true, problems: [] };
    }
    const drop = () => peer.purgeData([imported.copy!]);
    await this.#cancellations.commit(ref, from!.id, drop);
    try {
      const answer = await restore(restoreKey({ copy: imported.copy, at: imported.at }), false);
      if (hasErrors(answer.problems)) await drop();
      return answer;
    } catch (error) {
      await drop().catch(() => {});
      throw error;
    }
  }

  async purge(filter: PurgeDataFilter): Promise<PurgeDataAnswer> {
    const { directory, copy, olderThanMs = 0 } = filter;
    const chosen = (await listSetAside(this.#context.store, filter)).filter((each) =>
      !each.purging && (directory === undefined || each.item === directory) &&
      (copy === undefined || each.copy === copy) &&
      (each.ageHours ?? 0) * hourMs >= olderThanMs
    );
    const { store } = this.#context;
    const ref = filter.volumes && { namespace: filter.namespace!, service: filter.service! };
    const kept = ref ? await keptToPurge(store, ref, filter) : [];
    const views = [...chosen.map(viewCopy), ...kept.map(viewKept)];
    const purged: DataView[] = [];
    const problems: Problem[] = [];
    for (const [host, copies] of Map.groupBy(views, (each) => each.host)) {
      const names = copies.map((each) => each.copy!);
      try {
        const peer = await this.#peerOf(host) ?? fail("AGENT_PEER_UNREACHABLE", {
          what: `Cannot delete the data that is set aside on host "${host}"`,
          where: { host },
          why: "The host is down",
          fix: `Start host "${host}", then try again`,
        });
        const purgedIds = await peer.purgeData(names);
        purged.push(...copies.filter((each) => purgedIds.includes(each.copy!)));
        problems.push(
          ...kept.filter((each) =>
            each.host === host && !each.isEmpty && !purgedIds.includes(each.copy)
          ).map(
            notPurged,
          ),
        );
      } catch (error) {
        if (!(error instanceof ProblemError)) throw error;
        problems.push(error.problem);
      }
    }
    if (ref) await removeUnneededSecrets(store, ref);
    return { purged, problems };
  }

  /** Fails if the copy's host is down or its disk is not mounted. No other host has the copy. */
  #checkReachable({ host, item, unmounted }: SetAsideDirectory): void {
    if (unmounted !== undefined) {
      fail("AGENT_DATA_RESTORE", {
        what: `Cannot restore the data of ${item}`,
        where: { host, subject: item },
        why: `It is on the disk of "${unmounted}", which is not mounted on host "${host}"`,
        fix: "Mount it, then try again",
      });
    }
    const liveness = this.#context.membership.liveness(host);
    if (host === this.#context.host || liveness === "alive" || liveness === "suspect") return;
    refuseDown(host, item);
  }

  async #peerOf(host: string): Promise<DataPeer | undefined> {
    return host === this.#context.host ? this.#localPeer : await livePeer(this.#context, host);
  }
}
