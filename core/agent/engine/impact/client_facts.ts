/** The needs of a service's clients in other services, as facts for the impact. */
import {
  formatServiceRef,
  message,
  ProblemError,
  sameJson,
  type ServiceRef,
  suggest,
} from "../../../base/mod.ts";
import type { Clout, Edge, Vertex } from "../../../clout/mod.ts";
import { exposesReplicas } from "../../../mesh/mod.ts";
import {
  accountNameOf,
  externalNodesIn,
  type FactsChange,
  isOpenToServices,
  type Need,
  offeredAccounts,
  outermost,
  type Provision,
  relativeName,
  serverNodeOf,
  targetsAllReplicas,
} from "../../../plan/mod.ts";
import { hasTrait } from "../../../plugin/mod.ts";
import { isDamaged } from "../../../store/mod.ts";
import { readConsumerServices } from "../../services/items/find_callers.ts";
import { readsRelationship, whyNotDrained } from "../../services/items/replica_clients.ts";
import { targetedReplicas } from "../../services/state/open_ports.ts";
import type { ServiceState } from "../../services/state/service_state.ts";
import { comparePasswords } from "../deploy/accounts.ts";
import type { AssessedChange, PlacedGraph } from "../deploy_hooks.ts";
import type { EngineContext } from "../engine_context.ts";
import {
  accountKey,
  isPasswordKey,
  passwordKey,
  portKey,
  provisionsOf,
  serverKey,
  serviceKey,
  urlKey,
} from "./server_provisions.ts";

export async function clientFacts(
  context: EngineContext,
  change: AssessedChange,
): Promise<FactsChange> {
  const { after, before, state: { ref } } = change;
  if (!before?.clout.vertexes.values().some(isOpenToServices)) return {};
  const old = provisionsOf(ref, before);
  const next = after ? await withSamePasswords(context, ref, old, provisionsOf(ref, after)) : [];
  if (!mayAffectClients(old, next, change)) return {};
  const unknown = new Set<string>();
  // A damaged service must not block the changes of other services.
  const onError = (error: unknown): undefined => {
    if (!isDamaged(error)) throw error;
    unknown.add(
      String(message("A damaged service may be a further client. To find it: ", suggest("doctor"))),
    );
  };
  const sources = { store: context.store, presence: context.membership, onError };
  const leaving = new Set(change.leaving?.map(formatServiceRef));
  const clients = (await readConsumerServices(ref, before.clout, sources))
    .filter((each) => !each.asked?.spec.deleting && !leaving.has(formatServiceRef(each.ref)));
  const needs = clients.flatMap((each) => needsOf(each, ref, before));
  if (changesPassword(old, next)) {
    for (const each of clients) needs.push(...await passwordNeedsOf(context, each, ref, needs));
  }
  return { before: { provisions: old }, after: { provisions: next }, needs, unknown: [...unknown] };
}

function changesPassword(before: readonly Provision[], after: readonly Provision[]): boolean {
  const secrets = new Map(before.map(({ key, value }) => [key, value]));
  return after.some(({ key, value }) =>
    isPasswordKey(key) && secrets.has(key) && secrets.get(key) !== value
  );
}

/** A client with an outdated copy cannot lose the current password. */
async function passwordNeedsOf(
  context: EngineContext,
  { graph, ref: client }: ServiceState,
  server: ServiceRef,
  needs: readonly Need[],
): Promise<Need[]> {
  const current = (await comparePasswords(context, client, graph?.spec.clout))
    .filter((each) => !each.isOutdated && sameJson(each.server, server))
    .map(({ account }) => account);
  return needs.filter((it) =>
    it.kind === "account" && !it.copiesUrl && it.client === client && current.includes(it.account!)
  ).map((each) => ({ ...each, keys: [...each.keys, passwordKey(each.account!)] }));
}

function mayAffectClients(
  before: readonly Provision[],
  after: readonly Provision[],
  { isUnattended, restarting }: AssessedChange,
): boolean {
  const next = new Map(after.map((each) => [each.key, each]));
  const differs = (old: Provision): boolean => {
    const found = next.get(old.key);
    return found === undefined || !sameJson(found.firewall?.openTo, old.firewall?.openTo) ||
      !isUnattended && !sameJson(found, old);
  };
  return before.some(differs) || changesPassword(before, after) ||
    !isUnattended && Boolean(restarting?.size);
}

