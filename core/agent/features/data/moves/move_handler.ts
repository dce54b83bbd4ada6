/**
 * Moves, exports and listings of data. `MoveHandler` starts a move and acts as its source, and `IncomingMoves` copies
 * the data on the target host. `DataExports` streams a directory as an archive. `DataHandler` lists, restores and
 * purges data.
 */
import {
  didYouMean,
  fail,
  formatServiceRef,
  hasErrors,
  type Message,
  message,
  ProblemError,
  type ServiceRef,
  suggest,
} from "../../../../base/mod.ts";
import { type HeldData, type Instance, isProgram, mountedType } from "../../../../plan/mod.ts";
import type { FailureSpec } from "../../../../store/mod.ts";
import type { ServiceChange } from "../../../engine/deploy/draft.ts";
import type { DeployAnswer } from "../../../engine/deploy/requests.ts";
import type { Viewed } from "../../../engine/impact/assessment.ts";
import type { GenerationCause } from "../../../runtime/context/events.ts";
import type { RequestedBy } from "../../../runtime/context/progress.ts";
import { findHost } from "../../../runtime/members/find_host.ts";
import type { MoveAnswer, MoveStep } from "../../../runtime/members/peers.ts";
import { listSetAside, type SetAsideDirectory } from "../../../services/data/set_aside.ts";
import {
  observedItem,
  requireService,
  type ServiceState,
} from "../../../services/state/service_state.ts";
import { type DataContext, isHostDown } from "../directories/data_context.ts";
import { type MovedData, movedKey, movedWith } from "../directories/moved_data.ts";
import type { MoveRef } from "../directories/outgoing_moves.ts";
import { oldDataNotices } from "../directories/old_data.ts";
import type { MoveOptions } from "./requests.ts";
import { refuseSubstituted } from "../../../services/state/named_instances.ts";

const idBytes = 6;
const hostsTriedMax = 32;

/** Handles move requests, and the source host's side of a move. `IncomingMoves` copies the data. */
export class MoveHandler {
  readonly #context: DataContext;

  constructor(context: DataContext) {
    this.#context = context;
  }

  /**
   * Moves an instance and its data to another host. An instance without data moves immediately. A move to the
   * instance's current host cancels a pending move.
   */
  async move(ref: ServiceRef, options: MoveOptions & RequestedBy & Viewed): Promise<DeployAnswer> {
    const { deployer, random, store } = this.#context;
    const { instance, by, bytesPerSecond, isThorough, viewer } = options;
    const to = options.to === undefined
      ? await this.#chooseHost(ref, instance)
      : await findHost(store, options.to);
    const id = random.bytes(idBytes).toHex();
    const move = {
      id,
      to,
      ...(bytesPerSecond !== undefined && { bytesPerSecond }),
      ...(isThorough && { isThorough }),
    };
    const placed = (state: ServiceState) =>
      placement(movedWith(state, findMovableInstance(state, instance)), move);
    let from = to;
    // A dry run finds placement failures before any data is copied.
    const dryRunResult = await deployer.change(ref, { action: "move", instance, to }, (state) => {
      from = findMovableInstance(state, instance).host;
      return from === to ? undefined : placed(state);
    }, { dryRun: true, viewer });
    if (hasErrors(dryRunResult.problems)) return dryRunResult;
    const cause: GenerationCause = from === to
      ? { action: "cancel-move", instance }
      : { action: "move", instance, from, to };
    const there = (await listSetAside(store, ref)).filter(({ host }) => host === to);
    const notices = await oldDataNotices(store, ref);
    const answer = await deployer.change(ref, cause, (state) => {
      const current = findMovableInstance(state, instance);
      if (current.host === to) return current.moves && { moves: new Map([[instance, undefined]]) };
      if (movedWith(state, current).directories.length === 0) return placed(state);
      refuseDown(this.#context, current);
      refuseMounted(state, current);
      refuseMissing(state, current);
      refuseOld(state, current, notices);
      refuseHidden(current, there);
      return { moves: new Map([[instance, move]]) };
    }, { by });
    // The first generation of a move with data only starts the copy.
    const { impact } = dryRunResult;
    return { ...answer, ...(impact && answer.changed && { impact }) };
  }

  /** Handles a request from the target host. */
  async step({ step, hold = "", ...ref }: MoveStep): Promise<MoveAnswer> {
    const { membership, outgoing, store } = this.#context;
    if (step === "finish") {
      const { generation } = await outgoing.finish(ref, hold, () => this.#finish(ref));
      return { isStopped: true, generation };
    }
    if (step === "release") {
      outgoing.release(ref);
      return { isStopped: false };
    }
    const isObserved = outgoing.isObserved(ref); // Check first: the state below must be newer than the pass that stopped the instances.
    const state = await requireService(store, ref.ref, membership);
    const current = findMovableInstance(state, ref.instance);
    if (current.moves?.id !== ref.move) refuseCancelled(ref.instance);
    const ids = movedWith(state, current).instances.map(({ id }) => id);
    const isStopped = isObserved && ids.every((id) => observedItem(state, id)?.phase === "stopped");
    return { isStopped, hold: outgoing.hold(ref, ids) };
  }

  /** Writes the graph that places the instance on the target host, which has the complete data. */
  async #finish({ ref, instance, move }: MoveRef): Promise<DeployAnswer> {
    let to = "";
    const cause = { action: "finish-move", instance } as const;
    const answer = await this.#context.deployer.change(ref, cause, (state) => {
      const current = findMovableInstance(state, instance);
      if (current.moves?.id !== move) refuseCancelled(instance);
      to = current.moves.to;
      return placement(movedWith(state, current), current.moves);
    });
    const refused = answer.problems.find(({ severity }) => severity === "error");
    if (refused === undefined) return answer;
    if (this.#context.membership.liveness(to) === "alive") throw new ProblemError(refused);
    return fail("AGENT_MOVE", {
      what: `Cannot move ${instance} yet`,
      where: { host: to, subject: instance },
      why: `Host "${to}" does not respond`,
      fix: "Nothing to do: the agent tries again automatically",
    });
  }

