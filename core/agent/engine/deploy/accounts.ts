/**
 * Resolves the `Account` nodes of a deploy to ordinary variables and secrets.
 *
 * The password is copied to a secret of the client, so a host reads no secret of another namespace. The address may
 * differ between hosts, so the host puts the password into the URL (see `urlVariable`).
 */
import {
  didYouMean,
  fail,
  isDnsLabel,
  ProblemError,
  type ProblemParts,
  type ServiceRef,
} from "../../../base/mod.ts";
import {
  Call,
  type Clout,
  type Edge,
  graphCall,
  usersOf,
  type Value,
  type ValueMap,
  type Vertex,
} from "../../../clout/mod.ts";
import {
  accountNameOf,
  externalNodeOf,
  hashText,
  type OfferedAccount,
  offeredAccounts,
  relativeName,
  resolveName,
} from "../../../plan/mod.ts";
import { isDamaged, skipDamaged, type Store } from "../../../store/mod.ts";
import { notGranted } from "../../services/items/external_nodes.ts";
import { urlVariable } from "../../services/state/secret_values.ts";
import type { SecretsContext } from "./request_secrets.ts";
import {
  allAlive,
  isAsWanted,
  readServiceState,
  type ServiceState,
} from "../../services/state/service_state.ts";
import { hasPendingChange } from "../../services/state/pending_changes.ts";

/**
 * @param earlier The deployed graph, unless a user has sent a template. With this graph, a missing or damaged server
 * causes no error, so that no failover or rollback is blocked. `requireOfferedAccounts` checks the changes of users.
 */
export async function withAccounts(
  store: Store,
  ref: ServiceRef,
  clout: Clout,
  earlier?: Clout,
): Promise<Clout> {
  const accounts = accountsIn(clout);
  if (accounts.length === 0) return clout;
  const vertexes = new Map(clout.vertexes);
  for (const account of accounts) {
    const { node, url } = earlier
      ? (await findOffer(store, ref, account).catch(skipDamaged))?.offered ??
        await lastKnownOffer(store, ref, account, earlier)
      : await requireOffer(store, ref, account);
    const service = relativeName(serverOf(ref, account), ref);
    vertexes.set(account.id, withProperties(account, { service, node, url }));
    for (const { id, edges } of usersOf(clout, account.id)) {
      for (const edge of edges.filter(({ target }) => target === account.id)) {
        vertexes.set(id, withUrl(ref, vertexes.get(id)!, edge, vertexes.get(account.id)!));
      }
    }
  }
  return { ...clout, vertexes };
}

/** Reads an account's node and URL from the client's newest graph with that account. Without such a graph, the client waits for a deploy. */
async function lastKnownOffer(
  store: Store,
  ref: ServiceRef,
  account: Vertex,
  deployed: Clout,
): Promise<Pick<OfferedAccount, "node" | "url">> {
  const findIn = (clout: Clout | undefined): Vertex | undefined =>
    accountsIn(clout).find((each) => secretOf(ref, each) === secretOf(ref, account));
  let known = findIn(deployed);
  const generations = known ? [] : await store.graph(ref).history();
  for (const generation of generations.toSorted((a, b) => b - a)) {
    known ??= findIn((await store.graph(ref).at(generation).catch(skipDamaged))?.spec.clout);
  }
  const url = known ? String(known.properties.get("url")) : "{endpoint}";
  return { node: externalNodeOf(known ?? account)!.node, url };
}

/** Refuses a new account that its server does not offer. */
export async function requireOfferedAccounts(
  store: Store,
  state: ServiceState,
  clout: Clout,
): Promise<void> {
  for (const account of newAccountsIn(state, clout)) await requireOffer(store, state.ref, account);
}

