import { message, type Problem, problem, suggest } from "../../base/mod.ts";
import type { Clout, Vertex } from "../../clout/mod.ts";
import { slotOf, slotsFor } from "../instances/slots.ts";
import type { CurrentService } from "./current_service.ts";
import { startsEmpty } from "./data_problems.ts";
import { describeChanges } from "./describe_changes.ts";
import type { Instance } from "../instances/instance.ts";
import { partsOfInstanceId } from "../instances/names.ts";
import type { PlacedInstance, WantedService } from "./place_instances.ts";
import { describeRules } from "../policies/restart_and_isolation.ts";
import type {
  InstanceChange,
  PluginBinding,
  RestoredData,
  ServicePlanInput,
} from "./service_plan.ts";
import { stopsOf } from "../instances/stopped.ts";
import { pendingRestores, stopDuringRestores } from "../instances/volume_restores.ts";
import { isProgram } from "../graph/node_kinds.ts";

/** Converts placed instances into `Instance` records, and describes how each instance changes. */
export class InstancePlanner {
  readonly instances: Instance[] = [];
  readonly changes: InstanceChange[] = [];
  readonly problems: Problem[] = [];
  readonly #clout: Clout;
  readonly #wanted: WantedService["instances"];
  readonly #policies: WantedService["policies"];
  readonly #input: ServicePlanInput;
  readonly #current: CurrentService;
  readonly #describe: ReturnType<typeof describeChanges>;
  readonly #stopOf: ReturnType<typeof stopsOf>;
  readonly #volumeRestores: ReadonlyMap<string, string>;
  /** By host. */
  readonly #takenSlots = new Map<string, Set<string>>();
  readonly #bindings = new Map<string, PluginBinding | undefined>();

  constructor(
    { clout, instances, policies }: WantedService,
    input: ServicePlanInput,
    current: CurrentService,
  ) {
    this.#clout = clout;
    this.#wanted = instances;
    this.#policies = policies;
    this.#input = input;
    this.#current = current;
    this.#describe = describeChanges(input.before?.clout, input.comparable ?? clout);
    this.#stopOf = stopsOf(input.before, input.stops);
    this.#volumeRestores = pendingRestores(clout, input);
  }

