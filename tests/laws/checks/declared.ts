/** Compares the records of witnesses and scripts with the declared values of a service. */
import type { JsonObject } from "../../../core/base/mod.ts";
import { withChanges } from "../cases/changes.ts";
import type { Nodes } from "../cases/model.ts";
import {
  carriesRequests,
  enclosingOf,
  folderOf,
  isJob,
  isProgram,
  listenerOf,
  replicasOf,
  sitesOf,
  sourcesOf,
  targetsOf,
} from "../cases/queries.ts";
import { secrets } from "../cases/values.ts";
import { existingOf, stockRole } from "../project/companions.ts";
import { fileTextOf, imageOf, ownSecretOf, packageVersionOf } from "../project/names.ts";
import { marksOf, markTextOf, operationsOf, relationshipOperationsOf } from "../project/scripts.ts";
import { releaseFiles } from "../project/source_folder.ts";
import type { Observation, WitnessRecord } from "../world.ts";

/** A difference between the hosts and the service. `kind` is free of the case's details. */
export interface Difference {
  readonly kind: string;
  readonly detail: string;
}

/** Returns the answer that a node's replicas give to a request. */
export function answerOf(nodes: Nodes, id: string): string {
  if (nodes[id].type === "Elsewhere" || nodes[id].type === "Account") return `${stockRole} 0`;
  const listener = listenerOf(nodes, id)!;
  return `${listener} ${nodes[listener].version ?? 0}`;
}

/** Returns the id of the node that serves each site. */
export function serversOfSites(nodes: Nodes): Map<string, string> {
  return new Map(
    Object.keys(nodes).flatMap((id) =>
      sitesOf(nodes[id]).map((site) => [site, sourcesOf(nodes, id)[0]])
    ),
  );
}

export function isGenerated({ role }: WitnessRecord): boolean {
  return /^n\d+$/.test(role);
}

/**
 * Returns the nodes with the replica counts that fit. The profile requires only the `min` of a Redundancy policy, which matters if
 * policies or a fixed port leave too few hosts.
 */
export function withFittingCounts(nodes: Nodes, { programs, marks }: Observation): Nodes {
  const isLimited = Object.values(nodes).some(({ policies, properties }) =>
    "port" in properties || ["Placement", "Colocation", "Separation"].some((type) =>
      type in policies
    ) ||
    Object.values(policies).some((policy) => policy.properties.mode === "strict")
  );
  const ids = Object.keys(nodes).filter((id) => isLimited && nodes[id].policies.Redundancy);
  return withChanges(
    nodes,
    ids.map((id) => {
      const { min = 1, max } = nodes[id].policies.Redundancy.properties;
      const scripted = marks.filter(({ name }) =>
        new RegExp(`^${id}-(configured|started)\\.`).test(name)
      );
      const count = nodes[id].type === "Software"
        ? new Set(scripted.map(({ name }) => name.split(".")[1])).size
        : programs.filter(({ role }) => role === listenerOf(nodes, id)).length;
      const value = Math.min(Number(max), Math.max(Number(min), count));
      return { path: [id, "policies", "Redundancy", "properties", "max"], value };
    }),
  );
}

export function differences(nodes: Nodes, seen: Observation): Difference[] {
  const strays = seen.programs.filter((each) => isGenerated(each) && !(each.role in nodes))
    .map(({ role, host }) => ({
      kind: "removed program",
      detail: `${role} still runs on ${host}`,
    }));
  const programs = Object.keys(nodes).filter((id) => isProgram(nodes[id]));
  return [
    ...programs.flatMap((id) => programDifferences(nodes, id, seen)),
    ...strays,
    ...existingDifferences(nodes, seen),
    ...markDifferences(nodes, seen),
  ];
}

function programDifferences(nodes: Nodes, id: string, seen: Observation): Difference[] {
  const node = nodes[id];
  if (isJob(node)) {
    if (node.properties.schedule !== "once") return [];
    const runs = seen.jobs.filter(({ role }) => role === id).map((run) =>
      recordDifferences(nodes, run)
    );
    if (runs.some((each) => each.length === 0)) return [];
    return runs.at(-1) ?? [{ kind: "job", detail: `the job ${id} has not run` }];
  }
  const records = seen.programs.filter(({ role }) => role === id);
  const wanted = replicasOf(nodes, id);
  return [
    ...records.length === wanted ? [] : [{
      kind: "count",
      detail: `${id} has ${records.length} running replicas instead of ${wanted}`,
    }],
    ...records.flatMap((
      record,
    ) => [...recordDifferences(nodes, record), ...peerDifferences(nodes, record)]),
  ];
}

