/**
 * Restores of shared volumes.
 *
 * 1. A request records the restore in the graph (`Instance.restoring`), and the planner stops the volume's users on all hosts.
 * 2. The first host in the volume's takeover order waits for the stops, sets the volume aside, and renames the copy into place.
 * 3. That host removes the restore from the graph, which starts the users.
 *
 * The copy is on the share and each step can be repeated, so any host with the volume can finish an interrupted restore.
 */
import {
  fail,
  formatServiceRef,
  message,
  type Problem,
  problem,
  ProblemError,
  type ServiceRef,
  suggest,
} from "../../../../base/mod.ts";
import type { Instance } from "../../../../plan/mod.ts";
import { changeDocument } from "../../../../store/mod.ts";
import type { Controller } from "../../../runtime/controllers/controller.ts";
import { WorkQueue } from "../../../runtime/controllers/work_queue.ts";
import { askHost } from "../../../runtime/members/ask_hosts.ts";
import { isEmptyKey, restoreKey } from "../../../services/data/restore_keys.ts";
import { listSetAside } from "../../../services/data/set_aside.ts";
import { readServiceState, type ServiceState } from "../../../services/state/service_state.ts";
import type { DataContext } from "../directories/data_context.ts";
import { requireVolumePath } from "../directories/shared_volumes.ts";
import { activeUsers, takeoverOrder, volumeId } from "../directories/volume_hosts.ts";
import { sourceOf, usersOfData } from "./restore_data.ts";
import {
  clearReplacing,
  copiesOfRestore,
  describeError,
  describeSetAside,
  listSiblings,
} from "./unfinished_restores.ts";

const pollIntervalMs = 500;
const retryDelayMs = 5_000;
/** FUSE clients such as GlusterFS cache a name for one second, and would start a program on the replaced directory. */
const nameCacheMs = 1_500;

export class VolumeRestores {
  readonly #context: DataContext;
  readonly #queue: WorkQueue<ServiceRef>;
  /** By service: the last failure of a pending restore. */
  readonly #failures = new Map<string, { readonly volume: Instance; readonly problem: Problem }>();

  constructor(context: DataContext) {
    this.#context = context;
    this.#queue = new WorkQueue(context.clock, formatServiceRef);
  }

