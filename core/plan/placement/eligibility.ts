import {
  describeMissing,
  message,
  policySetting,
  type PublishedCapability,
} from "../../base/mod.ts";
import { hashText } from "./hash.ts";
import type { HostState } from "./host_state.ts";
import { type HostInventory, hostName, overlayObstacles } from "./inventory.ts";
import { type FolderRequirements, whyNotFolder } from "../graph/folders.ts";
import { type MachineRequirements, whyNotMachine } from "../graph/machines.ts";
import { type PackageRequirements, whyNotPackage } from "../graph/packages.ts";
import type { Reason } from "./reason.ts";
import type { HostExclusion, SelectorPolicy } from "../policies/placement_policies.ts";

/** An instance's requirements on a host that are independent of other instances. */
export interface HostDemand {
  readonly selectors: readonly SelectorPolicy[];
  readonly commands: readonly string[];
  /** The ids of the plugins' host requirements. */
  readonly requirements?: readonly string[];
  readonly machines?: readonly MachineRequirements[];
  readonly folders?: readonly FolderRequirements[];
  readonly packages?: readonly PackageRequirements[];
  readonly capabilities?: readonly PublishedCapability[];
  /** The name of an elastic network whose overlay the host must be able to join. */
  readonly overlay?: string;
  /** The hosts that cannot provide the instance's networks or directories. */
  readonly exclusions?: readonly Pick<HostExclusion, "hosts">[];
  /** The hosts that hold the instance's data. Normally there is at most one. */
  readonly dataOn?: readonly string[];
  /** The instance stays on a draining host, because local clients still use the instance. */
  readonly outlastsDrain?: boolean;
}

/**
 * The hosts that satisfy one `HostDemand`, arranged in a hash ring so that each instance starts its search at a
 * different host.
 */
export class EligibleHosts {
  readonly hostStates: readonly HostState[];
  readonly #positions: Uint32Array;
  readonly #open: ReadonlySet<HostState>;
  readonly #narrowed: ReadonlySet<HostState>;

  /**
   * `current` lists the hosts in use. If a policy limits the number of hosts, it prefers the hosts with the highest of its `weights`,
   * and then the hosts in use.
   */
  constructor(
    readonly demand: HostDemand,
    /** All hosts, including ineligible hosts. */
    readonly all: readonly HostState[],
    current: ReadonlySet<string>,
    weights: (selector: SelectorPolicy) => ReadonlyMap<string, number> = () => new Map(),
  ) {
    const open = all.filter((hostState) =>
      whyNotHost(hostState.host, demand) === undefined ||
      keepsInstances(hostState.host, demand, current)
    );
    this.#open = new Set(open);
    const narrowed = demand.selectors.reduce<readonly HostState[]>(
      (hostStates, selector) => narrow(hostStates, selector, current, weights),
      open,
    );
    this.#narrowed = new Set(narrowed);
    const ring = narrowed.filter((hostState) => whyNotHost(hostState.host, demand) === undefined)
      .map((hostState) => ({ hostState, at: hashText(hostState.host.id) }))
      .sort((a, b) => a.at - b.at || a.hostState.index - b.hostState.index);
    this.hostStates = ring.map(({ hostState }) => hostState);
    this.#positions = Uint32Array.from(ring, ({ at }) => at);
  }

  /** Whether an instance that is already on the host may stay there. */
  mayStay(hostState: HostState): boolean {
    return this.#narrowed.has(hostState);
  }

  /** Whether a host would be eligible if it were up and not cordoned. */
  fitsIfAvailable({ host }: HostState): boolean {
    return whyNotFitting(host, this.demand) === undefined;
  }

