import {
  assert,
  defaultNamespace,
  formatServiceRef,
  isDnsLabel,
  parseIp,
  type ServiceRef,
} from "../base/mod.ts";
import { dnsCodes, type DnsQuery, dnsTypes } from "./dns_query.ts";
import { type DnsRecord, type DnsReply, typeOf } from "./dns_reply.ts";
import type { NamedReplicas, NamedService } from "./dns_names.ts";

/** The data that must be loaded to answer a DNS query. */
export interface NameSubject {
  /** The services that the queried name may refer to. */
  readonly services: readonly ServiceRef[];
  /** A single label, which may be the name of a host or a namespace. */
  readonly alone?: string;
}

/** The data loaded for a `NameSubject`. */
export interface KnownNames {
  /** The services that exist, keyed by `formatServiceRef`. */
  readonly services: ReadonlyMap<string, NamedService>;
  /** The address of the host with the queried name. */
  readonly address?: string;
  readonly isNamespace?: boolean;
}

/**
 * The maximum number of addresses per answer. Eight fit into 512 bytes, and older musl versions do not retry over TCP.
 */
const addressesMax = 8;

/** The parent zone of all clusters. The top-level domain `internal` is reserved for private use. */
const parentZone = ["khutulun", "internal"];

/**
 * The records of a name: `undefined` if the name does not exist, and empty if it exists only as a suffix of other
 * names.
 */
type Found = readonly DnsRecord[] | undefined;

/** The DNS zone of a cluster, with names such as `web.shop.home.khutulun.internal`. */
export class Zone {
  readonly #labels: readonly string[];

  constructor(cluster: string) {
    this.#labels = [cluster.toLowerCase(), ...parentZone];
  }

  get name(): string {
    return this.#labels.join(".");
  }

  /** Returns the fully qualified name for the label of a node or replica. */
  nameOf(label: string, ref: ServiceRef): string {
    return this.#fullName(label, ref).join(".");
  }

  /** Returns the services, host or namespace that must be loaded to answer a query. */
  subjectOf(query: DnsQuery): NameSubject {
    const { path } = this.#read(query) ?? {};
    // Query labels can contain arbitrary bytes, but only valid DNS labels can match a name.
    const mayBe = path && path.length > 0 && path.length <= 3 && path.every(isDnsLabel);
    if (!mayBe) return { services: [] };
    const [first, second = defaultNamespace, third] = path;
    if (path.length === 1) return { services: [refOf(first)], alone: first };
    // `web.shop` is either node `web` of service `shop`, or service `web` in namespace `shop`.
    if (path.length === 2) return { services: [refOf(second), refOf(first, second)] };
    return { services: [refOf(second, third)] };
  }

