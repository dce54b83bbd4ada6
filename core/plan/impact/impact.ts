/**
 * Computes the impact of a change: what it takes away, and from whom. The function compares facts, and knows no command, so that one
 * rule covers every way to cause a harm.
 */
import { formatServiceRef, type Problem, problem, stableJson } from "../../base/mod.ts";
import { dataImpact } from "./data_impact.ts";
import { dependencyImpact } from "./dependency_impact.ts";
import { downtimeImpact, type Rollout } from "./downtime_impact.ts";
import {
  type Consequence,
  formatNames,
  type ImpactEntry,
  impactKinds,
  type Viewpoint,
} from "./entries.ts";
import { type Facts, type FactsChange, mergeFacts } from "./facts.ts";
import { portImpact } from "./port_impact.ts";
import { proxyImpact, siteImpact } from "./site_impact.ts";
import { variableImpact } from "./variable_impact.ts";

export interface ImpactInput extends Viewpoint {
  /** The contributions of the features. */
  readonly facts: readonly FactsChange[];
  readonly rollout?: Rollout;
}

export interface Impact {
  /** The harms, followed by the warnings. */
  readonly entries: readonly ImpactEntry[];
  /** The harms as warnings. `needsConfirmation` is true for each of them. */
  readonly problems: readonly Problem[];
}

/** The limit for the entries of one kind and level. A front can have thousands of clients. */
const entriesOfKindMax = 20;
/** The limit for the clients that one problem names. */
const clientLinesMax = 10;

export function computeImpact({ facts, rollout, ...viewpoint }: ImpactInput): Impact {
  const before = mergeFacts(facts.map((each) => each.before));
  const after = mergeFacts(facts.map((each) => each.after));
  const needs = facts.flatMap((each) => each.needs ?? []);
  const found = [
    ...dataImpact(before, after, viewpoint),
    ...siteImpact(before, after, viewpoint),
    ...proxyImpact(before, after),
    ...portImpact(before, after),
    ...variableImpact(before, after),
    ...withoutLostServersOfAccounts(dependencyImpact(before, after, needs, viewpoint)),
    ...rollout ? downtimeImpact(after, needs, rollout, viewpoint) : [],
    ...backupImpact(before, after),
    ...facts.flatMap(({ unknown = [] }) => unknown)
      .map((message): Consequence => ({ level: "warning", kind: "unknown", message })),
  ];
  const all = arrange(found);
  const harms = all.filter(({ level }) => level === "harm");
  return {
    entries: all.map(({ problem: _, ...entry }) => entry),
    problems: problemsOf(harms, viewpoint),
  };
}

/** A client that loses its account need not be listed again for the account's server. */
function withoutLostServersOfAccounts(all: readonly Consequence[]): Consequence[] {
  const keyOf = ({ account, client, node }: Consequence): string => `${client} ${node} ${account}`;
  const lost = new Set(
    all.filter(({ kind, level }) => kind === "account" && level === "harm").map(keyOf),
  );
  return all.filter((each) => each.kind !== "server" || !lost.has(keyOf(each)));
}

function backupImpact(before: Facts, after: Facts): Consequence[] {
  return [
    ...endedBackups(before, after),
    ...disconnectedBackups(before, after),
    ...changedBackupTools(before, after),
  ];
}

function endedBackups(before: Facts, after: Facts): Consequence[] {
  return before.backups.flatMap(({ isScheduled, node, to }): Consequence[] => {
    const next = after.backups.filter((each) => each.isScheduled && each.node === node);
    if (!isScheduled || next.some((each) => each.to === to)) return [];
    // The address of a repository may contain a password.
    const event = next.length > 0 ? "no longer go to the same destination" : "end";
    const message = `The scheduled backups of "${node}" ${event}`;
    return [{ level: "warning", kind: "backup", node, message }];
  });
}

/** A backup is stored under the name of its directory node, so a renamed node starts without backups. */
function disconnectedBackups(before: Facts, after: Facts): Consequence[] {
  const onlyIn = (facts: Facts, other: Facts): Facts["backups"] =>
    facts.backups.filter(({ node }) => !other.backups.some((each) => each.node === node));
  const added = onlyIn(after, before);
  return onlyIn(before, after).flatMap(({ node, to }): Consequence[] => {
    const successor = added.find((each) => each.to === to);
    if (successor === undefined) return [];
    const message =
      `The existing backups of "${node}" keep that name, and cannot be restored to "${successor.node}"`;
    return [{ level: "warning", kind: "backup", node, message }];
  });
}

/** Each tool has its own repository at a destination, so the retention rules no longer reach the earlier backups. */
function changedBackupTools(before: Facts, after: Facts): Consequence[] {
  type Backup = Facts["backups"][number];
  const toolsOf = ({ hasPassword, tool }: Backup): string[] =>
    tool ? [tool] : hasPassword ? ["restic", "borg"] : ["tar"];
  return before.backups.flatMap((old): Consequence[] => {
    const { node, to } = old;
    const tools = after.backups.filter((it) => it.node === node && it.to === to).flatMap(toolsOf);
    if (tools.length === 0 || toolsOf(old).some((each) => tools.includes(each))) return [];
    const earlier = toolsOf(old).includes("tar")
      ? "The existing tar files stay unencrypted and restorable until you delete them"
      : "To restore an existing backup, change the policy back";
    const message = `The backups of "${node}" start over with another tool. ${earlier}`;
    return [{ level: "warning", kind: "backup", node, message }];
  });
}

/** Removes duplicates, sorts by level and kind, and summarises long lists. */
function arrange(found: readonly Consequence[]): Consequence[] {
  const unique = new Map(found.map((each) => [stableJson(each), each]));
  const rankOf = ({ kind, level }: Consequence): number =>
    impactKinds.indexOf(kind) + (level === "harm" ? 0 : impactKinds.length);
  const groups = [...Map.groupBy(unique.values(), rankOf)].sort(([a], [b]) => a - b);
  return groups.flatMap(([, same]) => {
    if (same.length <= entriesOfKindMax) return same;
    const [{ code, kind, level }, ...others] = same.slice(entriesOfKindMax);
    const message = `… and ${others.length + 1} more of this kind`;
    return [...same.slice(0, entriesOfKindMax), { level, kind, message, ...(code && { code }) }];
  });
}

/** Returns one problem for all clients, and one for each other harm. */
function problemsOf(harms: readonly Consequence[], { ref }: Viewpoint): Problem[] {
  const detailed = harms.filter((each) => each.problem);
  const clients = detailed.filter(({ code }) => code === "AGENT_SERVICE_USED");
  const others = detailed.filter((each) => !clients.includes(each)).map((each) =>
    problem(each.code!, { severity: "warning", what: each.message, ...each.problem })
  );
  if (clients.length === 0) return others;
  const lines = clients.slice(0, clientLinesMax).map(({ message }) => message);
  const names = formatNames(clients.flatMap(({ client }) => client ? `"${client}"` : []));
  return [
    ...others,
    problem("AGENT_SERVICE_USED", {
      severity: "warning",
      what: `Other services would lose their use of "${formatServiceRef(ref)}"${
        names && `: ${names}`
      }`,
      why: [...lines, ...clients.length > lines.length ? ["… and more"] : []].join("\n"),
      fix: clients[0].problem!.fix,
    }),
  ];
}