  /** Returns the position in the ring at which the search for an instance starts. */
  startOf(key: string): number {
    const wanted = hashText(key);
    let [low, high] = [0, this.#positions.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if (this.#positions[middle] < wanted) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  /** Returns the reason why a host is ineligible, or `undefined` if the host is eligible. */
  whyNot(hostState: HostState): Reason | undefined {
    const reason = whyNotHost(hostState.host, this.demand);
    if (reason !== undefined) return reason;
    if (this.#open.has(hostState) && !this.#narrowed.has(hostState)) {
      const [{ name: policy }] = this.demand.selectors;
      const why = message("other hosts were chosen by ", policySetting(policy));
      return { why, lack: { kind: "choice", policy } };
    }
    return undefined;
  }
}

/**
 * Whether existing instances may stay on a host. A cordon, a read-only disk, a suspected failure, an outdated agent or an unmet
 * requirement blocks only new instances.
 */
function keepsInstances(
  host: HostInventory,
  demand: HostDemand,
  current: ReadonlySet<string>,
): boolean {
  if (!current.has(host.id) || host.isDraining && !demand.outlastsDrain) return false;
  if (host.liveness !== "alive" && host.liveness !== "suspect") return false;
  const ignored = { unknownPlugin: undefined, missingCapabilities: undefined, unmet: undefined };
  return whyNotFitting({ ...host, ...ignored }, demand) === undefined;
}

/** Applies a policy's `count` or `ratio` limit. Prefers the weighted hosts and the hosts in use, then chooses by hash. */
function narrow(
  hostStates: readonly HostState[],
  selector: SelectorPolicy,
  current: ReadonlySet<string>,
  weights: (selector: SelectorPolicy) => ReadonlyMap<string, number>,
): readonly HostState[] {
  const part = selector.ratio === undefined
    ? Infinity
    : Math.max(1, Math.round(hostStates.length * selector.ratio));
  const count = Math.min(selector.count ?? Infinity, part);
  if (hostStates.length <= count) return hostStates;
  const rank = (hostState: HostState) => hashText(`${selector.name}/${hostState.host.id}`);
  const weighted = weights(selector);
  const weight = ({ host: { id } }: HostState): number =>
    (weighted.get(id) ?? 0) + Number(current.has(id)) / 2;
  return [...hostStates].sort((a, b) =>
    weight(b) - weight(a) || rank(a) - rank(b) ||
    a.index - b.index
  ).slice(0, count);
}

function whyNotHost(host: HostInventory, demand: HostDemand): Reason | undefined {
  const { liveness, isDraining = false, isCordoned = false } = host;
  if (liveness !== "alive") {
    return {
      why: host.isRestarting ? "its agent restarts" : livenessReasons[liveness],
      lack: { kind: "away", liveness },
    };
  }
  const other = whyNotFitting(host, demand) ?? whyNotWritable(host);
  if (!isDraining && !isCordoned) return other;
  return {
    why: isDraining ? "it is being drained" : "it is cordoned",
    lack: { kind: "closed", fits: other === undefined },
  };
}

/** Returns the reason why a host does not meet a demand, ignoring liveness and cordons. */
function whyNotFitting(host: HostInventory, demand: HostDemand): Reason | undefined {
  const { unknownPlugin: plugin } = host;
  if (plugin !== undefined) {
    const why = `its agent is too old to use plugin "${plugin}"`;
    return { why, lack: { kind: "version", plugin } };
  }
  const { dataOn } = demand;
  const other = dataOn?.find((each) => each !== host.id);
  if (other !== undefined) {
    return { why: `its data is on host "${other}"`, lack: { kind: "data", on: other } };
  }
  for (const selector of demand.selectors) {
    const reason = whyNotSelected(host, selector);
    if (reason !== undefined) return reason;
  }
  if (demand.overlay !== undefined && host.noOverlay) {
    const { why, fix } = overlayObstacles[host.noOverlay];
    return {
      why: `it cannot join network "${demand.overlay}", because its agent ${why}`,
      lack: { kind: "overlay", fix },
    };
  }
  for (const { hosts } of demand.exclusions ?? []) {
    const conflict = hosts.get(host.id);
    if (conflict) return { why: conflict.why, lack: { kind: "overlay", fix: conflict.fix } };
  }
  for (const requirements of demand.machines ?? []) {
    const reason = whyNotMachine(host.machine, requirements);
    if (reason !== undefined) return reason;
  }
  for (const requirements of demand.folders ?? []) {
    const reason = whyNotFolder(host, requirements);
    if (reason !== undefined) return reason;
  }
  for (const requirements of demand.packages ?? []) {
    const reason = whyNotPackage(host.machine, requirements);
    if (reason !== undefined) return reason;
  }
  const capability = demand.capabilities?.find((each) => host.missingCapabilities?.includes(each));
  if (capability !== undefined) {
    const { why, fix } = overlayObstacles.version;
    return {
      why: `its agent ${why}, and ${describeMissing(capability)}`,
      lack: { kind: "requirement", fix },
    };
  }
  const unmet = host.unmet?.find(({ id }) => demand.requirements?.includes(id));
  if (unmet) return { why: unmet.why, lack: { kind: "requirement", fix: unmet.fix } };
  const command = demand.commands.find((each) => host.missingCommands?.includes(each));
  if (command !== undefined) {
    return { why: `command "${command}" is not installed`, lack: { kind: "command", command } };
  }
  for (const command of demand.commands) {
    const path = host.strayCommands?.get(command);
    if (path === undefined) continue;
    const why = `systemd does not find command "${command}", which is "${path}"`;
    return { why, lack: { kind: "path", command, path } };
  }
}

function whyNotWritable({ isIsolated, isReadOnly }: HostInventory): Reason | undefined {
  if (!isIsolated && !isReadOnly) return undefined;
  const [why, fix] = isIsolated
    ? ["it cannot write to shared storage", "repair its mount of shared storage"]
    : ["it has a read-only disk", "make the disk writable"];
  return { why, lack: { kind: "requirement", fix } };
}

const livenessReasons = {
  suspect: "it does not answer (it may be down)",
  dead: "it is down",
  left: "it has left the cluster",
} as const;

/** Returns the reason why a Placement policy excludes a host, or `undefined` if the host matches. */
export function whyNotSelected(
  host: Pick<HostInventory, "id" | "name" | "labels">,
  selector: SelectorPolicy,
): Reason | undefined {
  const { hosts, labels, name: policy } = selector;
  if (hosts.length > 0 && !hosts.includes(host.id) && !hosts.includes(hostName(host))) {
    return {
      why: message(
        policySetting(policy),
        ` wants host ${hosts.map((each) => `"${each}"`).join(" or ")}`,
      ),
      lack: { kind: "name", policy, wanted: hosts },
    };
  }
  for (const [label, values] of labels) {
    const has = host.labels[label];
    const isAny = values.length === 0 || values.includes("*");
    if (has === undefined || !(isAny || values.includes(has))) {
      const wanted = isAny ? "" : ` "${values.join(`" or "`)}"`;
      const found = has === undefined ? "the host has no such label" : `the host has "${has}"`;
      return {
        why: message(policySetting(policy), ` wants label "${label}"${wanted}, but ${found}`),
        lack: { kind: "label", policy, label, ...(!isAny && { value: values[0] }) },
      };
    }
  }
  return undefined;
}
