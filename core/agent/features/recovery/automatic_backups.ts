/** Backs up the state to the disks of up to three hosts, without any configuration: soon after a change, and every hour. */
import { hasCapability, toProblem } from "../../../base/mod.ts";
import { changeDocument, skipDamaged, type StateBackupSpec } from "../../../store/mod.ts";
import { type AgentContext, formatRfc3339 } from "../../runtime/context/agent_context.ts";
import type { Controller } from "../../runtime/controllers/controller.ts";
import { WorkQueue } from "../../runtime/controllers/work_queue.ts";
import { isAway } from "../../runtime/members/liveness.ts";
import { recordMaintenanceFailure } from "../../services/overview/failures.ts";
import { LocalBackups, localBackupsMax } from "./local_backups.ts";

const holdersMax = 3;
const intervalMs = 3_600_000;
/** Changes are collected for this long. */
const batchMs = 10_000;
/** After a backup, changes wait this many times the backup's duration, which bounds the load on the file server. */
const pauseFactor = 20;
const retryMs = 60_000;
/** A short outage of the state raises no second alert. */
const failuresMin = 3;

export class AutomaticBackups {
  readonly #local: LocalBackups;
  #notBeforeMs = -Infinity;
  #failures = 0;
  #isHolder = true;

  constructor(private readonly context: AgentContext, directory: string) {
    this.#local = new LocalBackups(context, `${directory}/${context.cluster.id}`);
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
    const { clock, host, shutdown, stateBackupLock, store } = this.context;
    const [beganMs, at] = [clock.monotonicMs(), formatRfc3339(clock.nowMs())];
    try {
      const { path, isComplete } = await stateBackupLock.run(() => {
        shutdown.signal.throwIfAborted();
        return this.#local.create();
      });
      this.#failures = 0;
      const why = isComplete
        ? undefined
        : "The uploaded folders exceed the size limit, and are left out";
      await this.#record({ since: at, last: { path, at }, why });
      await recordMaintenanceFailure(this.context, failureKey(host), undefined);
    } catch (error) {
      if (shutdown.signal.aborted || ++this.#failures < failuresMin) throw error;
      const { what, why = what, fix } = toProblem(error, "back up the state");
      await this.#record({ since: at, why });
      const schedules = (await store.maintenance.stateBackups().newest())?.spec.hosts ?? {};
      const title = `The automatic backup of the cluster's state has failed on ${host}`;
      const failure = { kind: "backup", host, title, why, fix } as const;
      await recordMaintenanceFailure(
        this.context,
        failureKey(host),
        Object.keys(schedules).length > 0 ? undefined : failure,
      );
      throw error;
    } finally {
      const pauseMs = (clock.monotonicMs() - beganMs) * pauseFactor;
      this.#notBeforeMs = beganMs + Math.min(intervalMs, pauseMs);
    }
  }

  /** Deletes this host's backups once each holder has a newer one. Returns false until then. */
  async #retire(holders: readonly string[]): Promise<boolean> {
    const { files, host, store } = this.context;
    if (!await files.stat(this.#local.directory)) return true;
    await recordMaintenanceFailure(this.context, failureKey(host), undefined);
    const hosts = (await store.maintenance.automaticBackups().newest())?.spec.hosts ?? {};
    const lastOf = (id: string): string => hosts[id]?.last?.at ?? "";
    if (holders.some((id) => lastOf(id) <= lastOf(host))) return false;
    await this.#record(undefined);
    if (holders.length > 0) await this.context.stateBackupLock.run(() => this.#local.removeAll());
    return true;
  }

  async #record(
    change: Pick<StateBackupSpec, "last" | "since" | "why"> | undefined,
  ): Promise<void> {
    const { host, store } = this.context;
    const members = await store.hosts();
    const fixed = { to: this.#local.directory, schedule: "hourly", keep: localBackupsMax };
    await changeDocument(store.maintenance.automaticBackups(), (before) => {
      const { [host]: own, ...others } = before?.hosts ?? {};
      if (!own && !change) return undefined;
      const kept = Object.entries(others).filter(([id]) => members.includes(id));
      return {
        hosts: {
          ...Object.fromEntries(kept),
          ...(change && { [host]: { ...own, ...fixed, ...change } }),
        },
      };
    });
  }
}

function failureKey(host: string): string {
  return `automatic state backup ${host}`;
}
