import {
  distinctMessages,
  formatServiceRef,
  joinMessages,
  listOf,
  type Message,
  message,
  suggest,
} from "../../../base/mod.ts";
import { describeCopies, partsOfInstanceId, replacementCommands } from "../../../plan/mod.ts";
import { because } from "../../runtime/context/event_text.ts";
import type { Cause, HostFacts, ServiceIssue } from "./cause.ts";

/** The maximum number of directories for which a cause suggests a command. */
const namedMax = 3;

/** Describes a host that is down, and the instances that depend on the host. */
export function describeDownHost(
  { name, liveness, isLost }: HostFacts,
  { failed, moved = 0, placementFailures: [refused] }: Cause,
  backedUp: ReadonlySet<string>,
): { readonly title: string; readonly reason: string; readonly fix: Message } {
  const lost = failed.filter((each) => each.isProgram && !each.isOnEach);
  const bound = nodesOf(lost.filter((each) => each.hasData));
  const stranded = nodesOf(lost.filter((each) => each.isStranded && !each.hasData));
  const moving = nodesOf(lost.filter((each) => !each.isStranded && !each.hasData));
  const sentences = [
    bound.length > 0 && `${listOf(bound)} ${agree("wait", bound)} for data on this host`,
    ...new Set(
      lost.flatMap(({ ref, replicated = {} }) =>
        Object.values(replicated).map((each) =>
          `In ${formatServiceRef(ref)}, ${describeCopies(each)}`
        )
      ),
    ),
    stranded.length > 0 && `No other host can run ${listOf(stranded)}${because(refused)}`,
    moving.length > 0 && `${listOf(moving)} ${agree("move", moving)} to another host`,
  ].filter((each) => each !== false);
  const rest = moved > 0
    ? "Its instances have moved to other hosts"
    : "No instance depends on this host";
  const front = !isLost && failed.some(({ isFront }) => isFront)
    ? ["If only its agent has stopped, its front still serves, but gets no changes"]
    : [];
  return {
    title: liveness === "left" ? `${name} has left` : `${name} is down`,
    reason: [...sentences.length > 0 ? sentences : [rest], ...front].join(". "),
    fix: bound.length > 0
      ? message(
        `Start ${name}. If it will not return, restore its data on another host:\n`,
        restoreCommands(lost, backedUp),
      )
      : isLost || liveness === "left"
      ? message(
        `Start ${name} again, or restore its data from a backup: `,
        suggest("data restore --help"),
      )
      : message(`Start ${name}. If it will not return: `, suggest(`host lost ${name} --confirm`)),
  };
}

/** Returns a `data restore` command for each directory of the instances, one on each line. */
function restoreCommands(lost: Cause["failed"], backedUp: ReadonlySet<string>): Message {
  const all = distinctMessages(
    lost.flatMap(({ ref, directories = [], replicated = {} }) =>
      directories.flatMap((id) => {
        const service = formatServiceRef(ref);
        const source = backedUp.has(`${service} ${id}`) ? "--backup latest" : "--from BACKUP";
        return (replicated[id] && replacementCommands(replicated[id], service, id)) ??
          suggest(`data restore ${service} ${id} ${source} --to HOST --confirm`);
      })
    ),
  );
  const commands = all.slice(0, namedMax);
  const rest = all.length - commands.length;
  const more = rest > 0 ? [message(`For ${rest} more, see: `, suggest("data list"))] : [];
  return joinMessages([...commands, ...more], "\n");
}

function agree(verb: string, subjects: readonly string[]): string {
  return subjects.length === 1 ? `${verb}s` : verb;
}

export function nodesOf(found: readonly Pick<ServiceIssue, "ref" | "id">[]): string[] {
  const names = found.map(({ ref, id }) =>
    `${partsOfInstanceId(id).node} of ${formatServiceRef(ref)}`
  );
  return [...new Set(names)];
}

/** Returns the sorted, distinct nodes of instances, such as `shop/web`. */
export function nodePaths(found: readonly Pick<ServiceIssue, "ref" | "id">[]): string[] {
  const paths = found.map(({ ref, id }) =>
    `${formatServiceRef(ref)}/${partsOfInstanceId(id).node}`
  );
  return [...new Set(paths)].sort();
}
