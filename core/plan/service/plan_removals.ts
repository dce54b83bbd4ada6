import type { CurrentService } from "./current_service.ts";
import { mayHoldData } from "../instances/held_data.ts";
import type { Instance } from "../instances/instance.ts";
import { portsClaimedBy, portsHeldBy } from "../instances/ports.ts";
import { isSuperseded } from "../instances/superseded_data.ts";
import { repurposedPorts } from "./repurposed_ports.ts";
import type { InstanceChange, ServicePlanInput } from "./service_plan.ts";

/**
 * Plans the removal of instances that are no longer desired or have moved. Each instance remains as a tombstone until
 * its host has removed it. A directory stays in place if the instance that used it may return.
 */
export function planRemovals(
  wanted: readonly Instance[],
  input: ServicePlanInput,
  current: CurrentService,
): { readonly instances: readonly Instance[]; readonly changes: readonly InstanceChange[] } {
  const planner = new RemovalPlanner(wanted, input, current);
  planner.removeUnwanted();
  planner.keepTombstones();
  planner.removeUnusedData();
  return planner;
}

class RemovalPlanner {
  readonly instances: Instance[] = [];
  readonly changes: InstanceChange[] = [];
  readonly #input: ServicePlanInput;
  readonly #current: CurrentService;
  readonly #wanted: ReadonlyMap<string, Instance>;
  readonly #wantedPlaces: ReadonlySet<string>;
  readonly #wantedPorts: ReadonlySet<string>;
  /** The port numbers at which the old version would answer a site with another site's content. */
  readonly #repurposedPorts: ReadonlySet<string>;

