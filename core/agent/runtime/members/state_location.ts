/** Finds the hosts of the cluster on which the shared state depends. The answer needs no access to the state. */
import { listOf } from "../../../base/mod.ts";
import { ifMissing } from "../../../ports/mod.ts";
import { isShared, type Mount, mountAt } from "../../../store/mod.ts";
import type { AgentPorts } from "../context/agent_ports.ts";
import type { Membership, StateFacts } from "./membership.ts";

/** The machines that store the state, by name or address, and how many of them may be down. */
export interface StateServers {
  readonly machines: readonly string[];
  readonly lossesMax: number;
}

interface Parts extends Pick<AgentPorts, "files" | "stateFiles"> {
  readonly host: string;
  readonly membership: Pick<Membership, "announceState" | "api" | "list" | "stateFacts">;
  readonly state: string;
}

export class StateLocation {
  #bricks: StateServers | undefined;
  #mount: Mount | undefined;
  #isExported = false;

  constructor(private readonly parts: Parts) {}

  get mount(): Mount | undefined {
    return this.#mount;
  }

  /** The bricks of a GlusterFS volume. Only the volume's servers can read them, so the other hosts learn them by gossip. */
  get bricks(): StateServers | undefined {
    const servers = this.#hostFacts().filter(([, { lossesMax }]) => lossesMax !== undefined);
    if (this.#bricks || servers.length === 0) return this.#bricks;
    return { machines: servers.map(([id]) => id).sort(), lossesMax: servers[0][1].lossesMax! };
  }

  set bricks(bricks: StateServers | undefined) {
    const { host, membership } = this.parts;
    this.#bricks = bricks;
    const isServer = bricks?.machines.some((each) => this.hostOf(each) === host);
    membership.announceState({ lossesMax: isServer ? bricks!.lossesMax : undefined });
  }

  /** Reads the mount table. Call it only while the state is mounted. */
  async refresh(): Promise<void> {
    const { files, membership, state, stateFiles } = this.parts;
    const path = await stateFiles.realPath(state);
    const mount = this.#mount = await mountAt(files, path);
    // exportfs(8) lists the active exports in this file, with the path first.
    const exports = await files.readText("/var/lib/nfs/etab").catch(ifMissing(""));
    this.#isExported = exports.split("\n").some((line) =>
      line !== "" && `${path}/`.startsWith(`${line.split("\t")[0]}/`)
    );
    membership.announceState({ isLocal: mount && !isShared(mount) });
  }

  /** The ids of the cluster's hosts that store the state. Empty for a separate file server. */
  get hosts(): string[] {
    const machines = this.bricks?.machines ?? this.#nfsServer();
    const named = new Set(machines.flatMap((each) => this.hostOf(each) ?? []));
    return named.size > 0 ? [...named] : this.#diskOwner();
  }

  /** Returns those of the given hosts without which the state is unreachable, if all of them are down together. */
  neededAmong(down: readonly string[]): string[] {
    const lost = this.hosts.filter((each) => down.includes(each));
    return lost.length > (this.bricks?.lossesMax ?? 0) ? lost : [];
  }

  /** The hosts that are each a single point of failure. */
  get needed(): string[] {
    return this.hosts.flatMap((each) => this.neededAmong([each]));
  }

  #nfsServer(): string[] {
    const { options = [], source = "" } = this.#mount ?? {};
    const address = options.find((each) => each.startsWith("addr="))?.slice("addr=".length);
    return address === undefined ? [] : [address, source.slice(0, source.indexOf(":/"))];
  }

  /** Returns the id of the host with this name or address. */
  hostOf(machine: string): string | undefined {
    const { host, membership } = this.parts;
    if (/^(127\.|::1$)/.test(machine)) return host;
    return membership.list().find(({ id }) =>
      id === machine.split(".")[0] || membership.api(id)?.host === machine
    )?.id;
  }

  /** Returns the facts of the hosts that use the same copy of the state. */
  #hostFacts(): [string, StateFacts][] {
    const { host, membership: { stateFacts } } = this.parts;
    return [...stateFacts].filter(([, { serial }]) => serial === stateFacts.get(host)?.serial);
  }

  /** If several hosts see a local disk, they run on one machine, or share a disk of their hypervisor. */
  #diskOwner(): string[] {
    const [{ host }, current] = [this.parts, this.#hostFacts()];
    const local = current.filter(([, { isLocal }]) => isLocal).map(([id]) => id);
    if (this.#isExported && local.includes(host)) return [host];
    return local.length === 1 && current.some(([, { isLocal }]) => isLocal === false) ? local : [];
  }
}

/** Describes the effect of an outage of the hosts that store the state. */
export function describeStateOutage(hosts: readonly string[]): string {
  return `The shared state is stored on ${listOf(hosts)}. Without the state, ` +
    "running instances keep running, but exclusive instances stop and nothing fails over";
}
