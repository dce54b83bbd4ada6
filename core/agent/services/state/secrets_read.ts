import {
  didYouMean,
  formatServiceRef,
  type Message,
  message,
  type Problem,
  problem,
  type ServiceRef,
  suggest,
} from "../../../base/mod.ts";
import type { Clout, Vertex } from "../../../clout/mod.ts";
import { isCertificate, isWorkload, readBackups, sitesIn } from "../../../plan/mod.ts";
import { hasTrait, type Item, pluginSecretOf } from "../../../plugin/mod.ts";
import type { SecretRef, Store } from "../../../store/mod.ts";
import { sourceIn } from "../images/source_folders.ts";
import { possibleReferrers, secretKey } from "../references/find_referrers.ts";
import { runAsOf } from "../users/run_as.ts";
import { argumentSecretsOf, secretArgumentsOf } from "./argument_secrets.ts";
import { activitySecretsIn, scriptSecretsOf } from "./script_secrets.ts";
import { inheritableVariable, isDottedVariable, textAround } from "./secret_values.ts";

/**
 * In a workload's variables, `secrets` passes the paths of secret files, and `secret_values` passes the values.
 * `secret_files` mounts secrets in a container without a variable. Only the build of an image reads `build_secrets`.
 */
const properties = ["secrets", "secret_values", "secret_files", "build_secrets"] as const;

/** Returns the properties that name secrets in a node of these types. */
export function secretPropertiesOf(
  { types }: Pick<Item, "types">,
): readonly typeof properties[number][] {
  const hasFiles = hasTrait({ types }, "offersSecretFiles");
  return properties.filter((each) => hasFiles || each === "secrets" || each === "secret_values");
}

/** Returns the variable and secret names in one of a workload's secret properties. */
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

/** A variable, its secret, and the text before and after the secret's value. */
export type SecretValue = readonly [variable: string, secret: string, ...around: string[]];

/** Splits `secret_values` into the variables for `valuesFile` and for `literalValuesFile`. */
export function secretValuesOf(
  item: Pick<Item, "types" | "properties" | "own">,
): Record<"values" | "literalValues", SecretValue[]> {
  const select = (isLiteral: boolean): SecretValue[] =>
    secretsOf(item, "secret_values")
      .filter(([name]) =>
        (runAsOf(item) === "mapped" && !inheritableVariable.test(name) ||
          isDottedVariable(item, name)) === isLiteral
      )
      .map(([name, secret]) => [name, secret, ...textAround(item.properties, name, isLiteral)]);
  return { values: select(false), literalValues: select(true) };
}

/** Returns the secrets that the commands of a SourceFolder read. The item's program starts without them. */
export function sourceSecretsOf({ artifacts }: Pick<Item, "artifacts">): readonly string[] {
  const [, source] = sourceIn(Object.entries(artifacts)) ?? [];
  return Object.values(source?.properties.secrets ?? {}).map(String);
}

export function secretNamesOf(item: Pick<Item, "types" | "properties" | "own">): readonly string[] {
  const wanted = secretPropertiesOf(item).flatMap((property) => secretsOf(item, property));
  const login = pluginSecretOf(item, (name) => item.properties[name]);
  const names = [...wanted.map(([, name]) => name), login, ...secretArgumentsOf(item)?.names ?? []];
  return [...new Set(names.filter((name) => typeof name === "string"))].sort();
}

export interface SecretReader {
  /** The user who owns the secret files. Defaults to the agent's user. */
  readonly user?: string;
  /** The files' mode. The item's directory restricts access further. */
  readonly mode: 0o400 | 0o444;
}

/**
 * Returns the owner and mode of an item's secret files. Files that are mounted into a container are world-readable,
 * because the container's users are unknown; their directory protects them from the host's users.
 */
export function secretReaderOf(
  { types, properties }: Pick<Item, "types" | "properties">,
): SecretReader {
  const isUserKnown = runAsOf({ types, properties }) === "service";
  if (hasTrait({ types }, "foreignUsers") && !isUserKnown) return { mode: 0o444 };
  const { user } = properties;
  return { ...(typeof user === "string" && { user }), mode: 0o400 };
}

export function secretPath(runtime: string, item: string, secret: string): string {
  return `${secretsDirectory(runtime, item)}/${secret}`;
}

export function secretsDirectory(runtime: string, item: string): string {
  return `${runtime}/secrets/${item}`;
}

