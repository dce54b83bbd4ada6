import { ProblemError } from "../../../base/mod.ts";
import { nameService } from "../../../mesh/mod.ts";
import { findHost } from "../../runtime/members/find_host.ts";
import type { ServicesContext } from "../../services/services_context.ts";
import { readServiceState, type ServiceState } from "../../services/state/service_state.ts";
import type { NameSources } from "./name_desk.ts";

/** Returns name sources that read from shared storage. */
export function namesInState({ store, membership, snapshots }: ServicesContext): NameSources {
  return {
    async copies(ref) {
      const state = await readServiceState(store, ref, membership);
      return state.graph && await snapshots.copiesOf(state);
    },
    async address(name) {
      const host = await findHost(store, name).catch(unlessUnknown);
      return host === undefined ? undefined : (await store.host(host).read())?.address;
    },
    isNamespace: async (name) => (await store.services(name)).length > 0,
  };
}

/** Returns the reasons why nodes of a service have no DNS name, one sentence each. */
export async function whyUnnamed(
  { snapshots }: Pick<ServicesContext, "snapshots">,
  state: ServiceState,
): Promise<string[]> {
  return [...new Set(nameService(await snapshots.copiesOf(state)).unnamed.values())];
}

function unlessUnknown(error: unknown): undefined {
  const isUnknown = error instanceof ProblemError && error.problem.code === "AGENT_NO_SUCH_HOST";
  if (!isUnknown) throw error;
}