  /**
   * Answers a DNS query.
   *
   * @param known `undefined` if shared storage has never been reachable. The reply is then SERVFAIL rather than
   * NXDOMAIN.
   * @param turn A number from 0 to 1 that differs per query and rotates the answers (round robin).
   */
  answer(query: DnsQuery, known: KnownNames | undefined, turn: number): DnsReply {
    if (query.fault !== undefined) return { code: query.fault, isAuthoritative: false };
    const asked = this.#read(query);
    if (asked === undefined) return { code: dnsCodes.refused, isAuthoritative: false };
    if (known === undefined) return { code: dnsCodes.failed, isAuthoritative: false };
    const found = this.#find(query, asked, known);
    const isRequestedType = (record: DnsRecord) =>
      query.type === dnsTypes.any || query.type === typeOf(record);
    const answers = rotated(found?.filter(isRequestedType) ?? [], turn);
    const authority = answers.length === 0
      ? [{ name: this.#labels, isAuthority: true } as const]
      : [];
    return {
      code: found === undefined ? dnsCodes.noSuchName : dnsCodes.noError,
      isAuthoritative: true,
      answers: answers.some((each) => "address" in each) ? answers.slice(0, addressesMax) : answers,
      authority,
      additional: this.#targets(answers, known),
    };
  }

  /**
   * Strips the zone from the queried name and splits off SRV labels (`_http._tcp`). Returns `undefined` for names in
   * other zones.
   */
  #read({ labels }: DnsQuery): QueriedName | undefined {
    const length = labels.length - this.#labels.length;
    if (length < 0 || this.#labels.some((label, at) => labels[length + at] !== label)) {
      return undefined;
    }
    const own = labels.slice(0, length);
    const first = own.findIndex((label) => !label.startsWith("_"));
    const at = first < 0 ? own.length : first;
    return { port: own.slice(0, at), path: own.slice(at) };
  }

  #find({ labels }: DnsQuery, { port, path }: QueriedName, known: KnownNames): Found {
    if (path.length === 0) {
      return port.length === 0 ? [{ name: this.#labels, isAuthority: true }] : undefined;
    }
    const [first, second, third] = path;
    if (path.length === 1 && port.length === 0) {
      if (known.address !== undefined) return addressRecords(labels, [known.address]);
      return known.isNamespace || serviceIn(known, refOf(first)) ? [] : undefined;
    }
    if (path.length < 2 || path.length > 3) return undefined;
    const ref = refOf(second, third);
    const named = serviceIn(known, ref)?.names.get(first);
    if (named !== undefined) {
      return port.length === 0
        ? addressRecords(labels, named.copies.map(({ address }) => address))
        : this.#ports(labels, port, ref, named);
    }
    const isService = path.length === 2 && port.length === 0 &&
      serviceIn(known, refOf(first, second)) !== undefined;
    return isService ? [] : undefined;
  }

  /** Returns the SRV records for a port, which is queried as `_http._tcp`. */
  #ports(
    name: readonly string[],
    asked: readonly string[],
    ref: ServiceRef,
    { copies, ports }: NamedReplicas,
  ): Found {
    const protocol = asked.at(-1);
    if (asked.length > 2 || (protocol !== "_tcp" && protocol !== "_udp")) return undefined;
    if (asked.length === 1) return [];
    const label = asked[0].slice(1);
    if (!ports.has(label)) return undefined;
    return copies.flatMap(({ label: copy, ports }) => {
      const port = ports.get(label);
      return port === undefined ? [] : [{ name, port, target: this.#fullName(copy, ref) }];
    });
  }

  /** Returns the address records of the SRV targets, which saves the client further queries. */
  #targets(answers: readonly DnsRecord[], known: KnownNames): DnsRecord[] {
    return answers.flatMap((answer) => {
      if (!("port" in answer)) return [];
      const [copy, service, namespace] = answer.target.slice(0, -this.#labels.length);
      const named = serviceIn(known, refOf(service, namespace))?.names.get(copy);
      return addressRecords(answer.target, named?.copies.map(({ address }) => address) ?? []);
    });
  }

  #fullName(label: string, { namespace, service }: ServiceRef): string[] {
    const place = namespace === defaultNamespace ? [service] : [service, namespace];
    return [label, ...place, ...this.#labels];
  }
}

interface QueriedName {
  readonly port: readonly string[];
  readonly path: readonly string[];
}

function refOf(service: string, namespace: string = defaultNamespace): ServiceRef {
  return { namespace, service };
}

function serviceIn({ services }: KnownNames, ref: ServiceRef): NamedService | undefined {
  return services.get(formatServiceRef(ref));
}

/** Returns one record per distinct IP address. Hosts whose address is a DNS name are skipped. */
function addressRecords(name: readonly string[], addresses: readonly string[]): DnsRecord[] {
  return [...new Set(addresses)].map((each) => ({ name, address: parseIp(each) }))
    .filter(({ address }) => address.length > 0);
}

function rotated<T>(list: readonly T[], turn: number): readonly T[] {
  assert(turn >= 0 && turn < 1, "the rotation is at least 0 and below 1");
  const start = Math.floor(turn * list.length);
  return [...list.slice(start), ...list.slice(0, start)];
}
