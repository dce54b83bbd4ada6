/** Finds the causes that keep a client from using another service: a missing node or account, an unready server, or outdated credentials. */
import {
  formatServiceRef,
  isDnsLabel,
  isSameService,
  mapConcurrently,
  type ServiceRef,
  suggest,
} from "../../../base/mod.ts";
import {
  type OfferedAccount,
  offeredAccounts,
  resolveName,
  serverNodeOf,
} from "../../../plan/mod.ts";
import { skipDamaged } from "../../../store/mod.ts";
import {
  cannotConnect,
  type ExternalUse,
  whyUnavailable,
  whyUnusable,
} from "../../services/items/external_nodes.ts";
import type { ServiceSummary } from "../../services/state/summary_cache.ts";
import {
  causeOf,
  type FoundCause,
  type ServiceCause,
} from "../../services/status/service_cause.ts";
import { comparePasswords } from "../deploy/accounts.ts";
import type { EngineContext } from "../engine_context.ts";

type Context = Pick<EngineContext, "hooks" | "store" | "summaries">;

const readsMax = 16;

interface Connection {
  readonly client: ServiceSummary;
  readonly server: ServiceRef;
  readonly use: ExternalUse;
}

/**
 * Caches the comparison of a password with its copy, because it decrypts both. An entry applies to one generation of the server's
 * secret, and ends with the client's summary, which each deploy replaces.
 */
const comparisons = new WeakMap<ExternalUse, { generation: number; isOutdated: boolean }>();

/** Reads each server once, and skips a damaged server. */
export async function connectionCauses(
  context: Context,
  clients: readonly ServiceSummary[],
): Promise<FoundCause[]> {
  const connections = clients.flatMap((client) =>
    client.uses?.map((use) => ({
      client,
      use,
      server: resolveName(use.service, client.view.ref),
    })) ??
      []
  );
  const byServer = Map.groupBy(connections, ({ server }) => formatServiceRef(server));
  const known = new Map(clients.map((each) => [formatServiceRef(each.view.ref), each]));
  const found = await mapConcurrently(
    [...byServer],
    readsMax,
    async ([name, group]) =>
      await checkServer(context, group, known.get(name)).catch(skipDamaged) ?? [],
  );
  return found.flat();
}

async function checkServer(
  context: Context,
  group: readonly Connection[],
  summary?: ServiceSummary,
): Promise<FoundCause[]> {
  const [{ server }] = group;
  const clout = (await context.store.graph(server).listed())?.spec.clout;
  const servers = (summary ?? (await context.summaries.of([server])).at(0))?.servers;
  const accounts = offeredAccounts(clout);
  const generations = new Map<string | undefined, number | undefined>();
  for (const name of new Set(accounts.flatMap(({ secret }) => secret ?? []).filter(isDnsLabel))) {
    const secret = context.store.secret({ namespace: server.namespace, name });
    generations.set(name, (await secret.listed().catch(skipDamaged))?.generation);
  }
  const check = async (connection: Connection): Promise<ServiceCause | undefined> => {
    const { client: { own, standing, view: { ref } }, use } = connection;
    // An instance whose configuration needs the server reports the same problem itself.
    if (standing.troubles.some(({ code }) => code === "AGENT_ELSEWHERE")) return undefined;
    const key = `${formatServiceRef(ref)} ${use.vertex}`;
    const unusable = whyUnusable(ref, use, clout);
    if (unusable) return causeOf("connection", key, cannotConnect(server, use, unusable));
    const offered = accounts.find(({ name }) => name === use.account);
    const part = offered &&
      await outdatedPart(context, connection, offered, generations.get(offered.secret));
    const name = formatServiceRef(server);
    if (part) {
      return causeOf("account", key, {
        what: `The account "${use.account}" of service "${name}" has a new ${part}`,
        why: `The client still has the earlier ${part}`,
        fix: suggest(`service deploy ${formatServiceRef(ref)}`),
      });
    }
    // The instances of a client that is still starting name the server that they wait for.
    const unavailable = own.phase !== "working" &&
      whyUnavailable(server, serverNodeOf(clout!, use.node), servers?.[use.node]);
    if (!unavailable) return undefined;
    const what = `Cannot connect to "${use.node}" of service "${name}"`;
    return causeOf("server", `${name} ${use.node}`, { what, ...unavailable });
  };
  const causes = await mapConcurrently(group, readsMax, check);
  return group.flatMap(({ client: { view: { ref } } }, at) =>
    causes[at] ? [{ ref, cause: causes[at] }] : []
  );
}

/** Returns the part of an account that has changed since the client's last deploy. `generation` is that of the server's secret. */
async function outdatedPart(
  context: Context,
  { client: { view: { ref } }, server, use }: Connection,
  offered: OfferedAccount,
  generation: number | undefined,
): Promise<"URL" | "password" | undefined> {
  if (use.url !== offered.url) return "URL";
  if (generation === undefined) return undefined;
  if (comparisons.get(use)?.generation !== generation) {
    const graph = await context.store.graph(ref).listed();
    const found = (await comparePasswords(context, ref, graph?.spec.clout))
      .find((each) => each.account === use.account && isSameService(each.server, server));
    if (found === undefined) return undefined;
    comparisons.set(use, { generation, isOutdated: found.isOutdated });
  }
  return comparisons.get(use)!.isOutdated ? "password" : undefined;
}