  constructor(wanted: readonly Instance[], input: ServicePlanInput, current: CurrentService) {
    this.#input = input;
    this.#current = current;
    this.#wanted = new Map(wanted.map((each) => [each.id, each]));
    this.#wantedPlaces = new Set(wanted.map(placeOf));
    this.#wantedPorts = new Set(wanted.flatMap(portsClaimedBy));
    const repurposed = repurposedPorts(input);
    this.#repurposedPorts = new Set(
      input.before?.instances.filter(({ id }) => repurposed.has(id)).flatMap(portsClaimedBy),
    );
  }

  /** Creates tombstones for the instances that are no longer desired on their current host. */
  removeUnwanted(): void {
    for (const before of this.#current.instances.values()) {
      const desired = this.#wanted.get(before.id);
      if (desired?.host === before.host) continue;
      if (!desired) {
        this.#change(before, "remove", this.#whyUnwanted(before));
      }
      if (this.#current.isRemoved(before)) continue;
      const handsOver = desired !== undefined && this.#mayServe(before) &&
        { handsOver: true as const };
      const {
        stranded: _,
        restores,
        moves: _moves,
        stopped: _stopped,
        onHold: _onHold,
        restoring: _restoring,
        ...there
      } = before;
      // Keep `restores`, because the host may not have completed the restore yet.
      const rests = desired === undefined && this.#mayRetain(before.vertex) &&
        { rests: true as const, ...(restores !== undefined && { restores }) };
      this.instances.push({ ...there, want: "absent", ...handsOver, ...rests });
    }
  }

  #whyUnwanted({ host, surge }: Instance): string {
    if (!this.#input.clout) return "the service is being deleted";
    if (surge !== undefined) return `it was needed only for the update of "${surge}"`;
    return this.#current.hosts.get(host)?.isDraining
      ? `host "${this.#current.nameOf(host)}" is being drained`
      : "it is no longer needed";
  }

  /** Keeps the tombstones of earlier plans until their hosts have removed the instances. */
  keepTombstones(): void {
    for (const tombstone of this.#current.tombstones.map((each) => this.#withoutRetention(each))) {
      if (this.#wantedPlaces.has(placeOf(tombstone))) continue;
      const { handsOver, ...stopping } = tombstone;
      const mustStop = handsOver && !tombstone.handover &&
        this.#holdsAny(tombstone, this.#repurposedPorts);
      this.instances.push(mustStop ? stopping : tombstone);
      if (this.#wanted.has(tombstone.id)) continue;
      const host = this.#current.nameOf(tombstone.host);
      this.#change(tombstone, "unchanged", `host "${host}" has not removed it yet`);
    }
  }

  /** Removes the data that was retained for returning instances, if no node in the graph can use the data any more, or if the instances return on another host. */
  removeUnusedData(): void {
    const known = new Set([...this.#wantedPlaces, ...this.instances.map(placeOf)]);
    const wanted = [...this.#wanted.values()];
    for (const held of this.#input.held ?? []) {
      const { directory: { id, vertex, index, plugin, pluginDigest }, host } = held;
      const isKept = known.has(placeOf({ id, host })) ||
        this.#mayRetain(vertex) &&
          (this.#current.instances.has(id) || !isSuperseded(held, this.#input.clout!, wanted));
      if (isKept || !this.#awaitsAcknowledgement(host)) continue;
      // Increase the removal's version (`epoch`). Otherwise the host's acknowledgement of an earlier removal, which kept
      // the data, would count for this removal.
      const epoch = this.#current.nextEpochOf(id);
      const there = { id, vertex, index, host, plugin, pluginDigest, revision: 1, claims: [] };
      this.instances.push({ ...there, epoch, want: "absent" });
      this.#change({ id, host }, "remove", "its data is no longer used");
    }
  }

  /** Turns a retained directory into an ordinary tombstone if no node in the graph can use the directory any more. */
  #withoutRetention(tombstone: Instance): Instance {
    const { rests, restores: _, ...rest } = tombstone;
    if (!rests || this.#mayRetain(tombstone.vertex)) return tombstone;
    // Increase the removal's version (`epoch`), because the host may be about to acknowledge the earlier removal, which
    // keeps the data.
    return { ...rest, epoch: rest.epoch + 1 };
  }

  /** Whether an unused directory stays in place because the instance that used it may return. */
  #mayRetain(vertex: string): boolean {
    const node = this.#input.clout?.vertexes.get(vertex);
    return node !== undefined && mayHoldData(node);
  }

  /**
   * Whether the plan waits for a host to acknowledge the removal of its data. A dead host is waited for only if the
   * service is being deleted, because afterwards no record of the data would remain.
   */
  #awaitsAcknowledgement(host: string): boolean {
    const { liveness } = this.#current.hosts.get(host)!;
    if (this.#current.isForgotten(host) || liveness === "left") return false;
    return liveness !== "dead" || this.#input.clout === undefined;
  }

  /**
   * Whether a moving instance may keep serving until its replacement is ready. Its host must be up, the instance
   * must not be exclusive, and its ports must be neither needed by another instance nor repurposed.
   */
  #mayServe(instance: Instance): boolean {
    const { id, vertex, host, want } = instance;
    if (want === "stopped" || this.#holdsAny(instance, this.#wantedPorts)) return false;
    if (this.#holdsAny(instance, this.#repurposedPorts)) return false;
    // Any further writes by the old instance would be missing from the restored data.
    const { restores = [] } = this.#input;
    if (restores.some(({ item, users }) => item === id || users.includes(id))) return false;
    const liveness = this.#current.hosts.get(host)?.liveness;
    const properties = this.#input.clout?.vertexes.get(vertex)?.properties;
    return (liveness === "alive" || liveness === "suspect") &&
      properties?.get("exclusive") !== true;
  }

  #holdsAny(instance: Instance, ports: ReadonlySet<string>): boolean {
    return ports.size > 0 &&
      [...portsClaimedBy(instance), ...portsHeldBy(this.#input.before!, instance)]
        .some((port) => ports.has(port));
  }

  #change(
    { id, host }: Pick<Instance, "id" | "host">,
    change: InstanceChange["change"],
    reason: string,
  ): void {
    this.changes.push({ id, change, host, reasons: [reason] });
  }
}

function placeOf({ id, host }: Pick<Instance, "id" | "host">): string {
  return `${id}@${host}`;
}
