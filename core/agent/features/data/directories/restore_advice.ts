import {
  formatServiceRef,
  joinMessages,
  type Message,
  message,
  suggest,
} from "../../../../base/mod.ts";
import {
  copiesOf,
  describeCopies,
  partsOfInstanceId,
  readBackups,
  replacementCommands,
} from "../../../../plan/mod.ts";
import type { ServiceState } from "../../../services/state/service_state.ts";

/** Returns the lines of a fix that replace the missing or outdated data of a directory on a host that is up. */
export function restoreAdvice(state: ServiceState, host: string, id: string): Message[] {
  const service = formatServiceRef(state.ref);
  const { clout } = state.graph!.spec;
  const copies = copiesOf(
    { clout, instances: state.instances },
    id,
    (each) => each === host || state.away.has(each) || lacksCopy(state, each, id),
  );
  const commands = copies && replacementCommands(copies, service, id, host);
  if (copies && commands) {
    return [
      message(`${describeCopies(copies)}. To replace this copy: `, joinMessages(commands, "; ")),
    ];
  }
  const restore = (source: string): Message =>
    suggest(`data restore ${service} ${id} ${source} --confirm`);
  return [
    ...readBackups(clout).some(({ templates }) => templates.includes(partsOfInstanceId(id).node))
      ? [message("To restore the newest backup: ", restore("--backup latest"))]
      : [],
    message("To restore a folder or a tar file: ", restore("--from BACKUP")),
    message("To start with an empty directory: ", restore("--empty")),
  ];
}

/** Whether a host reports missing data for its instance of the node that `id` belongs to. */
function lacksCopy({ observed }: ServiceState, host: string, id: string): boolean {
  const { node } = partsOfInstanceId(id);
  return (observed.get(host)?.items ?? []).some((each) =>
    each.code === "AGENT_DATA_MISSING" && partsOfInstanceId(each.id).node === node
  );
}
