import { dnsTypes } from "./dns_query.ts";

/** Options for a DNS query in tests. */
export interface QueryOptions {
  readonly type?: number;
  readonly class?: number;
  readonly flags?: number;
  /** Adds an OPT record with this maximum reply size. */
  readonly bytesMax?: number;
  readonly ednsVersion?: number;
}

/** Encodes a DNS query. */
export function writeQuestion(name: string, options: QueryOptions = {}): Uint8Array {
  const { type = dnsTypes.a, flags = 0x0100, bytesMax, ednsVersion = 0 } = options;
  const word = (value: number) => [value >> 8, value & 255];
  const labels = name.split(".").filter((label) => label !== "")
    .flatMap((label) => [label.length, ...new TextEncoder().encode(label)]);
  const opt = bytesMax === undefined
    ? []
    : [0, ...word(dnsTypes.opt), ...word(bytesMax), 0, ednsVersion, 0x80, 0, 0, 0];
  return Uint8Array.from([
    ...word(0xbeef),
    ...word(flags),
    ...word(1),
    ...word(0),
    ...word(0),
    ...word(opt.length > 0 ? 1 : 0),
    ...labels,
    0,
    ...word(type),
    ...word(options.class ?? 1),
    ...opt,
  ]);
}

/** A decoded DNS reply for tests. Records are strings such as `web.shop.home.khutulun.internal A 10.0.0.1`. */
export interface ReadReply {
  readonly code: number;
  readonly isTruncated: boolean;
  readonly question: string;
  readonly answers: readonly string[];
  readonly authority: readonly string[];
  readonly additional: readonly string[];
}

/** Decodes a DNS reply according to RFC 1035, independently of the encoder under test. */
export function readReply(bytes: Uint8Array): ReadReply {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  let at = 12;
  const nameAt = (start: number): { name: string; end: number } => {
    const length = bytes[start];
    if (length === 0) return { name: "", end: start + 1 };
    if (length >= 0xc0) {
      return { name: nameAt(view.getUint16(start) & 0x3fff).name, end: start + 2 };
    }
    const label = new TextDecoder().decode(bytes.subarray(start + 1, start + 1 + length));
    const rest = nameAt(start + 1 + length);
    return { name: rest.name === "" ? label : `${label}.${rest.name}`, end: rest.end };
  };
  const question = view.getUint16(4) === 0 ? "" : nameAt(at).name;
  if (question !== "") at = nameAt(at).end + 4;
  const record = (): string => {
    const { name, end } = nameAt(at);
    const [type, length] = [view.getUint16(end), view.getUint16(end + 8)];
    const data = end + 10;
    at = data + length;
    if (type === dnsTypes.a) return `${name} A ${bytes.subarray(data, at).join(".")}`;
    if (type === dnsTypes.soa) return `${name} SOA ${nameAt(data).name}`;
    if (type === dnsTypes.opt) return `OPT ${view.getUint16(end + 2)} ${bytes[end + 4]}`;
    if (type === dnsTypes.srv) {
      return `${name} SRV ${view.getUint16(data + 4)} ${nameAt(data + 6).name}`;
    }
    const groups = Array.from({ length: 8 }, (_, i) => view.getUint16(data + 2 * i).toString(16));
    return `${name} AAAA ${groups.join(":")}`;
  };
  const records = (count: number) => Array.from({ length: count }, record);
  const flags = view.getUint16(2);
  return {
    code: flags & 15,
    isTruncated: (flags & 0x0200) !== 0,
    question,
    answers: records(view.getUint16(6)),
    authority: records(view.getUint16(8)),
    additional: records(view.getUint16(10)),
  };
}
