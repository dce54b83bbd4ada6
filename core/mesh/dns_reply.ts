import { type DnsQuery, dnsTypes, headerBytes, isReplyFlag, opcodeFlags } from "./dns_query.ts";

/** A DNS resource record. Names are lists of labels. */
export type DnsRecord =
  /** An A or AAAA record, depending on the length of the address. */
  | { readonly name: readonly string[]; readonly address: Uint8Array }
  /** An SRV record. */
  | {
    readonly name: readonly string[];
    readonly port: number;
    readonly target: readonly string[];
  }
  /** The SOA record of the zone `name`. */
  | { readonly name: readonly string[]; readonly isAuthority: true };

export interface DnsReply {
  readonly code: number;
  /** Whether the name is in the cluster's zone. Sets the authoritative flag. */
  readonly isAuthoritative: boolean;
  readonly answers?: readonly DnsRecord[];
  /** The authority section, whose SOA record gives the TTL of a negative answer. */
  readonly authority?: readonly DnsRecord[];
  /** The additional section. Records that do not fit are omitted. */
  readonly additional?: readonly DnsRecord[];
}

/** The TTL is short, because the set of serving replicas can change at any time. */
const ttlSeconds = 1;

const authoritativeFlag = 0x0400;
const truncatedFlag = 0x0200;
const recursionDesiredFlag = 0x0100;
const classInternet = 1;
const optBytes = 11;
const dnssecOkFlag = 0x8000;
/** UDP size limits: 1,232 bytes avoid fragmentation (DNS flag day 2020), and every client accepts 512 bytes. */
const datagramBytesMax = 1_232;
const datagramBytesMin = 512;
const streamBytesMax = 65_535;
/** Compression pointers have 14 bits. */
const pointerOffsetMax = 0x3fff;

/** Returns the maximum size of the reply to a query. */
export function replyBytesMax({ edns }: DnsQuery, over: "udp" | "tcp"): number {
  if (over === "tcp") return streamBytesMax;
  return Math.min(Math.max(edns?.bytesMax ?? 0, datagramBytesMin), datagramBytesMax);
}

/**
 * Encodes a DNS reply. If the answers do not fit, the reply is truncated and flagged, so that the client retries over
 * TCP.
 */
export function writeReply(query: DnsQuery, reply: DnsReply, bytesMax: number): Uint8Array {
  const { id, flags, question, edns } = query;
  const writer = new MessageWriter(bytesMax - (edns ? optBytes : 0));
  writer.unsigned(id, 2).bytes(new Uint8Array(headerBytes - 2)).bytes(question);
  writer.registerName(query.labels, headerBytes);
  const { answers = [], authority = [], additional = [] } = reply;
  const answered = writer.records(answers);
  const isTruncated = answered < answers.length;
  const authorities = isTruncated ? 0 : writer.records(authority);
  const added = isTruncated ? 0 : writer.records(additional);
  if (edns) writer.opt(reply.code >> 4, edns.isDnssecOk);
  const head = isReplyFlag | (flags & (opcodeFlags | recursionDesiredFlag)) |
    (reply.isAuthoritative ? authoritativeFlag : 0) | (isTruncated ? truncatedFlag : 0) |
    (reply.code & 15);
  const counts = [question.length > 0 ? 1 : 0, answered, authorities, added + (edns ? 1 : 0)];
  return writer.finish([head, ...counts]);
}

