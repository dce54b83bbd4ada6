import type { ServiceRef } from "../../base/mod.ts";
import { type HeldData, newestByUser } from "../instances/held_data.ts";
import type { Instance } from "../instances/instance.ts";
import { slotsOn } from "../instances/slots.ts";
import { type HostInventory, hostName } from "../placement/inventory.ts";
import type { ServicePlanInput } from "./service_plan.ts";
import { hasClaimOf } from "../placement/claim_index.ts";

/** The state of a service at planning time: its instances, their data and their hosts. */
export class CurrentService {
  /** By instance id, excluding tombstones. */
  readonly instances: ReadonlyMap<string, Instance>;
  /** Instances that their hosts have not removed yet. */
  readonly tombstones: readonly Instance[];
  /** The newest data directories of each instance, by instance id. */
  readonly held: ReadonlyMap<string, readonly HeldData[]>;
  /** By host id. Includes hosts that have left the cluster but still hold data. */
  readonly hosts: ReadonlyMap<string, HostInventory>;
  readonly #input: ServicePlanInput;
  readonly #highestEpoch = new Map<string, number>();

  constructor(input: ServicePlanInput) {
    this.#input = input;
    const { held = [], removed = [] } = input;
    const before = input.before?.instances ?? [];
    this.instances = new Map(
      before.filter(({ want }) => want !== "absent").map((each) => [each.id, each]),
    );
    const slotted = before.filter(({ slot }) => slot !== undefined);
    this.hosts = new Map(
      [...held.map(({ host }) => hostThatLeft(host)), ...input.hosts].map((host) => [
        host.id,
        withClaimsById(host, input.ref, slotted),
      ]),
    );
    this.held = newestByUser(held, this.instances);
    this.tombstones = before.filter((each) => each.want === "absent" && !this.isRemoved(each));
    // Include removed instances, because their host may still be releasing the claims of that epoch.
    const directories = held.map(({ directory }) => directory);
    for (const { id, epoch } of [...before, ...removed, ...directories]) {
      this.#highestEpoch.set(id, Math.max(epoch, this.#highestEpoch.get(id) ?? 0));
    }
  }

  /** Returns an epoch that no instance or directory with this id has used. */
  nextEpochOf(id: string): number {
    return (this.#highestEpoch.get(id) ?? 0) + 1;
  }

  /** Whether the instance's host has removed the instance, or is no longer expected to remove it. */
  isRemoved({ id, epoch, host }: Instance): boolean {
    return this.isForgotten(host) ||
      (this.#input.removed?.some((each) =>
        each.id === id && each.host === host && each.epoch >= epoch
      ) ?? false);
  }

  /** Whether an administrator has declared the host lost, so that the plan does not wait for the host. */
  isForgotten(host: string): boolean {
    return (this.#input.forget?.includes(host) ?? false) ||
      (this.hosts.get(host)?.isLost ?? false);
  }

  /** Whether a directory instance holds data on its host. */
  hasData({ id, host }: Instance): boolean {
    return this.#input.held?.some((each) => each.host === host && each.directory.id === id) ??
      false;
  }

  nameOf(host: string): string {
    const inventory = this.hosts.get(host);
    return inventory ? hostName(inventory) : host;
  }
}

function hostThatLeft(id: string): HostInventory {
  return { id, labels: {}, liveness: "left", claims: [], listeners: [] };
}

/** A claim names the slot of its holder, but placement compares ids. */
function withClaimsById(
  host: HostInventory,
  ref: ServiceRef,
  slotted: readonly Instance[],
): HostInventory {
  if (slotted.length === 0 || !hasClaimOf(host.claims, ref)) return host;
  const slots = slotsOn(slotted, host.id);
  const claims = host.claims.map((each) =>
    each.namespace === ref.namespace && each.service === ref.service
      ? { ...each, instance: slots.idOf(each.instance) }
      : each
  );
  return { ...host, claims };
}
