/**
 * Resolves the `Account` nodes of a deploy to ordinary variables and secrets.
 *
 * The password is copied to a secret of the client, so a host reads no secret of another namespace. The address may
 * differ between hosts, so the host puts the password into the URL (see `urlVariable`).
 */
import { didYouMean, fail, isDnsLabel, type Problem, type ServiceRef } from "../../../base/mod.ts";
import {
  Call,
  type Clout,
  type Edge,
  graphCall,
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
import type { Store } from "../../../store/mod.ts";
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

/** @param earlier A graph whose accounts stay valid without an offer, so that a missing service blocks no rollback. */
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
    const { owner, offered, refusal } = await findOffer(store, ref, account);
    const known = accountsIn(earlier).find((each) =>
      secretOf(ref, each) === secretOf(ref, account)
    );
    if (!offered && !known) refuse(account, refusal);
    const url = offered?.url ?? String(known!.properties.get("url"));
    const node = offered?.node ?? externalNodeOf(known!)!.node;
    vertexes.set(
      account.id,
      withProperties(account, { service: relativeName(owner, ref), node, url }),
    );
    for (const { id, edges } of clout.vertexes.values()) {
      for (const edge of edges.filter(({ target }) => target === account.id)) {
        vertexes.set(id, withUrl(ref, vertexes.get(id)!, edge, vertexes.get(account.id)!));
      }
    }
  }
  return { ...clout, vertexes };
}

/** Refuses a new account that its server may not have created yet. The server's status never blocks an existing client. */
export async function requireCreatedAccounts(
  store: Store,
  { graph, ref }: ServiceState,
  clout: Clout,
): Promise<void> {
  const known = new Set(accountsIn(graph?.spec.clout).map((each) => secretOf(ref, each)));
  for (const account of accountsIn(clout).filter((each) => !known.has(secretOf(ref, each)))) {
    const { owner, offered: { createdBy } = {} } = await findOffer(store, ref, account);
    if (createdBy === undefined) continue;
    const state = await readServiceState(store, owner, allAlive, "newest");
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

/** Returns the passwords of a graph's accounts as the secrets of a request, escaped for a URL. */
export async function accountSecrets(
  { hooks, store }: SecretsContext,
  ref: ServiceRef,
  clout: Clout,
): Promise<Record<string, string>> {
  const secrets: Record<string, string> = {};
  for (const account of accountsIn(clout)) {
    const { owner, offered } = await findOffer(store, ref, account);
    if (offered?.secret === undefined) continue;
    if (!isDnsLabel(offered.secret)) {
      refuse(account, {
        why: 'Its entry in "passwords" is not the name of a secret',
        fix: "Correct the Offer of that service",
      });
    }
    const source = { namespace: owner.namespace, name: offered.secret };
    if ((await store.secret(source).newest())?.spec.only) {
      refuse(account, {
        why: "Only some hosts may read its password, but all hosts could read the copy",
        fix: "Set the password again, without --host",
      });
    }
    const password = new TextDecoder().decode(await hooks.first("openSecret", source)).replace(
      /\n+$/,
      "",
    );
    secrets[secretOf(ref, account)] = btoa(encodeURIComponent(password));
  }
  return secrets;
}

function accountsIn(clout: Clout | undefined): Vertex[] {
  return [...clout?.vertexes.values() ?? []].filter((each) => accountNameOf(each) !== undefined);
}

interface Lookup {
  readonly owner: ServiceRef;
  readonly offered?: OfferedAccount;
  readonly refusal: Pick<Problem, "why" | "fix">;
}

async function findOffer(store: Store, ref: ServiceRef, account: Vertex): Promise<Lookup> {
  const owner = resolveName(externalNodeOf(account)!.service, ref);
  const name = accountNameOf(account)!;
  const graph = isDnsLabel(owner.service) ? await store.graph(owner).newest() : undefined;
  const all = offeredAccounts(graph?.spec.clout);
  const offered = all.find((each) => each.name === name);
  if (owner.namespace !== ref.namespace) {
    return {
      owner,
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
  return { owner, offered, refusal };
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
  const { namespace, service } = resolveName(externalNodeOf(account)!.service, ref);
  const hash = hashText(`${ref.service} ${namespace} ${service} ${accountNameOf(account)}`);
  return `${ref.service.slice(0, 40)}-account-${hash.toString(36)}`;
}

function refuse(account: Vertex, reason: Pick<Problem, "why" | "fix">): never {
  fail("AGENT_ACCOUNT", {
    what: `Cannot connect to the account "${accountNameOf(account)}" of service "${
      externalNodeOf(account)!.service
    }"`,
    where: { subject: account.name, ...(account.source && { position: account.source }) },
    ...reason,
  });
}