  add(placed: PlacedInstance): void {
    const binding = this.#resolvePlugin(placed.vertex);
    if (!binding) return;
    const causes = this.#causesOf(placed);
    const instance = this.#instanceOf(placed, binding, causes);
    this.instances.push(instance);
    const { id, host } = placed;
    const { movedFrom, restored } = causes;
    if (movedFrom && !restored && this.#current.hasData(movedFrom)) {
      const [from, to] = [movedFrom.host, host].map((each) => this.#current.nameOf(each));
      const content = placed.vertex.properties.get("content");
      this.problems.push(startsEmpty(this.#input.ref, id, content, from, to));
    }
    this.changes.push({ id, host, ...this.#changeOf(placed, instance, causes) });
  }

  #causesOf({ id, host }: PlacedInstance): Causes {
    const { restart, restartReasons, restores = [] } = this.#input;
    const before = this.#current.instances.get(id);
    return {
      before,
      movedFrom: before?.host === host ? undefined : before,
      isRestarted: before !== undefined && (restart?.has(id) || restartReasons?.has(id) || false),
      restored: restores.find((each) => each.item === id && each.host === host),
      usesRestored: restores.some(({ users }) => users.includes(id)),
    };
  }

  #instanceOf(
    placed: PlacedInstance,
    { plugin, digest }: PluginBinding,
    { before, movedFrom, isRestarted, restored, usesRestored }: Causes,
  ): Instance {
    const { id, vertex, index, host, claims, isStranded, replaces, surge } = placed;
    const slot = this.#slotOf(placed);
    // A directory that is used again keeps its existing data.
    const known = before ??
      this.#current.tombstones.find((each) => each.id === id && each.host === host);
    const restores = restored?.copy ?? (movedFrom || isRestarted ? undefined : known?.restores);
    const moves = this.#input.moves?.has(id) ? this.#input.moves.get(id) : before?.moves;
    const stopped = isProgram(vertex)
      ? stopDuringRestores(vertex, this.#stopOf(id, vertex.name), this.#volumeRestores)
      : undefined;
    const restoring = this.#volumeRestores.get(vertex.id);
    const isRestored = usesRestored ||
      vertex.edges.some(({ target }) => this.#input.volumeRestores?.get(target) !== undefined);
    const restoreCount = (before?.restoreCount ?? 0) + (isRestored ? 1 : 0);
    const isStarted = before?.want === "stopped" && stopped === undefined;
    const isOnHold = this.#input.onHold?.has(id) ?? before?.onHold;
    const revision = replaces?.revision ?? this.#input.revisions?.get(id) ??
      (before?.revision ?? 1) + (isRestarted || usesRestored || isStarted ? 1 : 0);
    const imageRevision = (replaces ?? before)?.imageRevision ?? (replaces ?? before)?.revision ??
      revision;
    const nextEpoch = Math.max(this.#current.nextEpochOf(id), (replaces?.epoch ?? 0) + 1);
    const keepsImage = vertex.properties.has("image") && !this.#input.restart?.has(id);
    return {
      id,
      vertex: vertex.id,
      index,
      host,
      epoch: before && !movedFrom ? before.epoch : nextEpoch,
      want: stopped ? "stopped" : "running",
      revision,
      ...(keepsImage && imageRevision < revision && { imageRevision }),
      plugin,
      pluginDigest: digest,
      claims,
      ...(restores !== undefined && { restores }),
      ...(restoring !== undefined && { restoring }),
      ...(restoreCount > 0 && { restoreCount }),
      ...(moves && !movedFrom && { moves }),
      ...(stopped && { stopped }),
      ...(isStranded && { stranded: true }),
      ...(surge !== undefined && { surge }),
      ...(replaces && { replaces: replaces.id }),
      ...(slot !== id && { slot }),
      ...(isOnHold && { onHold: true }),
      ...(this.#isPlacedByUser(placed, replaces ?? before) && { placedByUser: true }),
    };
  }

  /** The mark lasts while the replica, or the surge replica that replaces it, is on the host. */
  #isPlacedByUser({ host, vertex }: PlacedInstance, before: Instance | undefined): boolean {
    const isSent = ([id, to]: [string, string]): boolean =>
      to === host && partsOfInstanceId(id).node === vertex.name;
    return before?.placedByUser && before.host === host ||
      (this.#input.sentTo?.entries().some(isSent) ?? false);
  }

  /** An instance keeps its slot while it stays on its host. */
  #slotOf({ id, host, replaces }: PlacedInstance): string {
    const { instances, tombstones } = this.#current;
    const before = instances.get(id);
    const known = before?.host === host
      ? before
      : tombstones.find((each) =>
        each.id === id && each.host === host && !(each.surge && each.slot)
      );
    if (known) return slotOf(known);
    const taken = this.#takenSlots.getOrInsertComputed(
      host,
      () =>
        new Set(
          [...instances.values(), ...tombstones].filter((each) => each.host === host).map(slotOf),
        ),
    );
    const slot = slotsFor(replaces?.id ?? id).find((each) => !taken.has(each))!;
    taken.add(slot);
    return slot;
  }

  #changeOf(
    placed: PlacedInstance,
    instance: Instance,
    { before, movedFrom, isRestarted, restored, usesRestored }: Causes,
  ): Pick<InstanceChange, "change" | "reasons"> {
    const { vertex, handed } = placed;
    if (!before) {
      const stopped = instance.want === "stopped" ? ["it is created stopped"] : [];
      return { change: "create", reasons: [this.#whyNew(placed), ...stopped, ...handed] };
    }
    const reasons = [
      ...(movedFrom ? [this.#whyMoved(movedFrom, placed)] : []),
      ...(isRestarted
        ? [this.#input.restartReasons?.get(placed.id) ?? "a restart was requested"]
        : []),
      ...(restored || this.#input.volumeRestores?.get(vertex.id)
        ? ["its data is restored"]
        : usesRestored
        ? ["it uses data that is restored"]
        : []),
      ...this.#describe(before, instance),
      ...describeRules(this.#input.before?.clout, this.#clout, vertex.name),
      ...handed,
    ];
    return { change: movedFrom ? "move" : reasons.length > 0 ? "update" : "unchanged", reasons };
  }

  #whyNew({ vertex, host, isStranded, replaces, surge }: PlacedInstance): string {
    if (replaces) {
      const isSpread = replaces.host !== host && this.#input.spread?.has(replaces.id);
      return `starts first, and then becomes ${replaces.id}${
        isSpread ? `; ${this.#whySpread(replaces)}` : ""
      }`;
    }
    if (surge !== undefined) return `temporary, until the update of "${surge}" is complete`;
    if (this.#policies.eachHost.has(vertex.name)) {
      return isStranded
        ? `new instance, one on each host; host "${
          this.#current.nameOf(host)
        }" is down: it starts there later`
        : "new instance, one on each host";
    }
    return this.#current.hosts.size === 1
      ? "new instance; only one host available"
      : "new instance";
  }

  #whySpread({ host }: Instance): string {
    return `the release spreads the replicas that share host "${this.#current.nameOf(host)}"`;
  }

  #whyMoved(before: Instance, placed: PlacedInstance): string {
    const { host, id } = before;
    const inventory = this.#current.hosts.get(host);
    const name = this.#current.nameOf(host);
    if (this.#input.sentTo) return "a move was requested";
    if (!inventory) return `host "${name}" no longer exists`;
    if (inventory.liveness === "dead") return `host "${name}" is down`;
    if (inventory.liveness === "left") return `host "${name}" has left the cluster`;
    if (inventory.isDraining) return `host "${name}" is being drained`;
    if (this.#input.returning?.some((each) => each.id === id && each.host === placed.host)) {
      return `its move to host "${name}" is undone`;
    }
    if (this.#input.spread && this.#isSpread(id)) return this.#whySpread(before);
    return `it no longer fits on host "${name}"`;
  }

  /** Whether an instance is a replica to spread, or follows such a replica. */
  #isSpread(id: string): boolean {
    const leader = this.#wanted.find((each) => each.id === id)?.follows;
    return this.#input.spread!.has(id) || leader !== undefined && this.#isSpread(leader);
  }

  #resolvePlugin(vertex: Vertex): PluginBinding | undefined {
    if (this.#bindings.has(vertex.id)) return this.#bindings.get(vertex.id);
    const delegate = this.#policies.delegation.get(vertex.name);
    const binding = this.#input.resolvePlugin(vertex, delegate);
    this.#bindings.set(vertex.id, binding);
    if (!binding) this.problems.push(noPlugin(vertex, delegate));
    return binding;
  }
}

/** The causes of an instance's change, other than changes to the graph. */
interface Causes {
  /** The current instance. Absent for a new instance. */
  readonly before?: Instance;
  /** The current instance, if it is on a different host. */
  readonly movedFrom?: Instance;
  readonly isRestarted: boolean;
  /** For a directory, the data to restore into the directory. */
  readonly restored?: RestoredData;
  readonly usesRestored: boolean;
}

function noPlugin(vertex: Vertex, delegate: string | undefined): Problem {
  return problem("PLAN_NO_PLUGIN", {
    what: `No plugin supports node "${vertex.id}" of type "${vertex.types[0]}"`,
    where: { subject: vertex.id, ...(vertex.source && { position: vertex.source }) },
    why: delegate === undefined
      ? "No plugin is registered for this type, or for a type that it is derived from"
      : `Its policy names plugin "${delegate}", which is not registered`,
    fix: message(
      "Register a plugin for it (",
      suggest("plugin register"),
      "), or use another type",
    ),
  });
}
