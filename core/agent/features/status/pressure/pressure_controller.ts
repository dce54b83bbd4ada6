/** Resource pressure: publishes this host's nearly full disks, exhausted task quotas and recent out-of-memory kills as causes. */
import { sameJson } from "../../../../base/mod.ts";
import type { FailureSpec } from "../../../../store/mod.ts";
import { type AgentContext, formatRfc3339 } from "../../../runtime/context/agent_context.ts";
import { type Controller, onHeartbeat } from "../../../runtime/controllers/controller.ts";
import {
  clearMaintenanceFailures,
  recordMaintenanceFailure,
} from "../../../services/overview/failures.ts";
import { DiskPressure } from "./disk_pressure.ts";
import { findDiskUsers, type ListSetAside } from "./disk_users.ts";
import { OomKills } from "./oom_kills.ts";
import { TaskQuotas } from "./task_quotas.ts";

const beats = 3;

type Failures = Readonly<Record<string, Omit<FailureSpec, "since">>>;

export class PressureController {
  /** The current failures, even if they could not be written. */
  failures: Readonly<Record<string, FailureSpec>> = {};
  #published: Failures | undefined;
  readonly #disks: DiskPressure;
  readonly #kills: OomKills;
  readonly #tasks: TaskQuotas;

  constructor(private readonly context: AgentContext, private readonly setAside: ListSetAside) {
    this.#disks = new DiskPressure(
      context,
      (disk, unit) => findDiskUsers(context, setAside, disk, unit),
    );
    this.#kills = new OomKills(context);
    this.#tasks = new TaskQuotas(context);
  }

  controllers(): Controller[] {
    const { heartbeat, meter } = this.context;
    if (meter === undefined) return [];
    return [{
      name: "pressure",
      action: "report full disks and out-of-memory kills",
      triggers: [onHeartbeat(heartbeat, beats)],
      retryDelay: { beats },
      reconcile: async () => {
        if (meter.disks) {
          const copies = Object.keys(this.failures).length > 0 ? await this.setAside() : [];
          await this.#publish({
            ...this.#disks.failuresOf(meter.disks, copies.length),
            ...await this.#kills.failures(),
            ...await this.#tasks.failures(),
          });
        }
      },
    }];
  }

  async #publish(found: Failures): Promise<void> {
    const { clock, host, store } = this.context;
    this.failures = Object.fromEntries(
      Object.entries(found).map((
        [key, each],
      ) => [key, { ...each, since: this.failures[key]?.since ?? formatRfc3339(clock.nowMs()) }]),
    );
    if (sameJson(found, this.#published)) return;
    this.#published = undefined;
    await clearMaintenanceFailures(
      store,
      (key, each) =>
        each.host === host && ["disk", "memory", "tasks"].includes(each.kind) && !(key in found),
    );
    for (const [key, each] of Object.entries(found)) {
      await recordMaintenanceFailure(this.context, key, each);
    }
    this.#published = found;
  }
}
