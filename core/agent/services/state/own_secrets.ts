import type { ServiceRef } from "../../../base/mod.ts";
import type { SecretRef, Store } from "../../../store/mod.ts";
import { otherUsersOfSecret } from "./secrets_read.ts";

/** Returns the secrets that deploys of a service have set, and that no other service reads. */
export async function ownSecrets(store: Store, ref: ServiceRef): Promise<SecretRef[]> {
  const own: SecretRef[] = [];
  for (const secret of await store.secrets(ref.namespace)) {
    if ((await store.secret(secret).newest())?.spec.service !== ref.service) continue;
    if ((await otherUsersOfSecret(store, ref, secret.name)).length === 0) own.push(secret);
  }
  return own;
}
