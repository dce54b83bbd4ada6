import { livenessText } from "../../../core/base/mod.ts";
import type { OverviewHost, OverviewService } from "../api/types.ts";
import { chunksOf, VirtualChunk } from "../components/virtual_chunk.tsx";
import { StatusIcon } from "../components/status_icon.tsx";
import { hostUrl, serviceUrl } from "../routes.ts";
import { worstOf } from "../states.ts";
import { formatCount } from "../format/numbers.ts";
import { UsageBars } from "./usage_bars.tsx";
import { type Chip, chipsOf, summarizeService } from "./rows.ts";
import { ServiceHeader } from "./service_header.tsx";

export interface OverviewProps {
  readonly hosts: readonly OverviewHost[];
  readonly services: readonly OverviewService[];
  /** The number of services, including hidden services. */
  readonly total: number;
}

/** With more hosts than this, the table uses narrow columns with rotated names. */
const wideColumnsMax = 7;
const chunkRows = 20;
const rowPx = 46;

/** The overview for small clusters: a table with one column per host, whose cells name the nodes that run there. */
export function OverviewTable({ hosts, services, total }: OverviewProps) {
  const hasUnplaced = services.some((each) => chipsOf(each).has(-1));
  const hostIndexes = [...hosts.keys(), ...hasUnplaced ? [-1] : []];
  const row = (service: OverviewService) => (
    <Row key={`${service.namespace} ${service.name}`} {...{ service, hosts, hostIndexes }} />
  );
  return (
    <table class={hosts.length > wideColumnsMax ? "narrow" : ""}>
      <thead>
        <tr>
          <th scope="col" class="corner">{formatCount(total, "service")}</th>
          {hosts.map((host) => <HostHeader key={host.name} host={host} />)}
          {hasUnplaced && (
            <th scope="col" class="unplaced">
              <div class="cell">not placed</div>
            </th>
          )}
        </tr>
      </thead>
      {services.length <= chunkRows ? <tbody>{services.map(row)}</tbody> : chunksOf(
        services,
        chunkRows,
      ).map((piece, at) => (
        <VirtualChunk
          key={at}
          isTable
          heightPx={piece.length * rowPx}
          rows={() => piece.map(row)}
        />
      ))}
    </table>
  );
}

function HostHeader({ host }: { host: OverviewHost }) {
  const { name, address, liveness, cordoned, drained, load, restarting } = host;
  const state = liveness
    ? livenessText(liveness, restarting)
    : drained
    ? "drained"
    : cordoned
    ? "cordoned"
    : undefined;
  return (
    <th scope="col" class={liveness === "dead" ? "gone" : ""}>
      <div class="cell">
        <a href={hostUrl(name)} title={`${name} ${address}`}>{name}</a>
        <small class={state ? "state" : ""}>{state ?? address}</small>
        {load && liveness !== "dead" && <UsageBars usage={load} />}
      </div>
    </th>
  );
}

function Row({ service, hosts, hostIndexes }: {
  service: OverviewService;
  hosts: readonly OverviewHost[];
  hostIndexes: readonly number[];
}) {
  const row = summarizeService(service);
  const cells = chipsOf(service);
  return (
    <tr>
      <th scope="row">
        <ServiceHeader row={row} />
      </th>
      {hostIndexes.map((hostIndex) => {
        const host = hosts[hostIndex]?.name;
        const chips = cells.get(hostIndex) ?? [];
        return (
          <td
            key={hostIndex}
            data-host={host ?? "not placed"}
            class={chips.length === 0 ? "none" : ""}
          >
            <div class="cell">
              {chips.map((chip) => (
                <ChipLink
                  key={chip.node}
                  chip={chip}
                  to={serviceUrl(row.ref, { node: chip.node, on: host })}
                />
              ))}
            </div>
          </td>
        );
      })}
    </tr>
  );
}

/** Up to this many instances get one status icon each. Larger groups show one icon and a count. */
const iconsMax = 6;

function ChipLink({ chip: { node, states }, to }: { chip: Chip; to: string }) {
  const marks = states.slice(0, states.length > iconsMax ? 1 : iconsMax);
  return (
    <a class={`chip ${worstOf(states)}`} href={to} title={node}>
      <span class="node">{node}</span>
      <span class="marks">
        {marks.map((state, at) => <StatusIcon key={at} state={state} size={10} />)}
        {states.length > iconsMax && `×${states.length}`}
      </span>
    </a>
  );
}
