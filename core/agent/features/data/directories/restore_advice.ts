import { formatServiceRef } from "../../../../base/mod.ts";
import {
  copiesOf,
  describeCopies,
  partsOfInstanceId,
  readBackups,
  replacementCommands,
} from "../../../../plan/mod.ts";
import type { ServiceState } from "../../../services/state/service_state.ts";

/** Returns the lines of a fix that replace the missing or outdated data of a directory on a host that is up. */
export function restoreAdvice(state: ServiceState, host: string, id: string): string[] {
  const service = formatServiceRef(state.ref);
  const { clout } = state.graph!.spec;
  const copies = copiesOf(
    { clout, instances: state.instances },
    id,
    (each) => each === host || state.away.has(each) || lacksCopy(state, each, id),
  );
  const commands = copies && replacementCommands(copies, service, id, host);
  if (copies && commands) {
    return [`${describeCopies(copies)}. To replace this copy: ${commands.join("; ")}`];
  }
  const restore = `khutulun data restore ${service} ${id}`;
  return [
    ...readBackups(clout).some(({ templates }) => templates.includes(partsOfInstanceId(id).node))
      ? [`To restore the newest backup: ${restore} --backup latest --confirm`]
      : [],
    `To restore a folder or a tar file: ${restore} --from BACKUP --confirm`,
    `To start with an empty directory: ${restore} --empty --confirm`,
  ];
}

/** Whether a host reports missing data for its instance of the node that `id` belongs to. */
function lacksCopy({ observed }: ServiceState, host: string, id: string): boolean {
  const { node } = partsOfInstanceId(id);
  return (observed.get(host)?.items ?? []).some((each) =>
    each.code === "AGENT_DATA_MISSING" && partsOfInstanceId(each.id).node === node
  );
}
