/** Resource pressure: publishes this host's nearly full or read-only disks, exhausted task quotas and recent out-of-memory kills as causes. */
import { sameJson } from "../../../../base/mod.ts";
import type { FailureSpec } from "../../../../store/mod.ts";
import { type AgentContext, formatRfc3339 } from "../../../runtime/context/agent_context.ts";
import { type Controller, onHeartbeat } from "../../../runtime/controllers/controller.ts";
import { replaceMaintenanceFailures } from "../../../services/overview/failures.ts";
import { failed } from "../../../services/overview/finding.ts";
import type { DoctorFinding } from "../../../services/overview/views.ts";
import type { ReconcileHooks } from "../../../engine/hooks.ts";
import { DiskPressure } from "./disk_pressure.ts";
import { findDiskUsers, type ListSetAside } from "./disk_users.ts";
import { OomKills } from "./oom_kills.ts";
import { ReadOnlyDisks } from "./read_only_disks.ts";
import { TaskQuotas } from "./task_quotas.ts";

const beats = 3;

type Failures = Readonly<Record<string, Omit<FailureSpec, "since">>>;

export class PressureController {
  /** The current failures, even if they could not be written. */
  failures: Readonly<Record<string, FailureSpec>> = {};
  #published: Failures | undefined;
  #wasUnschedulable = false;
  readonly #disks: DiskPressure;
  readonly #kills: OomKills;
  readonly #readOnly: ReadOnlyDisks;
  readonly #tasks: TaskQuotas;

  constructor(private readonly context: AgentContext, private readonly setAside: ListSetAside) {
    this.#disks = new DiskPressure(
      context,
      (disk, unit) => findDiskUsers(context, setAside, disk, unit),
    );
    this.#kills = new OomKills(context);
    this.#readOnly = new ReadOnlyDisks(context);
    this.#tasks = new TaskQuotas(context);
  }

  hooks(): ReconcileHooks {
    return this.context.meter === undefined ? {} : {
      afterItems: (ref, items, clout) => this.#readOnly.watch(ref, items, clout),
      localFailures: () => this.failures,
    };
  }

  async doctor(): Promise<DoctorFinding[]> {
    return Object.values(await this.#readOnly.failures())
      .map(({ fix, title, why }) => failed("disks", `${title}: ${why}`, fix));
  }

  controllers(): Controller[] {
    const { heartbeat, meter } = this.context;
    if (meter === undefined) return [];
    return [{
      name: "pressure",
      action: "report full or read-only disks and out-of-memory kills",
      triggers: [onHeartbeat(heartbeat, beats)],
      retryDelay: { beats },
      reconcile: async () => {
        if (meter.disks) {
          const copies = Object.keys(this.failures).length > 0 ? await this.setAside() : [];
          await this.#publish({
            ...this.#disks.failuresOf(meter.disks, copies.length),
            ...await this.#readOnly.failures(),
            ...await this.#kills.failures(),
            ...await this.#tasks.failures(),
          });
        }
      },
    }];
  }

  async #publish(found: Failures): Promise<void> {
    const { bus, clock, host } = this.context;
    this.failures = Object.fromEntries(
      Object.entries(found).map((
        [key, each],
      ) => [key, { ...each, since: this.failures[key]?.since ?? formatRfc3339(clock.nowMs()) }]),
    );
    if (sameJson(found, this.#published)) return;
    this.#published = undefined;
    await replaceMaintenanceFailures(
      this.context,
      (_key, each) => each.host === host && ["disk", "memory", "tasks"].includes(each.kind),
      found,
    );
    this.#published = found;
    const isUnschedulable = Object.values(found).some(({ blocksPlacement }) => blocksPlacement);
    if (this.#wasUnschedulable && !isUnschedulable) bus.publish({ kind: "writable" });
    this.#wasUnschedulable = isUnschedulable;
  }
}