  onServiceChanged(state: ServiceState): void {
    const isNew = !this.#failures.has(formatServiceRef(state.ref));
    if (isNew && this.#localVolumes(state).length > 0) this.#queue.add(state.ref);
  }

  /** Returns the problems of this host's pending restores, by instance id. */
  problems(state: ServiceState): [string, Problem][] {
    const failure = this.#failures.get(formatServiceRef(state.ref));
    return this.#localVolumes(state)
      .filter(({ restoring }) => restoring === failure?.volume.restoring)
      .map(({ id }) => [id, failure!.problem]);
  }

  controller(): Controller<ServiceRef> {
    return {
      name: "volume-restores",
      action: "restore a shared volume",
      queue: this.#queue,
      concurrency: Infinity,
      retryDelay: { ms: retryDelayMs },
      reconcile: async (ref, signal) => {
        const { bus, membership, store } = this.#context;
        const name = formatServiceRef(ref);
        const state = await readServiceState(store, ref, membership, "newest");
        const volumes = this.#localVolumes(state);
        for (const volume of volumes) {
          if (takeoverOrder(state, volume.vertex)[0] !== volume) continue;
          if (activeUsers(state, volume).length > 0) continue;
          try {
            await this.#restore(state, volume, signal);
          } catch (error) {
            signal.throwIfAborted();
            this.#failures.set(name, { volume, problem: this.#problemOf(ref, volume, error) });
            bus.requestReconcile(ref, "move");
            return { ms: retryDelayMs };
          }
        }
        if (this.#failures.delete(name)) bus.requestReconcile(ref, "move");
        return volumes.length > 0 ? { ms: pollIntervalMs } : undefined;
      },
    };
  }

  #localVolumes({ instances }: ServiceState): Instance[] {
    return instances.filter(({ host, restoring }) =>
      host === this.#context.host && restoring !== undefined
    );
  }

  async #restore(state: ServiceState, volume: Instance, signal: AbortSignal): Promise<void> {
    const { clock, deployer, recorder, store } = this.#context;
    const { ref } = state;
    const copy = (await listSetAside(store, ref)).find((each) =>
      restoreKey(each) === volume.restoring
    );
    await this.#replace(state, volume);
    // The copy's host drops its record when it next lists its copies.
    if (copy && copy.host !== this.#context.host) {
      await askHost(this.#context, copy.host, (peer) => peer.purgeData([]));
    }
    if (copy || isEmptyKey(volume.restoring!)) {
      await recorder.record({
        ref,
        item: volumeId(volume),
        type: "restored",
        data: sourceOf(copy),
      });
    }
    await clock.sleep(nameCacheMs, signal);
    this.#failures.delete(formatServiceRef(ref));
    const { problems } = await deployer.change(
      ref,
      { action: "start-after-restore" },
      ({ graph, instances }) => {
        if (instances.some(({ restoring }) => restoring === volume.restoring)) {
          return { volumeRestores: new Map([[volume.vertex, undefined]]) };
        }
        // The restore was cancelled too late, so running programs may have the replaced directory open.
        const running = usersOfData(graph!.spec.clout, instances, volume)
          .filter(({ want }) => want === "running");
        return running.length > 0 ? { restart: new Set(running.map(({ id }) => id)) } : undefined;
      },
    );
    const refusal = problems.find(({ severity }) => severity === "error");
    if (refusal) throw new ProblemError(refusal);
    // A host that is down still lists the copy, and a second restore of that copy must fail.
    await clearReplacing(this.#context, ref, volumeId(volume), volume.restoring!);
  }

  async #replace(state: ServiceState, volume: Instance): Promise<void> {
    const { setAsideStore: copies, store } = this.#context;
    const [id, key] = [volumeId(volume), volume.restoring!];
    const path = await requireVolumePath(this.#context, state, volume);
    const { source: copy, replaced } = copiesOfRestore(path, key);
    const document = store.maintenance.backups(state.ref);
    const siblings = await listSiblings(this.#context, path);
    const begun = (await document.newest())?.spec.replacing?.[id];
    if (copy && !siblings.includes(copy.aside)) {
      if (begun === key) return await copies.publish();
      fail("AGENT_DATA_RESTORE", { what: `"${copy.aside}" is not there` });
    }
    await changeDocument(document, (before) => ({
      series: {},
      ...before,
      replacing: { ...before?.replacing, [id]: key },
    }));
    try {
      if (!siblings.includes(replaced.aside)) {
        await copies.setAside(state.ref, id, { path, recursive: true, aside: replaced.aside }, {
          wasNewest: true,
        });
      }
      if (copy) await copies.restore(copy, path);
    } catch (error) {
      const current = await listSiblings(this.#context, path);
      const isSetAside = current.includes(replaced.aside);
      try {
        if (isSetAside) await copies.restore(replaced, path);
      } catch (undoError) {
        const what = describeError(error, "replace the directory");
        fail("AGENT_DATA_RESTORE", { what: `${what}. ${describeSetAside(replaced, undoError)}` });
      }
      // Otherwise a later deletion of the copy would look like a completed rename.
      if (isSetAside || copy && current.includes(copy.aside)) {
        await clearReplacing(this.#context, state.ref, id, key, begun === key ? undefined : begun);
      }
      throw error;
    } finally {
      await copies.publish();
    }
  }

  #problemOf(ref: ServiceRef, volume: Instance, error: unknown): Problem {
    return problem("AGENT_DATA_RESTORE", {
      what: `Cannot restore the data of ${volumeId(volume)}`,
      where: { host: this.#context.options.hostName, subject: volume.id },
      why: describeError(error, "replace the directory"),
      fix: message(
        "The agent tries again automatically. To cancel the restore and start the programs: ",
        suggest(`service restart ${formatServiceRef(ref)} ${volume.id}`),
      ),
    });
  }
}