export function recordDifferences(nodes: Nodes, record: WitnessRecord): Difference[] {
  const { role: id } = record;
  const node = nodes[id];
  const { properties, links } = node;
  // A process inside a container inherits the container's variables.
  const outer = node.type === "Process" ? nodes[enclosingOf(nodes, id) ?? id] : node;
  const mapOf = (
    name: string,
    convert = (value: string): string => value,
  ): Record<string, string> => {
    const inherited = /^(environment|secret_values|secrets)$/.test(name) && outer.properties[name];
    return Object.fromEntries(
      Object.entries({ ...inherited as JsonObject, ...properties[name] as JsonObject })
        .map(([key, value]) => [key, convert(String(value))]),
    );
  };
  const secret = (name: string): string => secrets[name];
  const folder = folderOf(nodes, id);
  const ownSecret = ownSecretOf(nodes, id);
  const user = String(properties.user ?? "");
  const wanted = {
    version: String(node.version ?? 0),
    variables: {
      ...mapOf("environment"),
      ...mapOf("secret_values", secret),
      ...ownSecret && { LAW_KEY: ownSecret.value },
      ...outer.properties.environment_files !== undefined &&
        { LAW_REVISION: String(outer.revision ?? 0) },
    },
    files: {
      ...mapOf("secrets", secret),
      ...mapOf("files", () => fileTextOf(id, node)),
      ...mapOf("inline_files"),
      ...mapOf("secret_files", secret),
      ...node.artifact && { artifact: fileTextOf(id, node) },
      ...folder && releaseFiles(nodes, folder),
      ...node.secretArgument && { argument: secret(node.secretArgument) },
      ...node.isBuilt && { built: fileTextOf(id, node) },
      ...node.type === "Container" && { image: `${imageOf(node).split(":")[1]}\n` },
      ...Object.fromEntries([
        ...targetsOf(nodes, id, "Package").map((
          each,
        ) => [each, `${packageVersionOf(nodes[each])}\n`]),
        ...Object.keys(links).filter((to) => /Trusted|Presents/.test(links[to].type)).map((
          to,
        ) => [to, "PEM"]),
      ]),
    },
    ...properties.working_directory !== undefined && { cwd: properties.working_directory },
    ...user !== "" && { uid: /^(root|0:)/.test(user) ? 0 : 65534 },
  };
  const format = (value: unknown): string =>
    JSON.stringify(
      typeof value === "object" ? Object.fromEntries(Object.entries(value!).sort()) : value,
    );
  const where = `${id} on ${record.host}`;
  return [
    ...Object.entries(wanted).flatMap(([key, value]) => {
      const [found, declared] = [record[key as keyof WitnessRecord], value].map(format);
      return found === declared
        ? []
        : [{ kind: key, detail: `${where} has the ${key} ${found} instead of ${declared}` }];
    }),
    ...targetsOf(nodes, id, "Directory").filter((each) =>
      (record.data[each] ?? "!").startsWith("!")
    )
      .map((each) => ({
        kind: "directory",
        detail: `${where} cannot use ${each}: ${record.data[each]}`,
      })),
  ];
}

function peerDifferences(nodes: Nodes, { role, host, peers }: WitnessRecord): Difference[] {
  return Object.entries(nodes[role].links).filter(([, link]) => carriesRequests(link)).flatMap(
    ([to, link]) => {
      const isSingle = link.lookup === "name" || /^(Connection|Trusted)$/.test(link.type);
      const wanted = Array(isSingle ? 1 : replicasOf(nodes, to)).fill(answerOf(nodes, to));
      const [found, declared] = [peers[to] ?? [], wanted].map((each) => JSON.stringify(each));
      return found === declared ? [] : [{
        kind: "peer",
        detail: `${role} on ${host} gets ${found} from ${to} instead of ${declared}`,
      }];
    },
  );
}

/** An adopted program runs, and a replaced program does not run beside its replacement. */
function existingDifferences(nodes: Nodes, { programs }: Observation): Difference[] {
  return existingOf(nodes).flatMap(({ role }) => {
    const running = programs.filter((each) => each.role === role);
    if (role.startsWith("own-")) {
      return running.length === 1
        ? []
        : [{ kind: "adopted", detail: `${role} runs ${running.length} times` }];
    }
    return running.filter(({ host }) =>
      programs.some((each) => `old-${each.role}` === role && each.host === host)
    )
      .map(({ host }) => ({ kind: "replaced", detail: `${role} still runs on ${host}` }));
  });
}

function markDifferences(nodes: Nodes, { marks }: Observation): Difference[] {
  const wanted = new Map<string, string>(
    Object.entries(nodes).flatMap(([id, node]) => {
      const names = [
        ...marksOf(id, [...operationsOf(node), ...node.policies.Reaction ? ["react"] : []]),
        ...Object.entries(node.links).flatMap(([to, link]) =>
          marksOf(`${id}-${to}`, relationshipOperationsOf(link))
        ),
      ];
      return names.flatMap((name) =>
        Array.from(
          { length: replicasOf(nodes, id) },
          (_, index) => [`${name}.${index}`, markTextOf(node)] as const,
        )
      );
    }),
  );
  const keyOf = (name: string): string => name.split(".").slice(0, 2).join(".");
  const kindOf = (name: string): string => name.replace(/^(n\d+-)+/, "").split(".")[0];
  const lasting = marks.filter(({ name }) => !name.includes("-once."));
  return [
    ...[...wanted.keys()].filter((key) => !marks.some(({ name }) => keyOf(name) === key))
      .map((key) => ({
        kind: `missing ${kindOf(key)}`,
        detail: `the mark ${key} of a script is missing`,
      })),
    ...lasting.filter(({ name, text }) => wanted.get(keyOf(name)) !== text).map((
      { name, text, host },
    ) => ({
      kind: `stale ${kindOf(name)}`,
      detail: `the mark ${name} on ${host} has ${JSON.stringify(text)} instead of ${
        JSON.stringify(wanted.get(keyOf(name)) ?? "being absent")
      }`,
    })),
    ...[
      ...Map.groupBy(lasting.filter(({ name }) => name.includes("-started.")), ({ name }) => name),
    ]
      .filter(([, all]) => all.length > 1)
      .map(([name]) => ({ kind: "started twice", detail: `the mark ${name} is on several hosts` })),
  ];
}
