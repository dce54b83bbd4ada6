import { didYouMean, type Problem, problem, type ServiceRef } from "../../../base/mod.ts";
import type { Clout } from "../../../clout/mod.ts";
import { isCertificate, isWorkload, readBackups } from "../../../plan/mod.ts";
import { hasTrait, type Item, pluginSecretOf } from "../../../plugin/mod.ts";
import type { SecretRef, Store } from "../../../store/mod.ts";

/** Properties of a workload that name secrets: its variables have the paths of files with the values, or the values themselves. */
const properties = ["secrets", "secret_values"] as const;

/** Returns the secrets that a workload wants in one way, none for anything else: name of a variable → name of a secret. */
export function secretsOf(
  item: Pick<Item, "types" | "properties" | "own">,
  property: typeof properties[number] = "secrets",
): readonly (readonly [variable: string, secret: string])[] {
  const secrets = item.properties[property];
  if (!isWorkload(item) || item.own?.includes(property)) return [];
  if (typeof secrets !== "object" || secrets === null || Array.isArray(secrets)) return [];
  return Object.entries(secrets).filter((each): each is [string, string] =>
    typeof each[1] === "string"
  );
}

/** Returns the names of all secrets that a workload wants. */
export function secretNamesOf(
  item: Pick<Item, "types" | "properties" | "own">,
): readonly string[] {
  const wanted = properties.flatMap((property) => secretsOf(item, property));
  const login = pluginSecretOf(item, (name) => item.properties[name]);
  const names = [...wanted.map(([, name]) => name), login];
  return [...new Set(names.filter((name) => typeof name === "string"))].sort();
}

/** Who reads the secret files of an item. */
export interface SecretReader {
  /** The user of the host whose they are; the agent's own where absent. */
  readonly user?: string;
  /** Permission bits. Who may not pass the item's directory reads none of them, whatever they say. */
  readonly mode: 0o400 | 0o444;
}

/**
 * Returns who reads an item's secrets: its user alone. Into a container each file is mounted by itself, and any user in there
 * reads it; the directory keeps it from those of the host.
 */
export function secretReaderOf(
  { types, properties }: Pick<Item, "types" | "properties">,
): SecretReader {
  if (hasTrait({ types }, "foreignUsers")) return { mode: 0o444 };
  const { user } = properties;
  return { ...(typeof user === "string" && { user }), mode: 0o400 };
}

/** Returns where an item's secret is on its host. */
export function secretPath(runtime: string, item: string, secret: string): string {
  return `${secretsDirectory(runtime, item)}/${secret}`;
}

/** Returns the directory of an item's secrets. */
export function secretsDirectory(runtime: string, item: string): string {
  return `${runtime}/secrets/${item}`;
}

/** Returns a problem for each secret that a service names and nobody has set: told before anything is changed. */
export async function missingSecrets(
  { namespace }: ServiceRef,
  clout: Clout,
  store: Pick<Store, "secrets">,
): Promise<Problem[]> {
  const wanted = secretsNamedIn(clout);
  if (wanted.size === 0) return [];
  const names = (await store.secrets(namespace)).map(({ name }) => name);
  return [...wanted].filter(([name]) => !names.includes(name)).map(([name, vertex]) =>
    problem("TRUST_SECRET_UNKNOWN", {
      what: `Cannot run "${vertex}": there is no secret "${name}" in namespace "${namespace}"`,
      fix: didYouMean(name, names) ??
        `Set it: khutulun secret set ${name} --namespace ${namespace} < FILE`,
    })
  );
}

/** Returns services that are there, of the secret's namespace, whose workloads read it. */
export async function usersOfSecret(
  { namespace, name }: SecretRef,
  store: Pick<Store, "services" | "graph">,
): Promise<ServiceRef[]> {
  const users: ServiceRef[] = [];
  for (const ref of await store.services(namespace)) {
    const graph = await store.graph(ref).listed();
    if (graph && secretsNamedIn(graph.spec.clout).has(name)) users.push(ref);
  }
  return users;
}

/** Returns the secrets that a graph names, each with a vertex or policy that reads it. */
export function secretsNamedIn(clout: Clout): Map<string, string> {
  const wanted = new Map<string, string>();
  for (const [id, vertex] of clout.vertexes) {
    if (!isWorkload(vertex) && !isCertificate(vertex)) continue;
    const maps = properties.map((property) => vertex.properties.get(property));
    const login = isCertificate(vertex)
      ? vertex.properties.get("external_account_key")
      : pluginSecretOf(vertex, (name) => vertex.properties.get(name));
    const names = maps.flatMap((each) => each instanceof Map ? [...each.values()] : []);
    for (const name of login ? [...names, login] : names) {
      if (typeof name === "string" && !wanted.has(name)) wanted.set(name, id);
    }
  }
  for (const { policy, password, secretValues } of readBackups(clout)) {
    for (const name of [...password ? [password] : [], ...Object.values(secretValues)]) {
      if (!wanted.has(name)) wanted.set(name, policy);
    }
  }
  return wanted;
}
