import { formatServiceRef } from "../../../core/base/mod.ts";
import { StatusIcon } from "../components/status_icon.tsx";
import { ServiceName } from "../components/service_name.tsx";
import { serviceUrl } from "../routes.ts";
import { formatNumber } from "../format/numbers.ts";
import type { Row } from "./rows.ts";

/** The header cell of a service's row: status icon, name and number of ready processes. */
export function ServiceHeader({ row }: { row: Row }) {
  return (
    <div class="service-head">
      <a data-stop href={serviceUrl(row.ref)} title={formatServiceRef(row.ref)}>
        <StatusIcon state={row.state} />
        <b>
          <ServiceName serviceRef={row.ref} />
        </b>
      </a>
      <ReadyCount row={row} />
    </div>
  );
}

export function ReadyCount({ row: { ready, wanted, state } }: { row: Row }) {
  if (ready === wanted) return <small>{wanted > 0 ? formatNumber(wanted) : ""}</small>;
  return <small class={`less ${state}`}>{formatNumber(ready)} of {formatNumber(wanted)}</small>;
}
