import type { Problem } from "./api/types.ts";
import type { Connection } from "./api/use_connection.ts";
import { sentence } from "./format/text.ts";
import { formatTimeWithSeconds } from "./format/times.ts";

/** Banners that warn if the dashboard is disconnected, or if the agent cannot reach shared storage. */
export function StatusBanners(
  { connection, isolated }: { connection: Connection; isolated: Problem | undefined },
) {
  return (
    <div role="status" class="bars">
      {!connection.isLive && (
        <p class="bar">
          <b>{sentence(connection.why?.what ?? "")}</b> Showing data from{" "}
          {formatTimeWithSeconds(connection.lastContactMs)}. Services keep running.{" "}
          {connection.why?.fix}
        </p>
      )}
      {connection.isLive && isolated && (
        <p class="bar">
          <b>{sentence(isolated.what)}</b> Services keep running, but changes are disabled.{" "}
          {isolated.fix}
        </p>
      )}
    </div>
  );
}
