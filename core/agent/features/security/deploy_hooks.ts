import type { Store } from "../../../store/mod.ts";
import type { DeployHooks } from "../../engine/deploy_hooks.ts";
import { ownSecrets } from "../../services/state/own_secrets.ts";
import { missingSecrets } from "../../services/state/secrets_read.ts";
import type { TrustHandler } from "./trust/trust_handler.ts";

/** The hooks that check, store and remove the secrets of a service. */
export function secretDeployHooks(store: Store, trust: TrustHandler): DeployHooks {
  return {
    async validate({ clout, instances, secrets, state }) {
      if (instances === undefined) return [];
      return await missingSecrets(state.ref, clout, store, secrets.map(({ name }) => name));
    },
    async reserve({ secrets, state: { ref: { namespace, service } } }, by) {
      for (const { name, base64 } of secrets) {
        await trust.setSecret({ namespace, name }, { base64, service }, by);
      }
    },
    async afterCommit(result) {
      if (result.outcome !== "deleted" || !result.purge) return [];
      for (const secret of await ownSecrets(store, result.state.ref)) {
        await store.removeSecret(secret);
      }
      return [];
    },
  };
}
