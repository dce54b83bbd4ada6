/** The data of replicas that were scaled down. No step of a plan mentions such data, because it has no instance. */
import {
  formatServiceRef,
  joinMessages,
  message,
  type Problem,
  problem,
  sameJson,
  type ServiceRef,
  suggest,
} from "../../../../base/mod.ts";
import type { Clout } from "../../../../clout/mod.ts";
import {
  contentKind,
  type DirectoryFact,
  type HeldData,
  instanceId,
  isSingleCopy,
  isSuperseded,
  mayHoldData,
  newestByUser,
  nodesOnEachHost,
  partsOfInstanceId,
  type ProgramFact,
} from "../../../../plan/mod.ts";
import type { AssessedChange, PlacedGraph } from "../../../engine/deploy_hooks.ts";
import { programsOf } from "../../../engine/impact/program_facts.ts";
import { heldData } from "../../../services/data/held_data.ts";
import type { ServiceState } from "../../../services/state/service_state.ts";
import { type DataFacts, usersOfNode } from "./directory_facts.ts";

/** Returns the data that waits for replicas of existing nodes to return. */
function idleData(state: ServiceState): HeldData[] {
  const clout = state.graph?.spec.clout;
  if (clout === undefined || state.asked?.spec.deleting) return [];
  const wanted = state.instances.filter(({ want }) => want !== "absent");
  const current = new Map(wanted.map((each) => [each.id, each]));
  const newest = new Set([...newestByUser(heldData(state), current).values()].flat());
  return [...newest].filter(({ directory, users }) => {
    const node = clout.vertexes.get(directory.vertex);
    return node !== undefined && mayHoldData(node) && !current.has(directory.id) &&
      users.every((id) => !current.has(id)) && users.some((id) => hasNodeOf(clout, id));
  });
}

/** Returns the idle data on a host. The data of an `each_host` node belongs to its host, never moves, and is left out. */
export function idleDataOf(state: ServiceState, host: string): HeldData[] {
  return idleData(state).filter((each) =>
    each.host === host && !nodesOnEachHost(state.graph!.spec.clout).includes(nodeOf(each.users[0]))
  );
}

/** Returns a warning for each idle directory that a drain leaves on its host. */
export function idleDataOn(state: ServiceState, host: { id: string; name: string }): Problem[] {
  const service = formatServiceRef(state.ref);
  return idleDataOf(state, host.id).map(({ directory, users }) => {
    const node = nodeOf(users[0]);
    return problem("PLAN_DATA_LEFT", {
      severity: "warning",
      what: `The data in ${directory.id} of "${service}" stays on host "${host.name}"`,
      where: { host: host.id, subject: directory.id },
      why: `It is kept for ${users.join(", ")} after a scale-down, and moves only with an instance`,
      fix: joinMessages([
        "If you will remove the host and need the data:",
        suggest(`host uncordon ${host.name}`),
        suggest(`service scale ${service} ${node}=COUNT`),
        suggest(`host drain ${host.name} --with-data`),
      ], "\n"),
    });
  });
}

