import {
  formatServiceRef,
  joinMessages,
  message,
  type Problem,
  problem,
  type ServiceRef,
  setting,
  suggest,
} from "../../base/mod.ts";
import { contentKind, type HeldData } from "../instances/held_data.ts";
import { type HostInventory, hostName, isDownOrLeft } from "../placement/inventory.ts";
import { type Copies, describeCopies, replacementCommands } from "../policies/replication.ts";

/** Returns the warning that an instance is bound to the host that has its data, with the ways to resolve this. */
export function boundToHost(
  ref: ServiceRef,
  instance: string,
  host: HostInventory,
  held: readonly HeldData[],
  copiesOf: (directory: string) => Copies | undefined = () => undefined,
): Problem {
  const name = hostName(host);
  const isDown = isDownOrLeft(host);
  const service = formatServiceRef(ref);
  const here = held.filter((each) => each.host === host.id);
  const { id, vertex } =
    (here.find((each) => !copiesOf(each.directory.id)) ?? here[0] ?? held[0]).directory;
  const copies = copiesOf(id);
  const commands = isDown && copies && replacementCommands(copies, service, id);
  const condition = host.liveness === "left" || host.isLost
    ? "has left the cluster"
    : isDown
    ? "is down"
    : describeHost(host);
  return problem("PLAN_DATA_STAYS", {
    severity: "warning",
    what: isDown
      ? `Instance "${instance}" waits for host "${name}", which has its data`
      : `Instance "${instance}" stays on host "${name}", which has its data`,
    where: { host: host.id, subject: instance },
    why: `Host "${name}" ${condition}${
      !copies
        ? `, and has the only copy of ${id}`
        : isDown
        ? `. ${describeCopies(copies)}`
        : `, and has a copy of "${copies.node}"`
    }`,
    fix: commands
      ? joinMessages([
        `Start host "${name}". If the host does not return, replace its copy:`,
        ...commands,
        suggest(`host lost ${name} --confirm`),
      ], "\n")
      : isDown
      ? joinMessages([
        `Start host "${name}": ${instance} then continues automatically. If the host does not return:`,
        suggest(`data restore ${service} ${id} --from BACKUP --to HOST --confirm`),
        message(
          suggest(`data restore ${service} ${id} --empty --to HOST`),
          "   (starts without its data)",
          setting(
            `\nIf the instance needs no data from earlier runs: set property "content" of node "${vertex}" to "scratch"`,
            "",
          ),
        ),
      ], "\n")
      : joinMessages([
        message("To move it with its data: ", suggest(`service move ${service} ${instance}`)),
        message(
          "To move all instances with their data: ",
          suggest(`host drain ${name} --with-data`),
        ),
      ], "\n"),
  });
}

/** Describes why a host that is not down would otherwise lose the instance. */
function describeHost({ isDraining, liveness }: HostInventory): string {
  if (isDraining) return "is being drained";
  return liveness === "alive" ? "no longer meets the instance's requirements" : "does not respond";
}

/** Returns the warning that a moved directory starts without its data. The node may have got another `content` since it held data. */
export function startsEmpty(
  ref: ServiceRef,
  id: string,
  content: unknown,
  from: string,
  to: string,
): Problem {
  const kind = contentKind(content);
  if (kind !== "data") {
    return problem("PLAN_DATA_LEFT", {
      severity: "warning",
      what: `${id} starts on host "${to}" without its files`,
      where: { subject: id },
      why: `Its content is "${kind}", so the directory on host "${from}" ${
        kind === "scratch" ? "is deleted" : "stays in place"
      }`,
      fix:
        `If the files must move with the instance, set property "content" to "data" before a move`,
    });
  }
  return problem("PLAN_DATA_LEFT", {
    severity: "warning",
    what: `${id} starts empty on host "${to}"`,
    where: { subject: id },
    why: `Its data is set aside on host "${from}"`,
    fix: message("To restore the data: ", suggest(`data restore ${formatServiceRef(ref)} ${id}`)),
  });
}

/** Returns the warning that an `each_host` instance is removed from a host and leaves its data there. */
export function dataStaysOnHost(instance: string, host: HostInventory): Problem {
  const name = hostName(host);
  return problem("PLAN_DATA_LEFT", {
    severity: "warning",
    what: `${instance} leaves host "${name}", and its data stays there`,
    where: { subject: instance },
    why:
      "The node has one instance on each host, and these instances do not take over each other's data",
    fix: host.isDraining || host.isLost
      ? message("To continue there with its data: ", suggest(`host uncordon ${name}`))
      : `It continues there with its data once its policies allow host "${name}" again`,
  });
}
