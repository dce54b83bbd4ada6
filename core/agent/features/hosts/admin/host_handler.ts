/**
 * Host administration. `HostHandler` changes a host's desired state; this folder's controllers apply that state, fail
 * over from dead hosts, and record absences.
 */

import {
  coversNamespace,
  fail,
  formatDurationMs,
  formatServiceRef,
  type Message,
  message,
  type Problem,
  sameJson,
  type ServiceRef,
  suggest,
  toProblem,
} from "../../../../base/mod.ts";
import { changeDocument, type HostWantedSpec } from "../../../../store/mod.ts";
import type { Kernel } from "../../../engine/mod.ts";
import type { EventValues } from "../../../runtime/context/events.ts";
import type { RequestedBy } from "../../../runtime/context/progress.ts";
import { askOwned } from "../../../runtime/members/owned_resources.ts";
import { freeLostClaims } from "../../../services/claims/free_claims.ts";
import { viewInstances } from "../../../services/state/make_views.ts";
import { hideSecretInputs } from "../../../services/state/secret_inputs.ts";
import type { ServiceState } from "../../../services/state/service_state.ts";
import type { InstanceView } from "../../../services/state/views.ts";
import type { MoveHandler } from "../../data/moves/move_handler.ts";
import { servicesWithEachHostChange } from "./desired_state.ts";
import {
  checkDrainKeepsData,
  hasOnlyBuildOn,
  replanServices,
  servicesLackingReplicas,
  servicesOn,
  servicesToDrain,
  withIdleData,
} from "./drain.ts";
import { findHost, listHosts } from "./list_hosts.ts";
import { heartbeatChanges } from "../enrollment/host_identity.ts";
import { planHostChange, refuseStalePlans } from "./plan_host_change.ts";
import { refuseUnusedData } from "./unused_data.ts";
import type { HostAnswer, HostChange, HostDetail, HostView } from "./views.ts";
import { invalidateIndexIfOlder } from "../../../services/references/find_referrers.ts";

/** A host counts as dead if its heartbeat, which is written every two seconds, does not change for this long. */
const heartbeatTimeoutMs = 7_000;

const defaultDesiredState: HostWantedSpec = { labels: {}, cordoned: false, drained: false };

interface HostHandlerParts {
  readonly move: MoveHandler["move"];

  /** Revokes a host's access to the cluster. Returns a problem if manual work remains. */
  readonly evict: (host: string) => Promise<Problem | undefined>;
}

/** Handles the `host` commands: show, label, cordon, drain, mark as lost, and remove. */
export class HostHandler {
  constructor(private readonly kernel: Kernel, private readonly parts: HostHandlerParts) {}

  async show(name: string, namespaces?: readonly string[]): Promise<HostDetail> {
    const host = await this.#find(name, namespaces);
    const placed = await this.#placed(host.id);
    return {
      ...host,
      placed: placed.filter(({ ref }) => coversNamespace({ namespaces }, ref.namespace)),
    };
  }

