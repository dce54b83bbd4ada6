import { useEffect, useState } from "preact/hooks";
import { formatServiceRef } from "../../../core/base/mod.ts";
import { ApiError, request } from "../api/request.ts";
import type { RehearsalView } from "../api/types.ts";
import { Problems } from "../components/problems.tsx";
import { formatList, sentence } from "../format/text.ts";
import { formatCount } from "../format/numbers.ts";

const shownMax = 12;
/** Time limit for the preview, because placing all instances of a large cluster is slow. */
const withinMs = 10_000;

/** Previews where a host's instances would move if the host were marked as lost. */
export function HostLossPreview({ host }: { host: string }) {
  const [view, setView] = useState<RehearsalView>();
  const [error, setError] = useState<ApiError>();
  useEffect(() => {
    const body = { lose: [host], isGivenUp: true, withinMs };
    request<RehearsalView>("/v1/rehearsal", { method: "POST", body }).then(setView, (error) => {
      if (!(error instanceof ApiError)) throw error;
      setError(error);
    });
  }, [host]);
  if (error) return <Problems problems={error.problems} />;
  if (!view) return <p class="sum" aria-busy="true">Computing new placements…</p>;
  const { instances, problems } = view;
  if (problems.length > 0) return <Problems problems={problems} />;
  if (instances.length === 0) return <p class="sum">This host has no instances.</p>;
  return (
    <ul class="placements">
      {instances.slice(0, shownMax).map(({ ref, instance, to, fate, why }) => (
        <li key={`${formatServiceRef(ref)}/${instance}`}>
          <b>{formatServiceRef(ref)}/{instance}</b>{" "}
          {fate === "moves" ? `will move to ${formatList(to)}` : `will wait: ${sentence(why)}`}
        </li>
      ))}
      {instances.length > shownMax && (
        <li>and {formatCount(instances.length - shownMax, "more", "more")}</li>
      )}
    </ul>
  );
}
