import { formatServiceRef } from "../../core/base/mod.ts";
import type { ClusterOverview } from "./api/types.ts";
import type { Route } from "./routes.ts";

/** Returns the tab's title. The number of problems comes first, because narrow tabs truncate the title. */
export function titleOf({ ref, host }: Route, board: ClusterOverview | undefined): string {
  const causes = board?.causes.length ?? 0;
  const subject = ref ? formatServiceRef(ref) : host;
  const cluster = board?.cluster.name ?? "Khutulun";
  return `${causes > 0 ? `(${causes}) ` : ""}${subject ? `${subject} – ` : ""}${cluster}`;
}
