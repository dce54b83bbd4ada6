import { useContext } from "preact/hooks";
import type { ClusterOverview, ServiceRef } from "../api/types.ts";
import { AppContext } from "../app_context.ts";
import { ServiceName } from "../components/service_name.tsx";
import { StatusIcon } from "../components/status_icon.tsx";
import { chunksOf, VirtualChunk } from "../components/virtual_chunk.tsx";
import { linkOf } from "../format/links.ts";
import { formatCount, formatNumber } from "../format/numbers.ts";
import { serviceUrl } from "../routes.ts";

/** The number of sites that the list shows until the user expands it. More would push the services off the screen. */
const rowsMax = 6;
const chunkRows = 50;
const rowPx = 37;

type Groups = NonNullable<ClusterOverview["sites"]>;

interface SiteRow extends Omit<Groups[number], "urls"> {
  readonly url: string;
}

/** Lists the sites, each with whether it is served. Failing sites come first, and the sites of stopped services last. */
export function SiteList({ groups }: { groups: Groups }) {
  const { route, setParams } = useContext(AppContext);
  const rank = ({ state }: SiteRow): number =>
    ["failed", "degraded", "waits", "ready", "stopped"].indexOf(state);
  const rows = groups.flatMap(({ urls, ...rest }) => urls.map((url): SiteRow => ({ ...rest, url })))
    .sort((a, b) => rank(a) - rank(b) || a.url.localeCompare(b.url));
  const shown = route.query.get("sites") === "all" ? rows : rows.slice(0, rowsMax);
  const hidden = rows.slice(shown.length);
  const render = (chunk: readonly SiteRow[]) => (
    <ul>{chunk.map((row) => <Site key={`${nameOf(row.ref)} ${row.url}`} row={row} />)}</ul>
  );
  return (
    <section class="board sites" aria-label="Sites">
      <h2>{formatCount(rows.length, "site")}, {describeServed(rows)}</h2>
      {shown.length <= chunkRows
        ? render(shown)
        : chunksOf(shown, chunkRows).map((chunk, at) => (
          <VirtualChunk
            key={at}
            heightPx={chunk.length * rowPx}
            rows={() => render(chunk)}
          />
        ))}
      {hidden.length > 0 && (
        <button
          type="button"
          class="rest"
          data-stop
          onClick={() => setParams({ sites: "all" })}
        >
          {formatNumber(hidden.length)} more, {describeServed(hidden)}
        </button>
      )}
    </section>
  );
}

function Site({ row: { cause, ref, state, url } }: { row: SiteRow }) {
  const href = url.includes("*") ? undefined : linkOf(url);
  const name = url.replace("https://", "");
  const shown = state === "degraded" ? "failed" : state;
  const verdict = state === "degraded" ? "Degraded" : "Not served";
  return (
    <li class={shown}>
      <StatusIcon state={shown} isNamed={false} />
      <b>{href ? <a href={href} rel="noreferrer" target="_blank">{name}</a> : name}</b>
      <a class="owner" href={serviceUrl(ref)}>
        <ServiceName serviceRef={ref} />
      </a>
      <span class="verdict" dir="auto">
        {state === "ready" ? "Served" : `${verdict}: ${cause}`}
      </span>
    </li>
  );
}

function describeServed(rows: readonly SiteRow[]): string {
  const degraded = rows.filter(({ state }) => state === "degraded").length;
  const unserved = rows.filter(({ state }) => state !== "ready").length - degraded;
  const counts = [
    ...unserved > 0 ? [`${formatNumber(unserved)} not served`] : [],
    ...degraded > 0 ? [`${formatNumber(degraded)} degraded`] : [],
  ];
  if (counts.length > 0) return counts.join(", ");
  return rows.length === 1 ? "served" : "all served";
}

function nameOf({ namespace, service }: ServiceRef): string {
  return `${namespace}/${service}`;
}
