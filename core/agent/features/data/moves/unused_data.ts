/**
 * The part of `service delete --volumes` that no step covers: data that was set aside or kept earlier, which may be on hosts
 * without an instance of the service.
 */
import {
  formatServiceRef,
  message,
  type Problem,
  problem,
  type ServiceRef,
  suggest,
  withParts,
} from "../../../../base/mod.ts";
import type { Store } from "../../../../store/mod.ts";
import { listKept } from "../../../services/data/kept_data.ts";
import { listSetAside } from "../../../services/data/set_aside.ts";
import type { DataHandler } from "./data_handler.ts";

const namedMax = 10;

/** Returns a warning that lists the data for a dry run. */
export async function previewUnusedData(store: Store, ref: ServiceRef): Promise<Problem[]> {
  const aside = (await listSetAside(store, ref)).filter(({ purging }) => !purging);
  const kept = (await listKept(store, ref)).filter(({ isMade }) => isMade);
  const places = [...aside.map(({ aside, host }) => ({ path: aside, host })), ...kept];
  return purgeWarnings(ref, places, { isDryRun: true });
}

function purgeWarnings(
  ref: ServiceRef,
  directories: readonly { readonly host: string; readonly path?: string }[],
  { isDryRun }: { readonly isDryRun: boolean },
): Problem[] {
  if (directories.length === 0) return [];
  const places = directories.map(({ host, path }) => `"${path}" on host "${host}"`);
  const more = places.length > namedMax ? ` and ${places.length - namedMax} more` : "";
  const verb = isDryRun ? "would be" : "is";
  return [problem("AGENT_DATA_PURGED", {
    severity: "warning",
    what: `The set-aside and kept data of "${formatServiceRef(ref)}" ${verb} deleted too`,
    why: `--volumes also deletes ${places.slice(0, namedMax).join(", ")}${more}`,
    ...(isDryRun && { fix: "To keep that data, use --purge instead of --volumes" }),
  })];
}

/** Returns a warning that lists the deleted data, and a warning for each host that could not be reached. Such a host must not block the deletion. */
export async function purgeUnusedData(
  data: Pick<DataHandler, "purge">,
  ref: ServiceRef,
): Promise<Problem[]> {
  const { problems, purged } = await data.purge({ ...ref, volumes: true });
  const command = suggest(`data purge ${formatServiceRef(ref)} --volumes --confirm`);
  // The command lists the directories that stay, once the hosts have removed the service.
  const unreached = problems.filter(({ code }) => code !== "AGENT_DATA_KEPT").map((each) =>
    withParts({
      ...each,
      severity: "warning",
      fix: message("When the host is reachable, run: ", command),
    })
  );
  return [...purgeWarnings(ref, purged, { isDryRun: false }), ...unreached];
}
