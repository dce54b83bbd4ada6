/** Reports the clients that have copied an account's password, for `secret set` and `secret show`. */
import {
  coversNamespace,
  formatServiceRef,
  type Grant,
  ProblemError,
} from "../../../../base/mod.ts";
import { offeredAccounts } from "../../../../plan/mod.ts";
import { skipDamaged } from "../../../../store/mod.ts";
import { comparePasswords } from "../../../engine/deploy/accounts.ts";
import type { EngineContext } from "../../../engine/engine_context.ts";
import { readConsumerServices } from "../../../services/items/find_callers.ts";
import { possibleReferrers, secretKey } from "../../../services/references/find_referrers.ts";
import { allAlive, type ServiceState } from "../../../services/state/service_state.ts";
import type { SecretView } from "./views.ts";

type Context = Pick<EngineContext, "hooks" | "logger" | "store">;
type Client = NonNullable<SecretView["clients"]>[number];

/** Adds the clients to the views of secrets. Unreadable state only omits the clients, because a secret must remain settable. */
export async function withAccountClients(
  context: Context,
  views: readonly SecretView[],
  caller: Pick<Grant, "namespaces">,
): Promise<SecretView[]> {
  const result: SecretView[] = [];
  for (const [namespace, secrets] of Map.groupBy(views, (each) => each.namespace)) {
    const names = new Set(secrets.map(({ name }) => name));
    const bySecret = await findClients(context, namespace, names).catch((error) => {
      if (!(error instanceof ProblemError)) throw error;
      const { what: why } = error.problem;
      context.logger.log("warning", "Cannot list the clients of secrets", { namespace, why });
    });
    for (const view of secrets) {
      const clients = bySecret?.get(view.name)?.map(({ ref, ...anonymous }) =>
        coversNamespace(caller, ref!.namespace) ? { ref, ...anonymous } : anonymous
      );
      result.push(clients ? { ...view, clients } : view);
    }
  }
  return result;
}

/** Returns the clients of the accounts whose passwords are among the named secrets, by secret. */
async function findClients(
  context: Context,
  namespace: string,
  names: ReadonlySet<string>,
): Promise<Map<string, Client[]>> {
  const { store } = context;
  const clients = new Map<string, ServiceState>();
  const keys = [...names].map((name) => secretKey({ namespace, name }));
  for (const ref of await possibleReferrers(store, keys, [namespace])) {
    const graph = await store.graph(ref).listed();
    const accounts = offeredAccounts(graph?.spec.clout);
    if (!graph || !accounts.some(({ secret }) => secret && names.has(secret))) continue;
    const sources = { store, presence: allAlive, onError: skipDamaged };
    for (const state of await readConsumerServices(ref, graph.spec.clout, sources)) {
      clients.set(formatServiceRef(state.ref), state);
    }
  }
  const bySecret = new Map<string, Client[]>();
  for (const name of [...clients.keys()].sort()) {
    const { ref, graph } = clients.get(name)!;
    const passwords = (await comparePasswords(context, ref, graph?.spec.clout))
      .filter(({ server }) => server.namespace === namespace);
    for (const [source, copies] of Map.groupBy(passwords, (each) => each.source)) {
      if (!bySecret.has(source)) bySecret.set(source, []);
      const isOutdated = copies.some((each) => each.isOutdated);
      bySecret.get(source)!.push({ ref, ...(isOutdated && { isOutdated }) });
    }
  }
  return bySecret;
}
