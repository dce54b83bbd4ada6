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
  const places = [
    ...aside.map(({ aside, host }) => `"${aside}" on host "${host}"`),
    ...kept.map(({ path, host }) => `"${path}" on host "${host}"`),
  ];
  if (places.length === 0) return [];
  const more = places.length > namedMax ? ` and ${places.length - namedMax} more` : "";
  return [problem("AGENT_DATA_PURGED", {
    severity: "warning",
    what: `The set-aside and kept data of "${formatServiceRef(ref)}" would be deleted too`,
    why: `--volumes also deletes ${places.slice(0, namedMax).join(", ")}${more}`,
    fix: "To keep that data, use --purge instead of --volumes",
  })];
}

/** Returns a warning for each host that could not be reached. Such a host must not block the deletion. */
export async function purgeUnusedData(
  data: Pick<DataHandler, "purge">,
  ref: ServiceRef,
): Promise<Problem[]> {
  const { problems } = await data.purge({ ...ref, volumes: true });
  const command = suggest(`data purge ${formatServiceRef(ref)} --volumes --confirm`);
  // The command lists the directories that stay, once the hosts have removed the service.
  return problems.filter(({ code }) => code !== "AGENT_DATA_KEPT").map((each) =>
    withParts({
      ...each,
      severity: "warning",
      fix: message("When the host is reachable, run: ", command),
    })
  );
}
