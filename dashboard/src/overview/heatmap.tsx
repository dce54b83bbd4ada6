import { useMemo, useRef } from "preact/hooks";
import { formatServiceRef } from "../../../core/base/mod.ts";
import type { OverviewHost, OverviewService, State } from "../api/types.ts";
import { chunksOf, VirtualChunk } from "../components/virtual_chunk.tsx";
import { StatusIcon } from "../components/status_icon.tsx";
import { ServiceName } from "../components/service_name.tsx";
import { serviceUrl } from "../routes.ts";
import { formatCount } from "../format/numbers.ts";
import { nearlyFull } from "./usage_bars.tsx";
import { HostTooltip } from "./host_tooltip.tsx";
import { summarizeService } from "./rows.ts";
import { ReadyCount } from "./service_header.tsx";
import { type CellKind, createStrip, type Strip, stripWidth } from "./strip.ts";
import type { OverviewProps } from "./table.tsx";
import { arrangeHosts, type HostColumns } from "./host_columns.ts";

const chunkRows = 20;
const rowPx = 28;

/**
 * The overview for large clusters: each host is a thin column, so a host that is down shows as a line through all rows.
 */
export function Heatmap({ hosts, services, total }: OverviewProps) {
  const columns = useMemo(() => arrangeHosts(hosts), [hosts]);
  const strip = useMemo(() => createStrip(columns.order.length), [columns]);
  const frame = useRef<HTMLDivElement>(null);
  const gone = strip.draw(columnsWhere(columns, ({ liveness }) => liveness === "dead"), "gone");
  const row = (service: OverviewService) => (
    <HeatmapRow
      key={`${service.namespace} ${service.name}`}
      {...{ service, columns, strip, gone }}
    />
  );
  return (
    <div class="heatmap" ref={frame}>
      <div class="line head">
        <span>{formatCount(total, "service")}</span>
        <span class="groups" aria-hidden="true">
          {columns.groups.map(({ name, size }) => (
            <i key={name} style={{ flexGrow: size }}>{name}</i>
          ))}
        </span>
        <small>{formatCount(hosts.length, "host")}</small>
      </div>
      <NearlyFullRow {...{ columns, strip }} />
      {services.length <= chunkRows ? services.map(row) : chunksOf(services, chunkRows).map(
        (piece, at) => (
          <VirtualChunk
            key={at}
            heightPx={piece.length * rowPx}
            rows={() => piece.map(row)}
          />
        ),
      )}
      <HostTooltip frame={frame} hosts={columns.order} />
    </div>
  );
}

function columnsWhere(
  { order }: HostColumns,
  predicate: (host: OverviewHost) => boolean,
): number[] {
  return order.flatMap((host, at) => predicate(host) ? [at] : []);
}

function HeatmapRow({ service, columns, strip, gone }: {
  service: OverviewService;
  columns: HostColumns;
  strip: Strip;
  gone: string;
}) {
  const row = summarizeService(service);
  const draw = (state: State & CellKind) =>
    strip.draw(
      Object.values(service[state] ?? {}).flat().filter((hostIndex) => hostIndex >= 0)
        .map((hostIndex) => columns.columnOf[hostIndex]),
      state,
    );
  return (
    <a class="line" data-stop href={serviceUrl(row.ref)}>
      <span class="name">
        <StatusIcon state={row.state} />
        <b title={formatServiceRef(row.ref)}>
          <ServiceName serviceRef={row.ref} />
        </b>
      </span>
      <svg
        class="strip"
        viewBox={`0 0 ${stripWidth} 28`}
        preserveAspectRatio="none"
        aria-hidden="true"
      >
        <rect y="4" width={stripWidth} height="20" class="ground" />
        <path class="gone" d={gone} />
        <path class="ready" d={draw("ready")} />
        <path class="waits" d={draw("waits")} />
        <path class="failed" d={draw("failed")} />
      </svg>
      <ReadyCount row={row} />
    </a>
  );
}

/**
 * An extra heat map row that marks hosts whose memory or disk is nearly full, because there is no room for usage bars.
 */
function NearlyFullRow({ columns, strip }: { columns: HostColumns; strip: Strip }) {
  const found = columnsWhere(
    columns,
    ({ load, liveness }) =>
      load !== undefined && !liveness && Math.max(load.memory, load.disk) > nearlyFull,
  );
  if (found.length === 0) return null;
  return (
    <div class="line full">
      <span>memory or disk nearly full</span>
      <svg
        class="strip"
        viewBox={`0 0 ${stripWidth} 28`}
        preserveAspectRatio="none"
        aria-hidden="true"
      >
        <path class="waits" d={strip.draw(found, "near")} />
      </svg>
      <small>{formatCount(found.length, "host")}</small>
    </div>
  );
}
