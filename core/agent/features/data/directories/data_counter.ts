/**
 * Rollback detection for the host's disk, as after a reinstallation or a return to a snapshot.
 *
 * The host increases a counter on its own disk, syncs it, and only then publishes it in shared storage. Neither a crash nor a restore
 * of the state can make the published counter the higher one. If it is higher, the disk has returned to an older state.
 */
import { isDamaged, skipDamaged } from "../../../../store/mod.ts";
import { type Controller, onStart } from "../../../runtime/controllers/controller.ts";
import { WorkQueue } from "../../../runtime/controllers/work_queue.ts";
import type { DataContext } from "./data_context.ts";
import { clearReplacedData, reportOldData } from "./old_data.ts";
import { isDiskFull } from "./set_aside_records.ts";

/** The interval while the host has data. A return to a more recent snapshot can go undetected. */
const interval = { beats: 15 };

export class DataCounter {
  readonly #queue: WorkQueue;

  constructor(private readonly context: DataContext) {
    this.#queue = new WorkQueue(context.clock);
  }

  /** Handles a rollback of the disk. Call this before the host changes its records or its reports. */
  async start(): Promise<void> {
    await this.#compare().catch((error) => {
      // The agent is needed to free space or to repair a document. The controller repeats the comparison, and logs the error.
      if (!isDiskFull(error) && !isDamaged(error)) throw error;
    });
  }

  /** Returns the current counter. */
  async #compare(): Promise<number> {
    const { disks, host, keptStore, own, setAsideStore, store } = this.context;
    const published = (await store.dataCounter(host).read().catch(skipDamaged))?.counter ?? 0;
    const local = await own.dataCounter.read().then((spec) => spec?.counter ?? 0, (error) => {
      if (!isDamaged(error)) throw error;
      return published;
    });
    // Older agents have no counter, so the first start of this agent may follow a reinstallation too.
    if (local > 0 && local >= published) return local;
    await keptStore.adoptPublished();
    await setAsideStore.adoptPublished(async (path) => (await disks.missing(path))?.at);
    if (local < published) {
      await reportOldData(this.context);
      // This write comes last, so that the next agent repeats an interrupted comparison.
      await own.dataCounter.write({ counter: published });
    }
    return published;
  }

  /** Requests an increase, after the host's directories have changed. */
  increase(): void {
    this.#queue.add();
  }

  controller(): Controller {
    const { host, own, store } = this.context;
    return {
      name: "data-counter",
      action: "check the age of this host's data",
      queue: this.#queue,
      triggers: [onStart],
      retryDelay: interval,
      reconcile: async () => {
        const counter = await this.#compare() + 1;
        await clearReplacedData(this.context);
        await own.dataCounter.write({ counter });
        await store.dataCounter(host).write({ counter });
        return (await own.marked()).length > 0 ? interval : undefined;
      },
    };
  }
}
