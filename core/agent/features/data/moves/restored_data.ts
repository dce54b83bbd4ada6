import {
  didYouMean,
  fail,
  formatBytes,
  formatServiceRef,
  message,
  type Problem,
  problem,
  type ServiceRef,
  suggest,
} from "../../../../base/mod.ts";
import { type Instance, mayHoldData, type RestoredData } from "../../../../plan/mod.ts";
import type { Store } from "../../../../store/mod.ts";
import type { SetAsideDirectory } from "../../../services/data/set_aside.ts";
import { isDirectory, type ServiceState } from "../../../services/state/service_state.ts";
import { usersOfData } from "../restore/restore_data.ts";
import type { RestoreDataOptions } from "./requests.ts";
import { refuseSubstituted } from "../../../services/state/named_instances.ts";

/** Selects one copy for each directory: the copy that was in use last. Fails if the choice is ambiguous. */
export function chooseCopies(
  ref: ServiceRef,
  all: readonly SetAsideDirectory[],
  { directory, copy }: RestoreDataOptions,
): readonly SetAsideDirectory[] {
  const matching = all.filter((each) =>
    (directory === undefined || each.item === directory) &&
    (copy === undefined || each.copy === copy)
  );
  const service = formatServiceRef(ref);
  if (matching.length === 0) {
    const names = [...new Set(all.map(({ item }) => item))];
    fail("AGENT_DATA_UNKNOWN", {
      what: directory === undefined
        ? `Service "${service}" has no set-aside data`
        : `Service "${service}" has no set-aside data of "${directory}"`,
      ...(copy !== undefined && all.length > 0 && { why: `There is no copy "${copy}"` }),
      fix: didYouMean(directory ?? "", names) ??
        (all.length > 0
          ? message("See: ", suggest(`data list ${service}`))
          : message("See: ", suggest("data list"))),
    });
  }
  return [...Map.groupBy(matching, ({ item }) => item).values()].map((candidates) => {
    const newest = candidates.at(-1)!;
    if (candidates.length === 1 || isLastUsed(newest, candidates)) return newest;
    const { item } = newest;
    fail("AGENT_DATA_SEVERAL", {
      what: `Cannot choose between several set-aside copies of ${item}`,
      where: { subject: item },
      why: `It was set aside ${candidates.length} times: ${
        candidates.map(describeCopy).join(", ")
      }`,
      fix: message("Name one: ", suggest(`data restore ${service} ${item} --copy ${newest.copy}`)),
    });
  });
}

/**
 * Whether a copy is certainly the last that was in use. After two deletions, two copies are flagged as newest. Only the
 * hosts' wall clocks could order those copies, and the clocks may differ.
 */
function isLastUsed(copy: SetAsideDirectory, all: readonly SetAsideDirectory[]): boolean {
  return copy.wasNewest === true && all.every((each) => each === copy || !each.wasNewest);
}

/** Returns a warning for each directory whose copy was chosen from several copies. */
export function warnOfOtherCopies(
  ref: ServiceRef,
  chosen: readonly SetAsideDirectory[],
  all: readonly SetAsideDirectory[],
): Problem[] {
  return chosen.flatMap((each) => {
    const { item, copy, host, at } = each;
    const others = all.filter((other) => other.item === item && other !== each);
    if (others.length === 0) return [];
    return [problem("AGENT_DATA_SEVERAL", {
      severity: "warning",
      what: `Restoring ${item} from copy ${copy} on host "${host}", in use until ${at}`,
      where: { subject: item },
      why: `This copy was used most recently. Other set-aside copies: ${
        others.map(describeCopy).join(", ")
      }`,
      fix: message(
        "To use another copy: ",
        suggest(`data restore ${formatServiceRef(ref)} ${item} --copy ${others.at(-1)!.copy}`),
      ),
    })];
  });
}

function describeCopy({ copy, host, at, sizeBytes }: SetAsideDirectory): string {
  const size = sizeBytes === undefined ? "" : ` (${formatBytes(sizeBytes)})`;
  return `${copy} on host "${host}" at ${at}${size}`;
}