  /** Cancels a move that cannot succeed, and records the reason. */
  async cancel({ ref }: ServiceState, { id, moves }: Instance, why: string): Promise<void> {
    const { deployer, recorder } = this.#context;
    await deployer.change(ref, { action: "cancel-move", instance: id }, ({ instances }) => {
      const isPending = instances.some((each) => each.id === id && each.moves?.id === moves?.id);
      return isPending ? { moves: new Map([[id, undefined]]) } : undefined;
    });
    await recorder.record({ ref, item: id, type: "move-failed", data: { move: moves!.id, why } });
  }

  /** Chooses another host on which the instance and its whole group fit. */
  async #chooseHost(ref: ServiceRef, instance: string): Promise<string> {
    let moved: readonly Instance[] = [];
    const { plan, problems } = await this.#context.deployer.change(
      ref,
      { action: "place-again" },
      (state) => {
        moved = movedWith(state, findMovableInstance(state, instance)).instances;
        return { unbound: new Set(moved.map(({ id }) => id)) };
      },
      { dryRun: true },
    );
    const found = plan?.service.instances.find(({ id, want }) =>
      id === instance && want !== "absent"
    );
    const from = moved.find(({ id }) => id === instance)?.host;
    if (found && found.host !== from) return found.host;
    let cause = problems.find(({ where }) => where?.subject === instance);
    // Placement never moves an instance that fits where it is, so each other host is tried.
    for (const to of cause ? [] : await this.#otherHosts(from)) {
      const tried = await this.#context.deployer.change(
        ref,
        { action: "move", instance, to },
        (state) =>
          placement(movedWith(state, findMovableInstance(state, instance)), { id: "", to }),
        { dryRun: true },
      );
      if (!hasErrors(tried.problems)) return to;
      cause ??= tried.problems.find(({ severity }) => severity === "error");
    }
    fail("AGENT_MOVE", {
      what: `Cannot move ${instance}: it cannot be placed on any other host`,
      where: { subject: instance },
      why: cause?.why ?? "No other host is alive",
      // An error would also occur with a named host, so suggest the error's own fix.
      fix: cause?.severity === "error" && cause.fix !== undefined ? cause.fix : message(
        "Name a host: ",
        suggest(`service move ${formatServiceRef(ref)} ${instance} --to HOST`),
      ),
    });
  }

  /** Returns the live hosts with the emptiest disks. */
  async #otherHosts(from: string | undefined): Promise<string[]> {
    const { loads, membership, store } = this.#context;
    const hosts = (await store.hosts()).filter((id) =>
      id !== from && membership.liveness(id) === "alive"
    );
    const known = await loads.of(hosts);
    const diskOf = (id: string): number => known.get(id)?.disk ?? 1;
    return hosts.sort((a, b) => diskOf(a) - diskOf(b)).slice(0, hostsTriedMax);
  }
}

/** Returns the change that pins a group to the target host of a move. */
export function placement(
  { instances, directories }: MovedData,
  { id, to }: { id: string; to: string },
): ServiceChange {
  const users = instances.map((each) => each.id);
  // Replicas that share one directory move together, but each keeps its own instance of another directory.
  const usersOf = (own: HeldData): string[] => {
    const others = directories.filter(({ directory }) => directory.vertex === own.directory.vertex)
      .flatMap((each) => each.users);
    return users.filter((user) => own.users.includes(user) || !others.includes(user));
  };
  return {
    sentTo: new Map(users.map((user) => [user, to])),
    restores: directories.map((each) => ({
      item: each.directory.id,
      host: to,
      copy: movedKey(id),
      users: usersOf(each),
    })),
  };
}