/** Writes a DNS message of limited size. A record that does not fit is removed completely. */
class MessageWriter {
  readonly #buffer: Uint8Array;
  readonly #bytesMax: number;
  /** The offsets of the names written so far, for name compression. */
  readonly #names = new Map<string, number>();
  #length = 0;

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
    this.#buffer = new Uint8Array(bytesMax + optBytes);
  }

  /** Writes a big-endian number. Bytes past the end of the buffer are dropped, and `records` detects the overflow. */
  unsigned(value: number, bytes: number): this {
    for (let shift = (bytes - 1) * 8; shift >= 0; shift -= 8) {
      this.#buffer[this.#length++] = value >>> shift;
    }
    return this;
  }

  bytes(value: Uint8Array): this {
    for (const byte of value) this.#buffer[this.#length++] = byte;
    return this;
  }

  /**
   * Registers a name and its suffixes as compression targets. `written` is the number of labels written uncompressed at
   * `start`.
   */
  registerName(labels: readonly string[], start: number, written = labels.length): void {
    let at = start;
    for (let index = 0; index < written && at <= pointerOffsetMax; index++) {
      const key = labels.slice(index).join(".");
      if (!this.#names.has(key)) this.#names.set(key, at);
      at += labels[index].length + 1;
    }
  }

  /** Writes as many records as fit, and returns their number. */
  records(records: readonly DnsRecord[]): number {
    for (const [index, record] of records.entries()) {
      const before = this.#length;
      this.#record(record);
      if (this.#length <= this.#bytesMax) continue;
      this.#length = before;
      for (const [name, at] of this.#names) if (at >= before) this.#names.delete(name);
      return index;
    }
    return records.length;
  }

  /** Writes the OPT record, for which space is reserved. */
  opt(codeHigh: number, isDnssecOk: boolean): void {
    this.unsigned(0, 1).unsigned(dnsTypes.opt, 2).unsigned(datagramBytesMax, 2)
      .unsigned(codeHigh, 1).unsigned(0, 1).unsigned(isDnssecOk ? dnssecOkFlag : 0, 2)
      .unsigned(0, 2);
  }

  /** @param head The 16-bit header fields after the id. */
  finish(head: readonly number[]): Uint8Array {
    const length = this.#length;
    this.#length = 2;
    for (const word of head) this.unsigned(word, 2);
    return this.#buffer.slice(0, length);
  }

  #record(record: DnsRecord): void {
    this.#name(record.name);
    this.unsigned(typeOf(record), 2).unsigned(classInternet, 2).unsigned(ttlSeconds, 4);
    const lengthAt = this.#length;
    this.unsigned(0, 2);
    if ("address" in record) this.bytes(record.address);
    else if ("port" in record) this.#service(record);
    else this.#authority(record.name);
    const end = this.#length;
    this.#length = lengthAt;
    this.unsigned(end - lengthAt - 2, 2);
    this.#length = end;
  }

  /** Writes SRV data with a fixed priority and weight. The target must not be compressed (RFC 2782). */
  #service({ port, target }: Extract<DnsRecord, { port: number }>): void {
    this.unsigned(0, 2).unsigned(1, 2).unsigned(port, 2);
    this.registerName(target, this.#length);
    for (const label of target) this.#label(label);
    this.unsigned(0, 1);
  }

  #authority(zone: readonly string[]): void {
    this.#name(zone);
    this.#name(["hostmaster", ...zone]);
    // Serial, refresh, retry, expire, and the TTL of negative answers.
    for (const value of [1, 3_600, 600, 86_400, ttlSeconds]) this.unsigned(value, 4);
  }

  /** Writes a name, compressing any suffix that the message already contains. */
  #name(labels: readonly string[]): void {
    const start = this.#length;
    for (let index = 0; index < labels.length; index++) {
      const known = this.#names.get(labels.slice(index).join("."));
      if (known !== undefined) {
        this.unsigned(0xc000 | known, 2);
        return this.registerName(labels, start, index);
      }
      this.#label(labels[index]);
    }
    this.unsigned(0, 1);
    this.registerName(labels, start);
  }

  #label(label: string): void {
    this.unsigned(label.length, 1);
    for (let at = 0; at < label.length; at++) this.unsigned(label.charCodeAt(at), 1);
  }
}

export function typeOf(record: DnsRecord): number {
  if ("address" in record) return record.address.length === 4 ? dnsTypes.a : dnsTypes.aaaa;
  return "port" in record ? dnsTypes.srv : dnsTypes.soa;
}