/** Fails if the service has no instance for a chosen copy. */
export function refuseUnused(
  ref: ServiceRef,
  [unused]: readonly Pick<SetAsideDirectory, "item">[],
): void {
  if (unused === undefined) return;
  const service = formatServiceRef(ref);
  fail("AGENT_DATA_RESTORE", {
    what: `Cannot restore the data of ${unused.item}`,
    where: { subject: unused.item },
    why: `Service "${service}" has no instance "${unused.item}" now`,
    fix: message("Deploy it again, then: ", suggest(`data restore ${service}`)),
  });
}

/** Returns the planner's input for a restore, including the instances that use the directory. */
export function restoreChangeOf(
  { ref, graph, instances }: ServiceState,
  copy: Pick<SetAsideDirectory, "item" | "host"> & Partial<SetAsideDirectory>,
  key: string,
): RestoredData {
  const directory = instances.find(({ id, want }) => id === copy.item && want !== "absent");
  if (directory === undefined) {
    fail("STATE_CONFLICT", {
      what: `Cannot restore the data of ${copy.item}: service "${
        formatServiceRef(ref)
      }" has changed meanwhile`,
      fix: "Try again",
    });
  }
  const { clout } = graph!.spec;
  const node = clout.vertexes.get(directory.vertex)!;
  const isShared = !mayHoldData(node) || node.properties.get("path") !== undefined;
  const inUse = isShared &&
    instances.find((each: Instance) =>
      each.host === copy.host && each.vertex === directory.vertex && each.want !== "absent" &&
      each.id !== directory.id
    );
  if (inUse) {
    fail("AGENT_DATA_RESTORE", {
      what: `Cannot restore the data of ${copy.item} on host "${copy.host}"`,
      where: { host: copy.host, subject: copy.item },
      why: `${inUse.id}, another instance of the same node, is in use on that host`,
      fix: copy.aside === undefined
        ? "Choose another host, or scale the service down first"
        : `Scale the service down first, or copy it by hand from "${copy.aside}"`,
    });
  }
  return {
    item: copy.item,
    host: copy.host,
    copy: key,
    users: usersOfData(clout, instances, directory).map(({ id }) => id),
  };
}

function directoryIds(state: ServiceState): string[] {
  return state.instances.filter((each) => each.want !== "absent" && isDirectory(state, each))
    .map(({ id }) => id);
}

export function refuseSubstitutedDirectory(state: ServiceState, wanted: string | undefined): void {
  refuseSubstituted("AGENT_DATA_UNKNOWN", state, wanted, directoryIds(state));
}

export function refuseNoDirectory(state: ServiceState, wanted: string): never {
  refuseSubstitutedDirectory(state, wanted);
  const ids = directoryIds(state);
  fail("AGENT_DATA_UNKNOWN", {
    what: `Service "${formatServiceRef(state.ref)}" has no directory "${wanted}"`,
    fix: didYouMean(wanted, ids) ??
      (ids.length > 0 ? `It has: ${ids.join(", ")}` : "Deploy a template that has one"),
  });
}

export function refuseDown(host: string, item: string): never {
  fail("AGENT_DATA_RESTORE", {
    what: `Cannot restore the data of ${item}`,
    where: { host, subject: item },
    why: `Host "${host}" is down`,
    fix: `Start host "${host}", then try again`,
  });
}

/** Returns the hosts whose status reports that the data or the disk of a directory is missing. */
export async function hostsReportingMissing(
  store: Pick<Store, "observed" | "observers">,
  ref: ServiceRef,
  directory: string,
): Promise<string[]> {
  const hosts = await store.observers(ref);
  const statuses = await Promise.all(hosts.map((host) => store.observed(ref, host).read()));
  return hosts.filter((_, index) => {
    const { holds = [], items = [] } = statuses[index] ?? {};
    return holds.some((each) => each.directory.id === directory && each.unmounted !== undefined) ||
      items.some(({ id, code }) => id === directory && code === "AGENT_DATA_MISSING");
  });
}