/** Refuses a new account that its server does not offer, or may not have created yet. The server's status never blocks an existing client. */
export async function requireCreatedAccounts(
  store: Store,
  client: ServiceState,
  clout: Clout,
): Promise<void> {
  for (const account of newAccountsIn(client, clout)) {
    const { createdBy } = await requireOffer(store, client.ref, account);
    if (createdBy === undefined) continue;
    const state = await readServiceState(store, serverOf(client.ref, account), allAlive, "newest");
    const creators = state.instances.filter(({ vertex }) =>
      state.graph!.spec.clout.vertexes.get(vertex)?.name === createdBy
    );
    const isCreated = creators.some((each) =>
      each.want === "running" && isAsWanted(state, each) && !hasPendingChange(state, each)
    );
    if (isCreated) continue;
    refuse(
      account,
      creators.length === 0
        ? {
          why: `That service has no instance of "${createdBy}"`,
          fix: 'Correct "created_by" in the Offer of that service',
        }
        : {
          why: `Its node "${createdBy}", which creates the accounts, is not ready`,
          fix: "Deploy again when that service is ready",
        },
    );
  }
}

/** Returns the passwords of a graph's accounts as the secrets of a request. */
export async function accountSecrets(
  context: SecretsContext,
  ref: ServiceRef,
  clout: Clout,
): Promise<Record<string, string>> {
  const secrets: Record<string, string> = {};
  for (const account of accountsIn(clout)) {
    const password = await readPassword(context, ref, account);
    if (password) secrets[secretOf(ref, account)] = password.base64;
  }
  return secrets;
}

/** Returns the names of the secrets that hold a graph's copies of passwords. */
export function passwordCopiesIn(ref: ServiceRef, clout: Clout | undefined): string[] {
  return accountsIn(clout).map((each) => secretOf(ref, each));
}

/** The current password of an account that a client uses. */
export interface AccountPassword {
  readonly account: string;
  readonly server: ServiceRef;
  /** The server's secret, in the server's namespace. */
  readonly source: string;
  /** The client's secret. */
  readonly copy: string;
  /** The value that the copy must have: the password, escaped for a URL. */
  readonly base64: string;
  readonly isOutdated: boolean;
}

/** Compares a client's copies with the servers' passwords. Omits an account if either value is unavailable on this host. */
export async function comparePasswords(
  context: SecretsContext,
  ref: ServiceRef,
  clout: Clout | undefined,
): Promise<AccountPassword[]> {
  const found: AccountPassword[] = [];
  for (const account of accountsIn(clout)) {
    try {
      const password = await readPassword(context, ref, account);
      if (password === undefined) continue;
      const copy = { namespace: ref.namespace, name: secretOf(ref, account) };
      const stored = await context.store.secret(copy).newest() &&
        await context.hooks.first("openSecret", copy);
      found.push({
        ...password,
        account: accountNameOf(account)!,
        server: serverOf(ref, account),
        copy: copy.name,
        isOutdated: stored?.toBase64() !== password.base64,
      });
    } catch (error) {
      const code = error instanceof ProblemError ? error.problem.code : "";
      if (code !== "AGENT_ACCOUNT" && !code.startsWith("TRUST_") && !isDamaged(error)) throw error;
    }
  }
  return found;
}

/** Returns `undefined` if the account is not offered, or has no password. */
async function readPassword(
  { hooks, store }: SecretsContext,
  ref: ServiceRef,
  account: Vertex,
): Promise<Pick<AccountPassword, "source" | "base64"> | undefined> {
  const { offered } = await findOffer(store, ref, account);
  if (offered?.secret === undefined) return undefined;
  if (!isDnsLabel(offered.secret)) {
    refuse(account, {
      why: 'Its entry in "passwords" is not the name of a secret',
      fix: "Correct the Offer of that service",
    });
  }
  const source = { namespace: serverOf(ref, account).namespace, name: offered.secret };
  if ((await store.secret(source).newest())?.spec.only) {
    refuse(account, {
      why: "Only some hosts may read its password, but all hosts could read the copy",
      fix: "Set the password again, without --host",
    });
  }
  const text = new TextDecoder().decode(await hooks.first("openSecret", source));
  return { source: source.name, base64: btoa(encodeURIComponent(text.replace(/\n+$/, ""))) };
}

/** Returns the accounts of `clout` that the deployed graph lacks. */
function newAccountsIn({ graph, ref }: ServiceState, clout: Clout): Vertex[] {
  const known = passwordCopiesIn(ref, graph?.spec.clout);
  return accountsIn(clout).filter((each) => !known.includes(secretOf(ref, each)));
}

function serverOf(ref: ServiceRef, account: Vertex): ServiceRef {
  return resolveName(externalNodeOf(account)!.service, ref);
}

