/** The sections for a service's jobs, backups and certificates. */
import { useState } from "preact/hooks";
import { affectsService } from "../api/cluster_events.ts";
import { type ApiError, request } from "../api/request.ts";
import type { BackupView, CertificateView, JobView, ServiceRef } from "../api/types.ts";
import { type Query, useQuery } from "../api/use_query.ts";
import { serviceApiUrl } from "../change/operations.ts";
import { ActionButton } from "../components/action_button.tsx";
import { Problems } from "../components/problems.tsx";
import { formatDateTime } from "../format/times.ts";
import { TableSection } from "./section.tsx";

/** A successful run causes no event. */
const pollMs = 15_000;

function useList<Row>(kind: string, serviceRef: ServiceRef): Query<Row[]> {
  return useQuery<Row[]>(`/v1/${kind}?${new URLSearchParams({ ...serviceRef })}`, {
    refetchOn: affectsService(serviceRef),
    pollMs,
  });
}

function status(text: string, failure: string | undefined) {
  return <>{text}{failure && <p class="failure">{failure}</p>}</>;
}

export function Jobs({ serviceRef }: { serviceRef: ServiceRef }) {
  const { value = [], error, refetch } = useList<JobView>("job", serviceRef);
  const [asked, setAsked] = useState<string>();
  const [refusal, setRefusal] = useState<ApiError>();
  const run = (job: string): void => {
    setAsked(undefined);
    setRefusal(undefined);
    request(serviceApiUrl(serviceRef, `/job/${encodeURIComponent(job)}/run`), {
      method: "POST",
      body: {},
    }).then(refetch, setRefusal);
  };
  const rows = value.map(({ job, schedule, last, next, isStopped }) => [
    job,
    schedule,
    last
      ? status(
        `${last.result}, ${formatDateTime(last.ended ?? last.begun)}`,
        last.result === "failed" ? last.why ?? `exit code ${last.exit}` : undefined,
      )
      : "never",
    isStopped ? "stopped" : next && formatDateTime(next),
    asked === job
      ? (
        <>
          <ActionButton press={() => run(job)}>Run {job} now</ActionButton>
          <ActionButton isQuiet press={() => setAsked(undefined)}>Cancel</ActionButton>
        </>
      )
      : <ActionButton key="run" press={() => setAsked(job)}>Run…</ActionButton>,
  ]);
  return (
    <TableSection
      title="Jobs"
      columns={["Job", "Schedule", "Last run", "Next run", "Action"]}
      {...{ rows, error }}
    >
      {refusal && <Problems problems={refusal.problems} />}
    </TableSection>
  );
}

export function Backups({ serviceRef }: { serviceRef: ServiceRef }) {
  const { value = [], error } = useList<BackupView>("backup", serviceRef);
  const rows = value.map((
    { directory, to, last, why, warning, next, kept },
  ) => [
    directory,
    to,
    status(last ? formatDateTime(last) : "never", why ?? warning),
    next && formatDateTime(next),
    kept.length,
  ]);
  return (
    <TableSection
      title="Backups"
      columns={["Directory", "Destination", "Last backup", "Next backup", "Kept"]}
      {...{ rows, error }}
    />
  );
}

export function Certificates({ serviceRef }: { serviceRef: ServiceRef }) {
  const { value = [], error } = useList<CertificateView>("certificate", serviceRef);
  const rows = value.map((
    { names, state, why, until, next },
  ) => [
    names.join(", "),
    status(state, why),
    until && formatDateTime(until),
    next && formatDateTime(next),
  ]);
  return (
    <TableSection
      title="Certificates"
      columns={["Names", "State", "Valid until", "Next renewal"]}
      {...{ rows, error }}
    />
  );
}
