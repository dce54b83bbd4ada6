/**
 * The programs without a replica whose data is not idle: the change removes their last replica, or they share a directory with
 * `single_copy` that another program has used since.
 */
import { sameJson } from "../../../../base/mod.ts";
import {
  type DirectoryFact,
  type FactsChange,
  isSingleCopy,
  mayHoldData,
  partsOfInstanceId,
} from "../../../../plan/mod.ts";
import type { AssessedChange, PlacedGraph } from "../../../engine/deploy_hooks.ts";
import { programsOf } from "../../../engine/impact/program_facts.ts";
import { heldData } from "../../../services/data/held_data.ts";
import { usersOfNode } from "./directory_facts.ts";

/** Describes where such programs would find the data at a scale-up, before and after the change. */
export function absentUserFacts({ after, before, state }: AssessedChange): FactsChange {
  if (!before || !after || before.clout === after.clout) return {};
  const remaining = new Set(programsOf(after).map(({ node }) => node));
  const absent = nodesWithoutReplicas(before).intersection(remaining);
  const leaving = nodesWithoutReplicas(after).difference(absent);
  const placed = new Set(before.instances.flatMap(({ id, want }) => want === "absent" ? [] : id));
  const facts = heldData(state).flatMap(({ directory: { id, index, vertex }, host, users }) => {
    const node = before.clout.vertexes.get(vertex);
    if (!node || !mayHoldData(node)) return [];
    const lastUsers = new Set(users.map((each) => partsOfInstanceId(each).node));
    // The facts about idle data describe its last users.
    const names = new Set([
      ...isSingleCopy(node) ? absent.difference(lastUsers) : [],
      ...placed.has(id) ? leaving.intersection(lastUsers) : [],
    ]);
    if (names.size === 0) return [];
    const factsOf = ({ clout }: PlacedGraph, vertex: string): DirectoryFact[] => {
      const users = usersOfNode(clout, vertex, (name) => names.has(name) ? [name] : []);
      return users.length > 0 ? [{ id, index, vertex, host, users, data: [`absent ${id}`] }] : [];
    };
    const path = node.properties.get("path");
    const holders = [...after.clout.vertexes.values()].filter((each) =>
      each.id === vertex || path !== undefined && sameJson(each.properties.get("path"), path)
    );
    return { old: factsOf(before, vertex), next: holders.flatMap(({ id }) => factsOf(after, id)) };
  });
  return {
    before: { directories: facts.flatMap(({ old }) => old) },
    after: { directories: facts.flatMap(({ next }) => next) },
  };
}

function nodesWithoutReplicas(version: PlacedGraph): Set<string> {
  const programs = programsOf(version);
  const placed = new Set(programs.flatMap(({ id, node }) => id === node ? [] : node));
  return new Set(programs.map(({ node }) => node)).difference(placed);
}
