/** Compares who can reach the ports of the programs that exist before and after a change. */
import { type Consequence, formatNames } from "./entries.ts";
import type { Facts, PortFact } from "./facts.ts";
import { admitsEveryone, isAdmitted } from "./subnet_lists.ts";

export function portImpact(before: Facts, after: Facts): Consequence[] {
  const programs = new Set(before.programs.map(({ node }) => node));
  const remaining = new Set(after.ports.map(({ node }) => node));
  const removed = before.ports.filter(({ node }) => !remaining.has(node));
  return after.ports.flatMap((next): Consequence[] => {
    const old = before.ports.find(({ node }) => node === next.node) ??
      removed.find(({ number, program }) =>
        number === next.number && (number !== undefined || program === next.program)
      );
    const clients = old
      ? addedClients(old, next)
      : programs.has(next.program) && isOpenToEveryone(next)
      ? "everyone"
      : undefined;
    if (clients === undefined) return [];
    const port = `${old ? "" : "new "}port "${next.node}" of ${next.program}`;
    const message = `The ${port} opens to ${clients}`;
    return [{ level: "warning", kind: "port", node: next.node, message }];
  });
}

function isOpenToEveryone({ openTo }: PortFact): boolean {
  return openTo === undefined || openTo.includes("all") || admitsEveryone(openTo);
}

function addedClients(old: PortFact, next: PortFact): string | undefined {
  if (isOpenToEveryone(old)) return undefined;
  if (isOpenToEveryone(next)) return "everyone";
  // A host always reaches its own ports, and the clients with connections are in the cluster.
  const known = [
    ...[...old.openTo!, "127.0.0.0/8", "::1"],
    ...old.openTo!.includes("cluster") ? ["connections"] : [],
  ];
  const added = next.openTo!.filter((each) => !isAdmitted(each, known));
  return added.length > 0 ? formatNames(added) : undefined;
}
