import { useEffect, useState } from "preact/hooks";
import { agentNowMs } from "../api/agent_clock.ts";
import { formatDateTime, formatDuration } from "../format/times.ts";

const tickMs = 10_000;

/** Shows the time elapsed since `at`, and keeps it up to date. */
export function Age({ at }: { at: string }) {
  const [, setTick] = useState(0);
  useEffect(() => {
    const timer = setInterval(() => setTick((known) => known + 1), tickMs);
    return () => clearInterval(timer);
  }, []);
  return (
    <time dateTime={at} title={formatDateTime(at)}>
      {formatDuration(agentNowMs() - Date.parse(at))}
    </time>
  );
}
