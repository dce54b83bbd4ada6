import { didYouMean, fail, formatServiceRef, message, suggest } from "../../../../base/mod.ts";
import { partsOfInstanceId, readBackups } from "../../../../plan/mod.ts";
import type { ServiceState } from "../../../services/state/service_state.ts";
import { findDirectory } from "../directories/volume_hosts.ts";
import { type Series, seriesOf } from "./series.ts";
import type { BackupOptions } from "./views.ts";
import { refuseSubstituted } from "../../../services/state/named_instances.ts";

/** Returns the series that a request names. Fails with the reason if there is none. */
export function selectSeries(
  state: ServiceState,
  { directory, policy }: Pick<BackupOptions, "directory" | "policy">,
): Series[] {
  const service = `Service "${formatServiceRef(state.ref)}"`;
  const rules = state.graph ? readBackups(state.graph.spec.clout) : [];
  if (rules.length === 0) {
    fail("AGENT_BACKUP_UNKNOWN", {
      what: `${service} has no policy for backups`,
      fix: message("Add one to its template: ", suggest("type show Backup")),
    });
  }
  const refuseUnknown = (kind: string, wanted: string, names: readonly string[]): never =>
    fail("AGENT_BACKUP_UNKNOWN", {
      what: `${service} has no ${kind} "${wanted}"`,
      fix: didYouMean(wanted, names) ?? `It has: ${[...new Set(names)].join(", ")}`,
    });
  const named = rules.filter((rule) => (policy ?? rule.policy) === rule.policy);
  if (named.length === 0) refuseUnknown("policy", policy!, rules.map((rule) => rule.policy));
  const ofPolicy = seriesOf(state).filter(({ rule }) => (policy ?? rule.policy) === rule.policy);
  const wanted = directory && (findDirectory(state, directory)?.id ?? directory);
  const chosen = ofPolicy.filter(({ directory: { id } }) => (wanted ?? id) === id);
  if (chosen.length > 0) return chosen;

  const ids = ofPolicy.map((each) => each.directory.id);
  refuseSubstituted("AGENT_BACKUP_UNKNOWN", state, directory, ids);
  const unused = named.flatMap(({ templates }) => templates)
    .filter((node) => !ids.some((id) => partsOfInstanceId(id).node === node));
  const node = unused.find((each) => directory && partsOfInstanceId(directory).node === each);
  if (node === undefined && ids.length > 0) refuseUnknown("backups of", directory!, ids);
  refuseUnused(state, node ?? unused[0]);
}

/** Fails for a directory node that has a policy but no instance. */
function refuseUnused({ graph, ref }: ServiceState, node: string): never {
  const { vertexes } = graph!.spec.clout;
  const user = vertexes.values().find(({ edges }) =>
    edges.some(({ target }) => vertexes.get(target)?.name === node)
  );
  const service = formatServiceRef(ref);
  fail("AGENT_BACKUP_UNKNOWN", {
    what: `No replica of "${service}" uses "${node}"`,
    why: "Backups are made and restored only for directories that a replica uses",
    fix: user
      ? message("Scale up first: ", suggest(`service scale ${service} ${user.name}=1`))
      : `Add a requirement for "${node}" to a node of the template`,
  });
}
