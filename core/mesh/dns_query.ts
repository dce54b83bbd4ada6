/** DNS response codes (RFC 1035, section 4.1.1; RFC 6891, section 9). */
export const dnsCodes = {
  noError: 0,
  malformed: 1,
  failed: 2,
  noSuchName: 3,
  notImplemented: 4,
  refused: 5,
  ednsVersion: 16,
} as const;

/** DNS record and query types. */
export const dnsTypes = { a: 1, soa: 6, aaaa: 28, srv: 33, opt: 41, any: 255 } as const;

/** A parsed DNS query (RFC 1035, section 4). */
export interface DnsQuery {
  readonly id: number;
  /** The flags field of the header. The reply echoes some of the flags. */
  readonly flags: number;
  /** The response code, if the query is malformed or unsupported. */
  readonly fault?: number;
  /** The lowercased labels of the name, without the root label. */
  readonly labels: readonly string[];
  readonly type: number;
  /** The raw question section, which the reply echoes unchanged. */
  readonly question: Uint8Array;
  /**
   * The query's OPT record (RFC 6891). The reply must include an OPT record too, or resolvers assume that the server
   * lacks EDNS.
   */
  readonly edns?: { readonly bytesMax: number; readonly isDnssecOk: boolean };
}

export const headerBytes = 12;
export const isReplyFlag = 0x8000;
export const opcodeFlags = 0x7800;
const classInternet = 1;
const classAny = 255;
const labelBytesMax = 63;
const nameBytesMax = 255;
const dnssecOkFlag = 0x8000;

/**
 * Parses a DNS query. A malformed or unsupported query has `fault` set. Returns `undefined` for a message that must be
 * dropped, such as a reply: answering replies could cause an endless loop.
 */
export function readQuery(bytes: Uint8Array): DnsQuery | undefined {
  if (bytes.length < headerBytes) return undefined;
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  const [id, flags] = [view.getUint16(0), view.getUint16(2)];
  if (flags & isReplyFlag) return undefined;
  const bare = { id, flags, labels: [], type: 0, question: new Uint8Array(0) };
  if (flags & opcodeFlags) return { ...bare, fault: dnsCodes.notImplemented };
  const name = view.getUint16(4) === 1 ? readLabels(bytes, headerBytes) : undefined;
  if (name === undefined || name.end + 4 > bytes.length) {
    return { ...bare, fault: dnsCodes.malformed };
  }
  const end = name.end + 4;
  const query = {
    ...bare,
    labels: name.labels,
    type: view.getUint16(name.end),
    question: bytes.slice(headerBytes, end),
  };
  const records = view.getUint16(6) + view.getUint16(8) + view.getUint16(10);
  const opt = findOpt(view, end, records);
  if (opt === "malformed") return { ...query, fault: dnsCodes.malformed };
  const questionClass = view.getUint16(name.end + 2);
  const isKnownClass = questionClass === classInternet || questionClass === classAny;
  const fault = opt && opt.version > 0
    ? dnsCodes.ednsVersion
    : isKnownClass
    ? undefined
    : dnsCodes.refused;
  return { ...query, ...(opt && { edns: opt }), ...(fault !== undefined && { fault }) };
}

/** Reads an uncompressed name, as required in the question section. */
function readLabels(bytes: Uint8Array, start: number) {
  const labels: string[] = [];
  for (let at = start; at < bytes.length;) {
    const length = bytes[at++];
    if (length === 0) return { labels, end: at };
    const next = at + length;
    // The root label needs one more byte.
    if (length > labelBytesMax || next - start >= nameBytesMax) return undefined;
    labels.push(String.fromCharCode(...bytes.subarray(at, next)).toLowerCase());
    at = next;
  }
  return undefined;
}

/** Finds the OPT record among the records after the question section. */
function findOpt(view: DataView, start: number, records: number) {
  let at = start;
  for (let left = records; left > 0; left--) {
    const name = at;
    at = skipName(view, at);
    if (at + 10 > view.byteLength) return "malformed";
    const type = view.getUint16(at);
    const end = at + 10 + view.getUint16(at + 8);
    if (end > view.byteLength) return "malformed";
    if (type === dnsTypes.opt && view.getUint8(name) === 0) {
      return {
        bytesMax: view.getUint16(at + 2),
        version: view.getUint8(at + 5),
        isDnssecOk: (view.getUint16(at + 6) & dnssecOkFlag) !== 0,
      };
    }
    at = end;
  }
  return undefined;
}

/**
 * Returns the offset after a possibly compressed name. If the name is truncated, the offset is at or past the end of
 * the message.
 */
function skipName(view: DataView, start: number): number {
  let at = start;
  while (at < view.byteLength) {
    const length = view.getUint8(at);
    if (length === 0) return at + 1;
    if (length > labelBytesMax) return at + 2;
    at += 1 + length;
  }
  return at;
}
