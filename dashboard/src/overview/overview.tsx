import { useContext } from "preact/hooks";
import type { ClusterOverview } from "../api/types.ts";
import { AppContext } from "../app_context.ts";
import { formatNumber } from "../format/numbers.ts";
import { hiddenRowsText, rowsMax, sortRows } from "./rows.ts";
import { OverviewTable } from "./table.tsx";
import { Heatmap } from "./heatmap.tsx";

/** With more hosts than this, column names would be unreadable, so the heat map replaces the table. */
const columnsMax = 12;

/** The cluster overview: one row per service and one column per host, so a failure of either shows as a line. */
export function Overview({ board }: { board: Pick<ClusterOverview, "hosts" | "services"> }) {
  const { route, setParams } = useContext(AppContext);
  const sorted = sortRows(board.services);
  const isOpen = route.query.get("services") === "all" || sorted.length <= rowsMax;
  const shown = isOpen ? sorted : sorted.slice(0, rowsMax);
  const rest = sorted.slice(shown.length);
  const Rows = board.hosts.length > columnsMax ? Heatmap : OverviewTable;
  return (
    <div class="board">
      <Rows hosts={board.hosts} services={shown} total={sorted.length} />
      {rest.length > 0 && (
        <button
          type="button"
          class="rest"
          data-stop
          onClick={() => setParams({ services: "all" })}
        >
          {hiddenRowsText(rest, formatNumber)}
        </button>
      )}
    </div>
  );
}