async function requireOffer(
  store: Store,
  ref: ServiceRef,
  account: Vertex,
): Promise<OfferedAccount> {
  const { offered, refusal } = await findOffer(store, ref, account);
  return offered ?? refuse(account, refusal);
}

function accountsIn(clout: Clout | undefined): Vertex[] {
  return [...clout?.vertexes.values() ?? []].filter((each) => accountNameOf(each) !== undefined);
}

interface Lookup {
  readonly offered?: OfferedAccount;
  readonly refusal: Pick<ProblemParts, "why" | "fix">;
}

async function findOffer(store: Store, ref: ServiceRef, account: Vertex): Promise<Lookup> {
  const owner = serverOf(ref, account);
  const name = accountNameOf(account)!;
  const graph = isDnsLabel(owner.service) ? await store.graph(owner).newest() : undefined;
  const all = offeredAccounts(graph?.spec.clout);
  const offered = all.find((each) => each.name === name);
  if (owner.namespace !== ref.namespace) {
    return {
      refusal: notGranted,
      ...(offered?.grants.includes(ref.namespace) && { offered }),
    };
  }
  const names = all.map((each) => each.name);
  const refusal = graph
    ? {
      why: `That service offers ${names.join(", ") || "no accounts"}`,
      fix: didYouMean(name, names) ?? "Add the account to that service first",
    }
    : {
      why: `There is no such service in namespace "${ref.namespace}"`,
      fix: "Deploy that service first. For another namespace, write NAMESPACE/SERVICE",
    };
  return { offered, refusal };
}

function withUrl(ref: ServiceRef, client: Vertex, edge: Edge, account: Vertex): Vertex {
  const [variable, url] = ["variable", "url"].map((key) => String(account.properties.get(key)));
  const [environment, secrets = new Map()] = ["environment", "secret_values"].map((key) =>
    client.properties.get(key) ?? undefined
  );
  // Other relationships could reach ports that are not offered.
  if (
    edge.types[0] !== "org.khutulun:1.0::Connection" || edge.properties.get("port_name") ||
    !(environment instanceof Map && secrets instanceof Map)
  ) {
    refuse(account, {
      why: "An account needs a plain connection from a Process or a Container",
      fix: `Write "connection: ${account.name}"`,
    });
  }
  if (environment.has(variable) || secrets.has(variable)) {
    refuse(account, {
      why: `"${client.name}" already sets ${variable}`,
      fix: "Remove that variable, or choose another name",
    });
  }
  const path = { vertex: client.id, edge: { name: edge.name, index: edge.index } };
  const endpoint = graphCall({ function: "get_attribute", path, name: "endpoints", nested: [0n] });
  const value = new Call("join", [url.split("{endpoint}"), endpoint]);
  if (!url.includes("{password}")) {
    return withProperties(client, { environment: new Map(environment).set(variable, value) });
  }
  return withProperties(client, {
    environment: new Map(environment).set(urlVariable(variable), value),
    secret_values: new Map(secrets).set(variable, secretOf(ref, account)),
  });
}

/** Also sets the attributes that mirror the properties. */
function withProperties(vertex: Vertex, values: Record<string, Value>): Vertex {
  const entries = Object.entries(values);
  const attributes: ValueMap = new Map([
    ...vertex.attributes,
    ...entries.filter(([name]) => vertex.attributes.has(name)),
  ]);
  return { ...vertex, attributes, properties: new Map([...vertex.properties, ...entries]) };
}

function secretOf(ref: ServiceRef, account: Vertex): string {
  const { namespace, service } = serverOf(ref, account);
  const hash = hashText(`${ref.service} ${namespace} ${service} ${accountNameOf(account)}`);
  return `${ref.service.slice(0, 40)}-account-${hash.toString(36)}`;
}

function refuse(account: Vertex, reason: Pick<ProblemParts, "why" | "fix">): never {
  fail("AGENT_ACCOUNT", {
    what: `Cannot connect to the account "${accountNameOf(account)}" of service "${
      externalNodeOf(account)!.service
    }"`,
    where: { subject: account.name, ...(account.source && { position: account.source }) },
    ...reason,
  });
}
