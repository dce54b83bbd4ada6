import { useEffect, useState } from "preact/hooks";
import { affectsService } from "../api/cluster_events.ts";
import { subscribe } from "../api/event_stream.ts";
import type { GenerationView, LogLine, ServiceRef } from "../api/types.ts";
import { useQuery } from "../api/use_query.ts";
import { serviceApiUrl } from "../change/operations.ts";
import { formatDateTime } from "../format/times.ts";
import { LogLines } from "./log_lines.tsx";
import { TableSection } from "./section.tsx";
import { linesMax, type LoggedLine } from "./use_log.ts";

const releasesMax = 8;

/** A service's newest releases, and the output of its last builds. */
export function Releases({ serviceRef, mayBuild }: { serviceRef: ServiceRef; mayBuild: boolean }) {
  const { value = [], error } = useQuery<GenerationView[]>(serviceApiUrl(serviceRef, "/history"), {
    refetchOn: affectsService(serviceRef),
  });
  const [isOpen, setOpen] = useState(false);
  const rows = value.slice(-releasesMax).toReversed().map((
    { generation, isCurrent, commit, isModified, message, why, summary, changes, by, at },
  ) => [
    `${generation}${isCurrent ? " (current)" : ""}`,
    commit && (
      <code key="commit" title={commit}>{commit.slice(0, 8)}{isModified && ", modified"}</code>
    ),
    message ?? why ?? (summary ?? changes).slice(0, 3).join("; "),
    by,
    formatDateTime(at),
  ]);
  return (
    <TableSection
      title="Releases"
      columns={["Release", "Commit", "Description", "By", "Time"]}
      {...{ rows, error }}
    >
      {mayBuild && (
        <details onToggle={({ currentTarget }) => setOpen(currentTarget.open)}>
          <summary>Output of the last build</summary>
          {isOpen && <BuildLog serviceRef={serviceRef} />}
        </details>
      )}
    </TableSection>
  );
}

function BuildLog({ serviceRef }: { serviceRef: ServiceRef }) {
  const [shown, setShown] = useState({ lines: [] as LoggedLine[], none: "Loading…" });
  const address = serviceApiUrl(serviceRef, `/logs?build=true&lines=${linesMax}`);
  useEffect(() => {
    const lines: LoggedLine[] = [];
    return subscribe<LogLine>(() => address, {
      onConnect: () => lines.length = 0,
      onMessage: (line) => lines.push({ ...line, key: lines.length }),
      onEnd: ([problem]) =>
        setShown({ lines, none: problem?.why ?? problem?.what ?? "The build printed nothing." }),
    });
  }, [address]);
  return <LogLines {...shown} hasNames />;
}