  /** Updates a host's desired state, and replans the affected services. */
  async change(name: string, { by, ...change }: HostChange & RequestedBy): Promise<HostAnswer> {
    const host = await this.#find(name);
    const { id, name: hostName } = host;
    if (change.drained) await checkDrainKeepsData(this.kernel, host);
    const planned = change.dryRun || change.plans ? await this.#plan(host, change) : undefined;
    if (change.plans) refuseStalePlans(host, change.plans, planned!.plans);
    const withWarnings = async (services: HostAnswer["services"]) =>
      change.drained && change.data !== "leave"
        ? await withIdleData(this.kernel, host, services)
        : services;
    if (change.dryRun) {
      return { changed: false, host, ...planned!, services: await withWarnings(planned!.services) };
    }
    const { before, now } = await this.#write(id, (spec) => applyChange(spec, change));
    const changed = before !== now;
    if (changed) {
      const data = { host: hostName, ...changesOf(before, now) };
      await this.kernel.recorder.record({ type: "host", by, data });
    }
    const isDraining = now.drained && change.drained;
    const affected = planned?.services ??
      (isDraining ? await servicesToDrain(this.kernel, id) : []);
    const refs = affected.map(({ ref }) => ref);
    const placed = await replanServices(this.kernel.deployer, refs, { host: id, viewer: {} });
    const services = await Promise.all(
      placed.map((each) => this.#handlePinnedData(each, change.data)),
    );
    if (!now.drained && host.liveness === "alive") {
      // Until the host's next poll, these services would be ready without their replica. The host retries a failed placement.
      const due = await servicesWithEachHostChange(this.kernel, this.kernel.deployer, {
        ...host,
        ...now,
      });
      await replanServices(this.kernel.deployer, due, { host: id });
      if (change.cordoned === false) {
        const lacking = (await servicesLackingReplicas(this.kernel)).map(({ ref }) => ref);
        await replanServices(this.kernel.deployer, lacking, { host: id });
      }
    }
    return { changed, host: await this.#find(id), services: await withWarnings(services) };
  }

  async #plan(host: HostView, change: HostChange) {
    const before = (await this.kernel.store.wanted(host.id).newest())?.spec ?? defaultDesiredState;
    const desired = applyChange(before, change);
    return await planHostChange(this.kernel, {
      host,
      desired,
      data: change.data,
      isUncordon: change.cordoned === false,
    });
  }

  /**
   * Handles instances that data pins to the host: `move` moves the data, and `leave` downgrades the error to a warning.
   */
  async #handlePinnedData(
    placed: HostAnswer["services"][number],
    data: HostChange["data"],
  ): Promise<HostAnswer["services"][number]> {
    if (data === undefined) return placed;
    const problems: Problem[] = [];
    const moves: string[] = [];
    for (const each of placed.problems) {
      const instance = each.code === "PLAN_DATA_STAYS" ? each.where?.subject : undefined;
      if (instance === undefined) problems.push(each);
      else if (data === "leave") problems.push({ ...each, severity: "warning" });
      else {
        const moved = await this.parts.move(placed.ref, { instance }).catch((error) => ({
          problems: [toProblem(error, `move ${instance}`)],
          plan: undefined,
        }));
        moves.push(
          ...moved.plan?.service.instances.flatMap((each) =>
            each.id === instance && each.moves ? [String(each.moves.id)] : []
          ) ?? [],
        );
        problems.push(...moved.problems.filter(({ severity }) => severity === "error"));
      }
    }
    return { ...placed, problems, ...(moves.length > 0 && { moves }) };
  }

  /** Marks a host as permanently lost. Fails while the host's heartbeat changes, even if gossip reports it dead. */
  async lose(name: string, { by }: RequestedBy = {}): Promise<HostAnswer> {
    const { id, name: hostName } = await this.#find(name);
    await this.#checkHostIsDead(id, hostName, `mark host "${hostName}" as lost`);
    return await this.#markLost(id, hostName, by);
  }

  async #markLost(id: string, hostName: string, by: string | undefined): Promise<HostAnswer> {
    const { before, now } = await this.#write(
      id,
      (spec) => ({ ...spec, cordoned: true, lost: true }),
    );
    if (before !== now) {
      await this.kernel.recorder.record({ type: "host-lost", by, data: { host: hostName } });
    }
    const states = await servicesOn(this.kernel, id);
    const refs = states.map(({ ref }) => ref);
    const services = await replanServices(this.kernel.deployer, refs, { host: id, isLost: true });
    await freeLostClaims(this.kernel, id, await servicesOn(this.kernel, id));
    return { changed: before !== now, host: await this.#find(id), services };
  }

  /** Deletes a host's directory from shared storage. */
  async remove(
    name: string,
    { by, confirm }: RequestedBy & { readonly confirm?: boolean } = {},
  ): Promise<void> {
    const host = await this.#find(name);
    const { id, name: hostName } = host;
    const states = await servicesOn(this.kernel, id);
    await this.#requireUnused(host, states.filter((each) => !hasOnlyBuildOn(each, id)));
    if (!confirm) await refuseUnusedData(this.kernel, host);
    await this.#checkHostIsDead(id, hostName, `remove host "${hostName}"`);
    if (states.length > 0) {
      await this.#markLost(id, hostName, by);
      await this.#requireUnused(await this.#find(id), await servicesOn(this.kernel, id));
    }
    const unfinished = await this.parts.evict(id);
    await invalidateIndexIfOlder(this.kernel.store, id);
    await this.kernel.store.removeHost(id);
    const why = unfinished && `${unfinished.what}. ${unfinished.fix}`;
    await this.kernel.recorder.record({ type: "host-removed", by, data: { host: hostName, why } });
  }

  async #requireUnused(host: HostView, states: readonly ServiceState[]): Promise<void> {
    if (states.length > 0) refuseUsed(host, states, await this.#findStuckService(host.id, states));
  }

  /** Returns the first service with an instance on `host` that cannot be placed on another host. */
  async #findStuckService(
    host: string,
    states: readonly ServiceState[],
  ): Promise<ServiceRef | undefined> {
    for (const { ref } of states) {
      const failures = await this.kernel.deployer.placementFailures(ref);
      if (failures.some(({ where }) => where?.host === host)) return ref;
    }
    return undefined;
  }

  async #find(wanted: string, namespaces?: readonly string[]): Promise<HostView> {
    return findHost(
      wanted,
      await this.kernel.isolation.guard(() => listHosts(this.kernel, namespaces)),
    );
  }

  async #placed(host: string): Promise<InstanceView[]> {
    const owned = await askOwned(this.kernel, [host], {});
    const views: InstanceView[] = [];
    for (const state of await servicesOn(this.kernel, host)) {
      const service = formatServiceRef(state.ref);
      const all = viewInstances(state, (on, id) => on === host ? owned(host, service, id) : []);
      const here = all.filter((each) => each.host === host);
      views.push(...await hideSecretInputs(this.kernel.store, state, here));
    }
    return views;
  }

  /** Updates a host's desired state by compare-and-swap. If nothing changed, `before` and `now` are the same object. */
  async #write(
    host: string,
    change: (spec: HostWantedSpec) => HostWantedSpec,
  ): Promise<{ readonly before: HostWantedSpec; readonly now: HostWantedSpec }> {
    let before = defaultDesiredState;
    let now = before;
    await changeDocument(this.kernel.store.wanted(host), (wanted) => {
      before = wanted ?? before;
      const changed = change(before);
      now = sameDesiredState(before, changed) ? before : changed;
      return now === before ? undefined : now;
    });
    return { before, now };
  }

  async #checkHostIsDead(id: string, name: string, action: string): Promise<void> {
    const { store, clock, host } = this.kernel;
    if (id !== host && !await heartbeatChanges(store, clock, id, heartbeatTimeoutMs)) return;
    fail("AGENT_HOST_ALIVE", {
      what: `Cannot ${action}`,
      why: id === host
        ? "It is the host whose agent runs this command"
        : `Its agent is alive: its heartbeat changed within the last ${
          formatDurationMs(heartbeatTimeoutMs)
        }`,
      fix: message("Drain it: ", suggest(`host drain ${name}`), "; then stop its agent"),
    });
  }
}

