import { formatBytes } from "../../../core/base/mod.ts";
import type { ServiceRef, UsageView } from "../api/types.ts";
import { useQuery } from "../api/use_query.ts";
import { formatCount, formatPercent } from "../format/numbers.ts";
import { TableSection } from "./section.tsx";

const pollMs = 10_000;
const rowsMax = 30;

/** The measured use of a service's instances. Hosts measure only while the page is visible. */
export function Usage({ serviceRef: { namespace, service } }: { serviceRef: ServiceRef }) {
  const { value, error } = useQuery<UsageView>(`/v1/usage/${namespace}?service=${service}`, {
    pollMs,
    refetchOn: () => false,
  });
  // Old figures would look current.
  const { instances = [], problems = [] } = error ? {} : value ?? {};
  const hidden = instances.length - rowsMax;
  const shown = hidden > 0
    ? instances.toSorted((a, b) => (b.memoryBytes ?? 0) - (a.memoryBytes ?? 0)).slice(0, rowsMax)
    : instances;
  const bytes = (amount: number | undefined) =>
    amount === undefined ? undefined : formatBytes(amount);
  const notes = [
    ...problems.map(({ what }) => what),
    ...hidden > 0 ? [`and ${formatCount(hidden, "instance")} with less memory`] : [],
  ];
  return (
    <TableSection
      title="Usage"
      error={error}
      columns={["Instance", "Host", "CPU", "Memory", "Restarts", "Size"]}
      rows={shown.map((
        { instance, host, cpus, memoryBytes, restarts, sizeBytes },
      ) => [
        instance,
        host,
        cpus === undefined ? undefined : formatPercent(cpus),
        bytes(memoryBytes),
        restarts,
        bytes(sizeBytes),
      ])}
    >
      {notes.length > 0 && notes.map((each) => <p key={each}>{each}</p>)}
    </TableSection>
  );
}