function refuseDown(context: DataContext, { id, host }: Instance): void {
  if (!isHostDown(context, host)) return;
  fail("AGENT_MOVE", {
    what: `Cannot move ${id}`,
    where: { host, subject: id },
    why: `Host "${host}", which has its data, is down`,
    fix: `Start host "${host}", then try again`,
  });
}

/** Fails if the data is on a disk that the template mounts, because the target host would mount over the copy. */
function refuseMounted(state: ServiceState, instance: Instance): void {
  const { vertexes } = state.graph!.spec.clout;
  for (const { directory: { id, vertex } } of movedWith(state, instance).directories) {
    const node = vertexes.get(vertex);
    if (node === undefined || mountedType(node) === undefined) continue;
    fail("AGENT_MOVE", {
      what: `Cannot move ${instance.id}: its data is on a disk that the template mounts`,
      where: { host: instance.host, subject: instance.id },
      why: `The template mounts "${node.properties.get("source")}" as ${id}`,
      fix: "If instances must be able to move, keep their data on a network file system",
    });
  }
}

/** Fails until the user has restored or accepted data that may be old. */
function refuseOld(state: ServiceState, instance: Instance, notices: readonly FailureSpec[]): void {
  const { id, host } = instance;
  const moved = movedWith(state, instance).directories.map(({ directory }) => directory.id);
  const old = notices.find((each) => each.host === host && moved.includes(each.of!.instance!));
  if (old === undefined) return;
  fail("AGENT_MOVE", {
    what: `Cannot move ${id}`,
    where: { host, subject: id },
    why: old.title,
    fix: old.fix,
  });
}

/** Fails if the source host has lost the data, or if its data disk is not mounted. */
function refuseMissing(state: ServiceState, instance: Instance): void {
  const { id, host } = instance;
  const { holds = [] } = state.observed.get(host) ?? {};
  for (const { directory } of movedWith(state, instance).directories) {
    const held = holds.find((each) => each.directory.id === directory.id);
    const restore = (source: string): Message =>
      suggest(
        `data restore ${formatServiceRef(state.ref)} ${directory.id} ${source} --to HOST --confirm`,
      );
    if (held?.isLost) {
      fail("AGENT_MOVE", {
        what: `Cannot move ${id}: the data of ${directory.id} is missing`,
        where: { host, subject: id },
        fix: message("Restore it on the new host: ", restore("--from BACKUP")),
      });
    }
    if (held?.unmounted === undefined) continue;
    fail("AGENT_MOVE", {
      what: `Cannot move ${id}: the disk with its data is missing`,
      where: { host, subject: id },
      why: `"${held.path}" is on the file system of "${held.unmounted}", which is not mounted`,
      fix: message(
        "Mount it, then try again. If the disk will not return, start with an empty directory: ",
        restore("--empty"),
      ),
    });
  }
}

/** Fails if the target host has earlier data of the service on an unmounted disk, which would later hide the copy. */
function refuseHidden({ id }: Instance, there: readonly SetAsideDirectory[]): void {
  const hidden = there.find(({ unmounted }) => unmounted !== undefined);
  if (hidden === undefined) return;
  const { host, item, unmounted, namespace, service } = hidden;
  const purge = suggest(`data purge ${formatServiceRef({ namespace, service })} ${item} --confirm`);
  fail("AGENT_MOVE", {
    what: `Cannot move ${id}: a disk of its new host is missing`,
    where: { host, subject: id },
    why: `Earlier data of ${item} is on the disk of "${unmounted}", which is not mounted`,
    fix: message(
      "Mount it, then try again. If the disk will not return, delete that data: ",
      purge,
    ),
  });
}

function refuseCancelled(instance: string): never {
  fail("AGENT_MOVE_LOST", {
    what: `Cannot move ${instance}`,
    where: { subject: instance },
    why: "The move was cancelled",
  });
}

function findMovableInstance(state: ServiceState, wanted: string): Instance {
  const { ref, graph, instances } = state;
  const there = instances.filter(({ want, vertex }) =>
    want !== "absent" && isProgram(graph?.spec.clout.vertexes.get(vertex))
  );
  const found = there.find(({ id }) => id === wanted);
  if (found) return found;
  const ids = there.map(({ id }) => id);
  refuseSubstituted("AGENT_INSTANCE_UNKNOWN", state, wanted, ids);
  fail("AGENT_INSTANCE_UNKNOWN", {
    what: `Service "${formatServiceRef(ref)}" has no instance "${wanted}" that could move`,
    fix: didYouMean(wanted, ids) ?? `It has: ${ids.join(", ")}`,
  });
}