/** Returns a problem for each secret that a service needs and that is neither set nor `provided` by the request. */
export async function missingSecrets(
  ref: ServiceRef,
  clout: Clout,
  store: Pick<Store, "secrets">,
  provided: readonly string[] = [],
): Promise<Problem[]> {
  const { namespace } = ref;
  const wanted = secretsNamedIn(clout);
  if (wanted.size === 0) return [];
  const names = [...provided, ...(await store.secrets(namespace)).map(({ name }) => name)];
  return [...wanted].filter(([name]) => !names.includes(name)).map(([name, vertex]) => {
    const command = secretCommandOf(clout, vertex, name)?.replaceAll("{name}", () =>
      name).replaceAll("{namespace}", namespace) ??
      suggest(`secret set ${name} --namespace ${namespace} < FILE`);
    const similar = didYouMean(name, names);
    return problem("TRUST_SECRET_UNKNOWN", {
      what: `Cannot run "${vertex}": there is no secret "${name}" in namespace "${namespace}"`,
      fix: message(
        similar === undefined ? "Set it: " : `${similar} If not, set it: `,
        command,
        envFileAdvice(ref, clout.vertexes.get(vertex), name),
      ),
    });
  });
}

/** A deploy can read a secret from an env file if the secret is named after the service and its variable. */
function envFileAdvice(ref: ServiceRef, vertex: Vertex | undefined, secret: string): Message {
  const values = vertex?.properties.get("secret_values");
  if (!(values instanceof Map) || !secret.startsWith(`${ref.service}--`)) return "";
  const [variable] = values.entries().find(([, name]) => name === secret) ?? [];
  return variable === undefined ? "" : message(
    `\nOr, if an env file has ${variable}: `,
    suggest(`service deploy ${formatServiceRef(ref)} TEMPLATE --env-file FILE`),
  );
}

/**
 * Returns the template's command for creating a secret. The node metadata `khutulun.secret_commands` maps the variables
 * of the node's secrets to such commands.
 */
function secretCommandOf(clout: Clout, id: string, secret: string): string | undefined {
  const vertex = clout.vertexes.get(id);
  const commands = vertex?.metadata.get("khutulun.secret_commands");
  if (!vertex || !(commands instanceof Map)) return undefined;
  for (const [variable, command] of commands) {
    const isForSecret = properties.some((property) => {
      const secrets = vertex.properties.get(property);
      return secrets instanceof Map && secrets.get(variable) === secret;
    });
    const isForScript = scriptSecretsOf(vertex).some(([input, name]) =>
      input === variable && name === secret
    );
    if ((isForSecret || isForScript) && typeof command === "string") return command;
  }
  return undefined;
}

/** Returns the services that read a secret. */
export async function usersOfSecret(secret: SecretRef, store: Store): Promise<ServiceRef[]> {
  const { namespace, name } = secret;
  const users: ServiceRef[] = [];
  for (const ref of await possibleReferrers(store, [secretKey(secret)], [namespace])) {
    const graph = await store.graph(ref).listed();
    if (graph && secretsNamedIn(graph.spec.clout).has(name)) users.push(ref);
  }
  return users;
}

/** Maps each secret that a graph names to a vertex or policy that reads the secret. */
export function secretsNamedIn(clout: Clout): Map<string, string> {
  const wanted = new Map<string, string>();
  for (const [id, vertex] of clout.vertexes) {
    if (!isWorkload(vertex) && !isCertificate(vertex)) continue;
    const maps = secretPropertiesOf(vertex).map((property) => vertex.properties.get(property));
    maps.push(sourceIn(vertex.artifacts)?.[1].properties.get("secrets"));
    const login = isCertificate(vertex)
      ? vertex.properties.get("external_account_key")
      : pluginSecretOf(vertex, (name) => vertex.properties.get(name));
    const names = maps.flatMap((each) => each instanceof Map ? [...each.values()] : []);
    for (const name of login ? [...names, login] : names) {
      if (typeof name === "string" && !wanted.has(name)) wanted.set(name, id);
    }
  }
  for (const [id, vertex] of clout.vertexes) {
    for (const [, name] of scriptSecretsOf(vertex)) if (!wanted.has(name)) wanted.set(name, id);
    for (const name of argumentSecretsOf(clout, vertex)) {
      if (!wanted.has(name)) wanted.set(name, id);
    }
  }
  for (const [name, owner] of activitySecretsIn(clout)) {
    if (!wanted.has(name)) wanted.set(name, owner);
  }
  for (const { settings: { login, certificate } = {}, ports } of sitesIn(clout)) {
    for (const name of [login, certificate]) {
      if (name && !wanted.has(name)) wanted.set(name, ports[0]);
    }
  }
  for (const { policy, password, secretValues } of readBackups(clout)) {
    for (const name of [...password ? [password] : [], ...Object.values(secretValues)]) {
      if (!wanted.has(name)) wanted.set(name, policy);
    }
  }
  return wanted;
}

/** Returns the other services in a service's namespace that read a secret. */
export async function otherUsersOfSecret(
  store: Store,
  { namespace, service }: ServiceRef,
  name: string,
): Promise<ServiceRef[]> {
  return (await usersOfSecret({ namespace, name }, store)).filter((it) => it.service !== service);
}
