import { formatServiceRef } from "../../../core/base/mod.ts";
import type { ClusterOverview, ConnectionView, InstanceView, ServiceRef } from "../api/types.ts";
import { refOf } from "../overview/rows.ts";
import { hostUrl, serviceUrl } from "../routes.ts";

export interface SearchResult {
  readonly kind: "service" | "host" | "port" | "process";
  readonly name: string;
  readonly detail: string;
  readonly to: string;
}

/** The searchable data. The overview is already loaded; instances and connections are fetched when the user types. */
export interface SearchIndex {
  readonly board: Pick<ClusterOverview, "hosts" | "services">;
  readonly instances: readonly InstanceView[];
  readonly connections: readonly ConnectionView[];
}

const resultsMax = 8;
const noMatch = 9;

/** Searches by name, and by the identifiers that an operator has during an incident: port, address or pid. */
export function search(input: string, index: SearchIndex): readonly SearchResult[] {
  const wanted = normalizeQuery(input);
  if (wanted === "") return [];
  const hits: { readonly hit: SearchResult; readonly rank: number }[] = [];
  const add = (hit: SearchResult, ...texts: readonly unknown[]) => {
    const rank = Math.min(...texts.map((text) => rankOf(String(text ?? ""), wanted)));
    if (rank < noMatch) hits.push({ hit, rank });
  };
  for (const service of index.board.services) {
    const ref = refOf(service);
    const name = formatServiceRef(ref);
    add({ kind: "service", name, detail: "", to: serviceUrl(ref) }, name, service.name);
  }
  for (const { name, address } of index.board.hosts) {
    add({ kind: "host", name, detail: address, to: hostUrl(name) }, name, address);
  }
  const holders = new Map(
    index.connections.map((each) => [keyOf(each.ref, each.target), each.source]),
  );
  for (const each of index.instances) {
    const { ref, id, host, runs, attributes: { port, pid } } = each;
    const name = `${formatServiceRef(ref)}/${id}`;
    if (runs) {
      const to = serviceUrl(ref, { at: id });
      add({ kind: "process", name, detail: host && `on ${host}`, to }, id, name, pid);
    } else if (port !== undefined) {
      const holder = holders.get(keyOf(ref, id)) ?? id;
      const more = `reserved by ${formatServiceRef(ref)}/${holder} on ${host}`;
      add(
        { kind: "port", name: String(port), detail: more, to: serviceUrl(ref, { at: holder }) },
        port,
      );
    }
  }
  return hits.toSorted((a, b) => a.rank - b.rank).slice(0, resultsMax).map(({ hit }) => hit);
}

/** Normalises a query. For a pasted `host:port` or URL, returns only the port. */
function normalizeQuery(input: string): string {
  const text = input.trim().toLowerCase();
  const port = text.slice(text.lastIndexOf(":") + 1);
  return text.includes(":") && port !== "" && Number.isInteger(Number(port)) ? port : text;
}

/** Ranks a match: 0 for an exact match, 1 for a prefix, 2 for any other substring. */
function rankOf(text: string, wanted: string): number {
  const at = text.toLowerCase().indexOf(wanted);
  if (at < 0) return noMatch;
  if (text.length === wanted.length) return 0;
  return at === 0 ? 1 : 2;
}

function keyOf({ namespace, service }: ServiceRef, id: string): string {
  return `${namespace}/${service}/${id}`;
}