/** An account that names another secret with the same value keeps its password. */
async function withSamePasswords(
  { hooks }: EngineContext,
  { namespace }: ServiceRef,
  before: readonly Provision[],
  after: readonly Provision[],
): Promise<Provision[]> {
  const secrets = new Map(before.map(({ key, value }) => [key, value]));
  const open = async (name: string): Promise<string | undefined> => {
    try {
      const value = await hooks.first("openSecret", { namespace, name });
      return new TextDecoder().decode(value).replace(/\n+$/, "");
    } catch (error) {
      if (!(error instanceof ProblemError && /^(TRUST|AGENT)_/.test(error.problem.code))) {
        throw error;
      }
    }
  };
  return await Promise.all(after.map(async (each) => {
    const old = secrets.get(each.key);
    if (!isPasswordKey(each.key) || !old || old === each.value) return each;
    // A server that no longer asks for a password accepts its clients.
    if (each.value === undefined) return { ...each, value: old };
    const password = await open(old);
    const isSame = password !== undefined && password === await open(each.value);
    return isSame ? { ...each, value: old } : each;
  }));
}

function needsOf(state: ServiceState, server: ServiceRef, version: PlacedGraph): Need[] {
  const { ref: client } = state;
  const { clout } = state.graph!.spec;
  const name = relativeName(server, client);
  return [...externalNodesIn(clout)].flatMap(([id, { node, service }]): Need[] => {
    if (service !== name) return [];
    const account = accountNameOf(clout.vertexes.get(id)!);
    const common = { client, node, account };
    const serving = serverNodeOf(version.clout, node);
    const keys = [serviceKey, serverKey(node)];
    const connections = connectionsTo(clout, id).map(([source, edge]): Need => {
      const port = edge.properties.get("port_name");
      const isContainer = hasOwnNetwork(outermost(clout, source));
      const target = version.clout.vertexes.values().find((each) => each.name === serving);
      const isBound = target && whyNotDrained(source, edge, { ...target, name: "" }) === "address";
      return {
        ...common,
        kind: "server",
        keys: [...keys, portKey(node, String(port ?? ""), targetsAllReplicas(edge))],
        sources: state.instances.filter((it) => it.vertex === source.id && it.want !== "absent")
          .map(({ host }) => ({ host, address: state.addressOf?.(host), isContainer })),
        readsAddress: readsRelationship(source.properties, edge),
        boundTo: isBound ? targetedReplicas(version, serving, edge).map((each) => each.id) : [],
      };
    });
    return [
      ...account === undefined
        ? []
        : accountNeeds(common, account, clout.vertexes.get(id)!, version),
      ...connections.length > 0 ? connections : [{ ...common, kind: "server", keys } as const],
    ];
  });
}

function accountNeeds(
  common: Pick<Need, "account" | "node"> & Required<Pick<Need, "client">>,
  account: string,
  { properties }: Vertex,
  { clout }: PlacedGraph,
): Need[] {
  const need: Need = {
    ...common,
    kind: "account",
    keys: [accountKey(account, common.client.namespace)],
  };
  const isCurrent = offeredAccounts(clout).some((it) =>
    it.name === account && it.url === properties.get("url")
  );
  return isCurrent ? [need, { ...need, keys: [urlKey(account)], copiesUrl: true }] : [need];
}

function hasOwnNetwork(vertex: Vertex): boolean {
  const given = vertex.properties.get("podman_arguments");
  const usesHost = Array.isArray(given) && /--net(work)?[= ]host\b/.test(given.join(" "));
  return hasTrait(vertex, "isolated") && !usesHost;
}

function connectionsTo({ vertexes }: Clout, target: string): (readonly [Vertex, Edge])[] {
  return [...vertexes.values()].flatMap((source) =>
    source.edges.filter((edge) => edge.target === target && exposesReplicas(edge))
      .map((edge) => [source, edge] as const)
  );
}