/** Describes the idle data as if its replicas were scaled up again, before and after the change. */
export function idleDataFacts({ after, before, state }: AssessedChange): DataFacts {
  const idle = before ? idleData(state) : [];
  if (idle.length === 0) return {};
  const planned = new Set(after?.instances.flatMap(({ id, want }) => want === "absent" ? [] : id));
  const keyOf = ({ directory: { id }, host }: HeldData): string => `idle ${id} ${host}`;
  const factOf = (data: HeldData, clout: Clout, isUser: (id: string) => boolean): DirectoryFact => {
    const { directory: { id, index, vertex }, host } = data;
    const replicasOf = (node: string) =>
      data.users.filter((it) => isUser(it) && nodeOf(it) === node);
    const users = usersOfNode(clout, vertex, replicasOf);
    const isScratch =
      contentKind(clout.vertexes.get(vertex)?.properties.get("content")) === "scratch";
    return { id, index, vertex, host, users, isScratch, data: [keyOf(data)] };
  };
  const ids = [...new Set(idle.flatMap(({ users }) => users))];
  const programsIn = (clout: Clout, all: readonly string[]): ProgramFact[] => {
    const nodes = new Map(programsOf({ clout, instances: [] }).map((it) => [it.node, it]));
    return all.flatMap((id) => nodes.has(nodeOf(id)) ? { ...nodes.get(nodeOf(id))!, id } : []);
  };
  const old = idle.map((each): DirectoryFact => ({
    ...factOf(each, before!.clout, () => true),
    loss: lossOf(state.ref, each, after),
  })).filter(({ users }) => users.length > 0);
  const waiting = (id: string): boolean => !planned.has(id);
  return {
    before: { directories: old, programs: programsIn(before!.clout, ids) },
    after: after && {
      directories: idle.flatMap((each) => [
        ...[factOf(each, after.clout, waiting)].filter(({ users }) => users.length > 0),
        ...before!.clout === after.clout ? [] : replacementsOf(each, before!.clout, after.clout),
      ]),
      programs: programsIn(after.clout, ids.filter(waiting)),
    },
    keysIn: ({ host, id, users, vertex }) =>
      idle.filter((each) =>
        // A renamed program gets the same instance of a directory with `single_copy`.
        each.directory.id === id && each.host === host &&
          isSingleCopy(after!.clout.vertexes.get(vertex)!) ||
        each.directory.vertex === vertex && users.some((it) => each.users.includes(it.program)) &&
          !isSuperseded(each, after!.clout, after!.instances)
      ).map(keyOf),
  };
}

/** Returns the directories that a renamed program would get at a scale-up. Even with the same path, they are not the idle directory. */
function replacementsOf(
  { directory, users: [user] }: HeldData,
  before: Clout,
  after: Clout,
): DirectoryFact[] {
  const { index, vertex } = directory;
  const path = before.vertexes.get(vertex)!.properties.get("path");
  const isNew = (node: string): boolean => !before.vertexes.values().some((it) => it.name === node);
  return [...after.vertexes.values()].filter((each) =>
    each.id === vertex ||
    mayHoldData(each) && path !== undefined && sameJson(each.properties.get("path"), path)
  ).flatMap(({ id, name }): DirectoryFact[] => {
    const users = usersOfNode(
      after,
      id,
      (node) => isNew(node) ? [instanceId(node, partsOfInstanceId(user).index)] : [],
    );
    const common = { id: instanceId(name, index), index, vertex: id, data: [] };
    return users.length > 0 ? [{ ...common, users, replacement: "empty" }] : [];
  });
}

function lossOf(ref: ServiceRef, data: HeldData, after?: PlacedGraph): DirectoryFact["loss"] {
  const isElsewhere = after && isSuperseded(data, after.clout, after.instances);
  const service = formatServiceRef(ref);
  const [why, keep] = isElsewhere
    ? [
      `The data is kept on host "${data.host}" after a scale-down, but other data binds the replica to another host`,
      message(
        "first move the other replicas back: ",
        suggest(`service move ${service} INSTANCE --to ${data.host}`),
      ),
    ]
    : [
      "The data is kept after a scale-down, under the old names of its node and of the nodes that use it",
      "scale up before this change, or keep the names of the nodes and the path",
    ];
  const setAside = isElsewhere ? "The kept data" : "The data of a removed node";
  const confirm =
    `To start without the data, repeat the command with --confirm. ${setAside} is set aside`;
  return { why, fix: message("To keep the data, ", keep, `\n${confirm}`) };
}

function nodeOf(instance: string): string {
  return partsOfInstanceId(instance).node;
}

function hasNodeOf({ vertexes }: Clout, instance: string): boolean {
  const { node } = partsOfInstanceId(instance);
  return vertexes.values().some(({ name }) => name === node);
}
