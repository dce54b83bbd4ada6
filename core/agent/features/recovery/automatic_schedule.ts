/** The built-in schedule for backups of the state: to the disks of up to three hosts, soon after a change, and every hour. */
import { hasCapability } from "../../../base/mod.ts";
import { removeTree, skipDamaged } from "../../../store/mod.ts";
import type { AgentContext } from "../../runtime/context/agent_context.ts";
import type { Controller } from "../../runtime/controllers/controller.ts";
import { WorkQueue } from "../../runtime/controllers/work_queue.ts";
import { isAway } from "../../runtime/members/liveness.ts";
import { BackupRunner } from "./backup_runner.ts";
import { StateArchives } from "./state_archive.ts";

const holdersMax = 3;
const backupsMax = 12;
const intervalMs = 3_600_000;
/** Changes are collected for this long. */
const batchMs = 10_000;
/** After a backup, changes wait this many times the backup's duration, which bounds the load on the file server. */
const pauseFactor = 20;
const retryMs = 60_000;
/** A short outage of the state raises no second alert. */
const failuresMin = 3;

export class AutomaticSchedule {
  readonly #directory: string;
  readonly #runner: BackupRunner;
  #notBeforeMs = -Infinity;
  #failures = 0;
  #isHolder = true;

  constructor(private readonly context: AgentContext, directory: string) {
    const to = this.#directory = `${directory}/${context.cluster.id}`;
    this.#runner = new BackupRunner(context, { to, schedule: "hourly", keep: backupsMax });
  }

  controller(): Controller {
    const { bus, clock, isolation, membership } = this.context;
    const queue = new WorkQueue(clock);
    const schedule = (): void => queue.addAfter(undefined, { ms: batchMs });
    const onGraph = (): void => this.#isHolder ? schedule() : undefined;
    return {
      name: "automatic-state-backups",
      action: "back up the state",
      queue,
      initialDelay: { ms: batchMs },
      interval: { ms: intervalMs },
      retryDelay: { ms: retryMs },
      isDetached: true,
      triggers: [
        () =>
          bus.listen((signal) =>
            (signal.kind === "graph" ||
              signal.kind === "reconcile" && signal.reason === "secret") && onGraph()
          ),
        () => membership.onHint(({ observer }) => !observer && onGraph()),
        () => membership.onChange(schedule),
        () => isolation.onLifted(schedule),
      ],
      reconcile: async () => {
        const leftMs = this.#notBeforeMs - clock.monotonicMs();
        if (leftMs > 0) return { ms: leftMs };
        const holders = await this.#holders();
        this.#isHolder = holders.includes(this.context.host);
        if (this.#isHolder) await this.#backUp();
        else if (!await this.#retire(holders)) return { ms: retryMs };
      },
    };
  }

  /** Returns the first live hosts by name. The state's own servers come last. */
  async #holders(): Promise<string[]> {
    const { host, membership, stateLocation, store } = this.context;
    const all = await store.hosts();
    // The backup of a single host would be lost together with the state.
    if (all.length === 1 && membership.stateFacts.get(host)?.isLocal) return [];
    const servers = stateLocation.hosts;
    const holders: string[] = [];
    for (
      const id of all.toSorted((a, b) => Number(servers.includes(a)) - Number(servers.includes(b)))
    ) {
      if (holders.length === holdersMax) break;
      if (isAway(membership.liveness(id))) continue;
      const spec = await store.host(id).read().catch(skipDamaged);
      if (spec && hasCapability(spec, "state-backups")) holders.push(id);
    }
    return holders;
  }

  async #backUp(): Promise<void> {
    const { clock, shutdown, stateBackupLock } = this.context;
    const beganMs = clock.monotonicMs();
    try {
      await stateBackupLock.run(async () => {
        shutdown.signal.throwIfAborted();
        await this.#runner.run(await StateArchives.openAutomatic(this.context, this.#directory));
      });
      this.#failures = 0;
    } catch (error) {
      if (!shutdown.signal.aborted && ++this.#failures >= failuresMin) {
        await this.#runner.recordFailure(error);
      }
      throw error;
    } finally {
      const pauseMs = (clock.monotonicMs() - beganMs) * pauseFactor;
      this.#notBeforeMs = beganMs + Math.min(intervalMs, pauseMs);
    }
  }

  /** Deletes this host's backups once each holder has a newer one. Returns false until then. */
  async #retire(holders: readonly string[]): Promise<boolean> {
    const { files, host, stateBackupLock } = this.context;
    if (!await files.stat(this.#directory)) return true;
    await this.#runner.clearAlert(host);
    const schedules = await this.#runner.schedules();
    const lastOf = (id: string): string => schedules[id]?.last?.at ?? "";
    if (holders.some((id) => lastOf(id) <= lastOf(host))) return false;
    await this.#runner.update(host, () => undefined);
    if (holders.length > 0) await stateBackupLock.run(() => removeTree({ files }, this.#directory));
    return true;
  }
}
