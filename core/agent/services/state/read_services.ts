import { didYouMean, fail, message, suggest } from "../../../base/mod.ts";
import type { MembersContext } from "../../runtime/members/members_context.ts";
import { hideSecretInputs } from "./secret_inputs.ts";
import { readServiceStates, type ServiceState } from "./service_state.ts";

type Filter = { readonly namespace?: string; readonly service?: string };

export async function readServices(
  { store, membership }: MembersContext,
  { namespace, service }: Filter,
): Promise<ServiceState[]> {
  const refs = await store.services(namespace);
  const matching = refs.filter((ref) => service === undefined || ref.service === service);
  return readServiceStates(store, matching, membership);
}

/** Like `readServices`, but fails if the filter names a service that does not exist. */
export async function readNamedServices(
  context: MembersContext,
  filter: Filter,
): Promise<ServiceState[]> {
  const states = await readServices(context, filter);
  const { namespace, service } = filter;
  if (service === undefined || states.length > 0) return states;
  const all = (await context.store.services(namespace)).map((ref) => ref.service);
  const among = namespace === undefined ? "" : ` in namespace "${namespace}"`;
  fail("AGENT_SERVICE_UNKNOWN", {
    what: `There is no service "${service}"${among}`,
    fix: didYouMean(service, all) ?? message("See: ", suggest("service list")),
  });
}

/** Returns the concatenated views of all services that match the filter, with secret inputs redacted. */
export async function viewEachService<View>(
  context: MembersContext,
  filter: Filter,
  view: (state: ServiceState) => Promise<View[]>,
): Promise<View[]> {
  const views = (await readServices(context, filter)).map(async (state) =>
    hideSecretInputs(context.store, state, await view(state))
  );
  return (await Promise.all(views)).flat();
}
