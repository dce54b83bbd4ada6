import { useContext, useMemo } from "preact/hooks";
import type { InstanceView, ServiceRef } from "../api/types.ts";
import { AppContext } from "../app_context.ts";
import { formatCount, formatNumber } from "../format/numbers.ts";
import { LogLines } from "./log_lines.tsx";
import { linesMax, useLog } from "./use_log.ts";

/** The full-width log view for one instance or all instances, with a text filter. */
export function LogPage({ serviceRef, programs, selected }: {
  serviceRef: ServiceRef;
  programs: readonly InstanceView[];
  selected: InstanceView | undefined;
}) {
  const { route, setParams } = useContext(AppContext);
  const isAll = route.query.get("log") === "all";
  const filter = route.query.get("find") ?? "";
  const lines = useLog(serviceRef, isAll ? undefined : selected?.id);
  const found = useMemo(() => {
    const wanted = filter.toLowerCase();
    return lines.filter(({ text }) => text.toLowerCase().includes(wanted));
  }, [lines, filter]);
  return (
    <section class="log-page" aria-label="Logs">
      <div class="actions">
        <select
          aria-label="Instance"
          value={isAll ? "" : selected?.id}
          onChange={({ currentTarget: { value } }) =>
            setParams(value === "" ? { log: "all" } : { log: "one", at: value })}
        >
          <option value="">All instances</option>
          {programs.map(({ id }) => <option key={id} value={id}>{id}</option>)}
        </select>
        <input
          type="search"
          placeholder="Filter logs"
          aria-label="Filter"
          value={filter}
          onInput={({ currentTarget: { value } }) => setParams({ find: value || undefined }, true)}
        />
        <small>
          {filter
            ? `${formatNumber(found.length)} of ${formatCount(lines.length, "line")}`
            : lines.length === linesMax
            ? `last ${formatNumber(linesMax)} lines`
            : formatCount(lines.length, "line")}
        </small>
        <button
          type="button"
          class="button"
          data-hotkey="Escape"
          onClick={() => setParams({ log: undefined, find: undefined })}
        >
          Close logs
        </button>
      </div>
      <LogLines
        lines={found}
        isWide
        hasNames={isAll}
        none={lines.length > 0 ? "No lines match the filter." : "No logs yet."}
      />
    </section>
  );
}