/** Rejects the removal of a host that still has instances. The suggested fix depends on the host's state. */
function refuseUsed(
  host: HostView,
  states: readonly ServiceState[],
  stuck: ServiceRef | undefined,
): never {
  const { name } = host;
  const refs = states.map(({ ref }) => `"${formatServiceRef(ref)}"`).join(", ");
  fail("AGENT_HOST_USED", {
    what: `Cannot remove host "${name}"`,
    why: `It has instances of ${refs}${stuck ? ", and some cannot be placed on another host" : ""}`,
    fix: stuck ? fixForStuckService(host, formatServiceRef(stuck)) : fixForUsedHost(host),
  });
}

function fixForStuckService({ id, liveness, lost }: HostView, service: string): Message {
  const forget = liveness === "alive" || lost ? "" : ` --forget ${id}`;
  return message(
    "Add a host that can run them, or deploy a template with lower requirements: ",
    suggest(`why ${service}`),
    "; or delete the service: ",
    suggest(`service delete ${service}${forget}`),
  );
}

function fixForUsedHost({ name, drained, lost }: HostView): Message {
  if (lost) return message("Wait until they have moved: ", suggest(`host show ${name}`));
  const markLost = message("if the host will not return: ", suggest(`host lost ${name} --confirm`));
  return drained
    ? message("Wait until they have moved: ", suggest(`host show ${name}`), "; or ", markLost)
    : message("Move them first: ", suggest(`host drain ${name}`), "; or ", markLost);
}

/** Uncordoning a host also clears its `drained` and `lost` flags. */
function applyChange(spec: HostWantedSpec, change: HostChange): HostWantedSpec {
  const labels = { ...spec.labels };
  for (const [label, value] of Object.entries(change.labels ?? {})) {
    if (value === null) delete labels[label];
    else labels[label] = value;
  }
  const isUncordoned = change.cordoned === false;
  const drained = isUncordoned ? false : change.drained ?? spec.drained;
  const cordoned = change.cordoned ?? (drained || spec.cordoned);
  return { labels, cordoned, drained, ...(spec.lost && !isUncordoned && { lost: true }) };
}

function sameDesiredState(a: HostWantedSpec, b: HostWantedSpec): boolean {
  return sameJson(a.labels, b.labels) && a.cordoned === b.cordoned && a.drained === b.drained &&
    !a.lost === !b.lost;
}

function changesOf(
  before: HostWantedSpec,
  now: HostWantedSpec,
): Omit<EventValues["host"], "host"> {
  const labels = Object.keys({ ...before.labels, ...now.labels })
    .filter((label) => before.labels[label] !== now.labels[label])
    .map((label) => [label, now.labels[label] ?? null]);
  return {
    ...(now.drained && !before.drained && { drained: true }),
    ...(now.cordoned !== before.cordoned && { cordoned: now.cordoned }),
    labels: Object.fromEntries(labels),
  };
}
