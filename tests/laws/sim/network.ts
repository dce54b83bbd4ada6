/** Routes the requests of simulated witnesses: names, published ports and packet filter rules. */
import type { PathOutcome } from "../../../core/ports/mod.ts";
import { resolveName } from "./container_names.ts";
import type { Namespace } from "./launch.ts";
import type { HostPrograms } from "./programs.ts";
import type { Witness } from "./witness.ts";

export interface NetworkHost {
  readonly address: string;
  readonly programs: HostPrograms;
}

/** A container's network namespace, or `undefined` for an address that no container has. */
type Destination = { readonly host: NetworkHost; readonly namespace: Namespace } | undefined;

export class WitnessNetwork {
  constructor(readonly hosts: readonly NetworkHost[]) {}

  /** Returns the answer of `ADDRESS:PORT` or `NAME:PORT`, or an error that starts with `!`. */
  request(from: NetworkHost, endpoint: string, namespace?: Namespace, login?: string): string {
    const [, name, port] = /^\[?(.*?)\]?(?::([^:]*))?$/.exec(endpoint)!;
    const socket = `tcp/${port}`;
    const to = name === "127.0.0.1" ? from : this.hosts.find(({ address }) => address === name);
    if (namespace && name.includes(":")) return `! ${endpoint}: network unreachable`;
    if (to === from && namespace?.published.has(socket) && !from.programs.hasHairpin(namespace)) {
      return `! ${endpoint}: timed out`;
    }
    if (to) {
      return isAllowed(from, to, port)
        ? answer(listenerOn(to, name, socket), endpoint, login)
        : `! ${endpoint}: blocked`;
    }
    // A client may choose any of a name's addresses.
    const answers = this.#resolve(from, name, namespace)
      .map((each) =>
        answer(each && listenerIn(each.host, each.namespace.name, socket), endpoint, login)
      );
    return answers.find((each) => each.startsWith("!")) ?? answers[0] ??
      `! ${endpoint}: unknown name`;
  }

  /** Returns the answer to a SYN, which no witness sees. */
  probe(from: NetworkHost, address: string, port: number, namespace?: Namespace): PathOutcome {
    if (namespace && address.includes(":")) return "rejected";
    const to = this.hosts.find((each) => each.address === address);
    if (to) {
      return isAllowed(from, to, `${port}`) && listenerOn(to, address, `tcp/${port}`)
        ? "open"
        : "closed";
    }
    const [container] =
      namespace?.networks.some((each) => prefixOf(each.address) === prefixOf(address))
        ? this.#resolve(from, address, namespace)
        : [];
    return container ? "closed" : "silent";
  }

  #resolve(from: NetworkHost, name: string, namespace: Namespace | undefined): Destination[] {
    const fixed = /^[\d.]+$/.test(name) ? name : namespace?.hosts.get(name);
    if (fixed) return [this.#at(fixed)];
    if (!namespace) return [];
    // Networks may be isolated from each other. The parts of an elastic network share the first two bytes of their addresses.
    const isReachable = (address: string): boolean =>
      !address.includes(".") ||
      namespace.networks.some((each) => prefixOf(each.address) === prefixOf(address));
    return resolveName(from.programs.machine.disk, namespace, name)
      .map((each) => isReachable(each) ? this.#at(each) : undefined);
  }

  #at(address: string): Destination {
    return this.hosts.flatMap((host) =>
      namespacesOn(host).map((namespace) => ({ host, namespace }))
    )
      .find(({ namespace }) => namespace.networks.some((each) => each.address === address));
  }
}

function prefixOf(address: string): string {
  return address.split(".").slice(0, 2).join(".");
}

function namespacesOn({ programs }: NetworkHost): Namespace[] {
  return [...new Set(programs.all().flatMap(({ launch }) => launch.namespace ?? []))];
}

function listenerIn(
  { programs }: NetworkHost,
  namespace: string | undefined,
  socket: string,
): Witness | undefined {
  return programs.witnesses().find(({ launch, sockets }) =>
    launch.namespace?.name === namespace && sockets.includes(socket)
  );
}

/** Root's podman redirects a published port only for IPv4. */
function listenerOn(host: NetworkHost, address: string, socket: string): Witness | undefined {
  const owner = namespacesOn(host).find(({ published }) => published.has(socket));
  if (owner && address.includes(":")) return undefined;
  return listenerIn(host, owner?.name, owner?.published.get(socket) ?? socket);
}

function answer(witness: Witness | undefined, endpoint: string, login?: string): string {
  return witness?.answer(login) ?? `! ${endpoint}: connection refused`;
}

function isAllowed(from: NetworkHost, to: NetworkHost, port: string): boolean {
  return from === to || [...to.programs.tables.values()]
    .filter((rules) => rules.includes(`tcp dport ${port} jump`))
    .every((rules) => rules.split(/[\s,;]+/).includes(from.address));
}
