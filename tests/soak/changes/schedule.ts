/**
 * Selects the changes by an administrator. Every second change is a firewall rule. The other kinds, and the traffic that the rules
 * match, rotate from a start that depends on the seed, so that four consecutive seeds of 40 operations cover all of them.
 */
import type { SeededRandom } from "../../../core/sim/mod.ts";
import { hosts, type Operations } from "../operations.ts";
import type { Step } from "../steps.ts";
import type { Storage } from "../storages.ts";
import { dropRule, traffics } from "./drop_rules.ts";
import { clone, reinstall } from "./machine_changes.ts";
import {
  addVpnRoutes,
  changeAddress,
  changeResolver,
  disableForwarding,
  dropForwardedByPolicy,
  killDnsServer,
  resetPodman,
  startNftables,
  startUnderUdpSender,
} from "./network_changes.ts";
import {
  changeTimeZone,
  emptyTmp,
  makeReadOnly,
  slowDownCheck,
  uncordonAfterDeploy,
} from "./other_changes.ts";

const rotating = {
  "nftables": startNftables,
  "time-zone": changeTimeZone,
  "reinstall": reinstall,
  "udp": startUnderUdpSender,
  "route": addVpnRoutes,
  "forwarding": disableForwarding,
  "spread": uncordonAfterDeploy,
  "podman-reset": resetPodman,
  "resolver": changeResolver,
  "clone": clone,
  "dns-server": killDnsServer,
  "tmp": emptyTmp,
  "address": changeAddress,
  "slow-check": slowDownCheck,
  "forward-policy": dropForwardedByPolicy,
  "read-only": makeReadOnly,
} as const;

export type ChangeKind = keyof typeof rotating | "rule";

const rotatingKinds = Object.keys(rotating) as ChangeKind[];
export const changeKinds: readonly ChangeKind[] = ["rule", ...rotatingKinds];

/** The number of rules in 40 operations, and of the other changes. */
const shiftPerSeed = 5;

/** The long operations have even numbers. */
export function isChangeAt(number: number): boolean {
  return number % 4 === 3;
}

interface ChangeOptions {
  readonly seed: number;
  readonly storage: Storage;
  /** The kinds to take in turn. If absent or empty, the seed selects them. */
  readonly kinds?: readonly ChangeKind[];
}

export class Changes {
  #count = 0;
  #rules = 0;

  constructor(
    private readonly random: SeededRandom,
    private readonly operations: Operations,
    private readonly options: ChangeOptions,
  ) {}

  /** Returns the next change, as the step with the given number. */
  next(number: number): Step {
    const { operations, options: { storage }, random } = this;
    const victim = random.pick(hosts);
    const observer = random.pick(hosts.filter((each) => each !== victim));
    const third = hosts.find((each) => each !== victim && each !== observer)!;
    const context = { random, operations, storage, number, victim, observer, third };
    const kind = this.#nextKind();
    // A new machine would have to join the storage first.
    const isPossible = !storage.isOnHosts || kind !== "reinstall" && kind !== "clone";
    return kind !== "rule" && isPossible
      ? rotating[kind](context)
      : dropRule(context, this.#rotate(traffics, this.#rules++));
  }

  #nextKind(): ChangeKind {
    const { kinds = [] } = this.options;
    const count = this.#count++;
    if (kinds.length > 0) return kinds[count % kinds.length];
    return count % 2 === 0 ? "rule" : this.#rotate(rotatingKinds, (count - 1) / 2);
  }

  #rotate<Item>(items: readonly Item[], count: number): Item {
    return items[(this.options.seed * shiftPerSeed + count) % items.length];
  }
}
