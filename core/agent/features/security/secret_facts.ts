/** The secrets that a change replaces, and the needs of their other readers, as facts for the impact. */
import type { FactsChange, Need } from "../../../plan/mod.ts";
import type { Store } from "../../../store/mod.ts";
import { passwordCopiesIn } from "../../engine/deploy/accounts.ts";
import type { AssessedChange } from "../../engine/deploy_hooks.ts";
import { otherUsersOfSecret } from "../../services/state/secrets_read.ts";

export async function replacedSecretFacts(
  store: Store,
  { after, isRequested, secrets, state: { ref } }: AssessedChange,
): Promise<FactsChange[]> {
  const facts: FactsChange[] = [];
  // The copy of a password follows its server in a rollback, without confirmation.
  const copies = isRequested ? [] : passwordCopiesIn(ref, after?.clout);
  for (const { change, name } of secrets) {
    if (change === "create" || copies.includes(name)) continue;
    const stored = (await store.secret({ namespace: ref.namespace, name }).newest())?.spec;
    if (stored === undefined) continue;
    const key = `secret ${name}`;
    const common = { kind: "secret", keys: [key], name } as const;
    const readers = await otherUsersOfSecret(store, ref, name);
    const why = stored.service === undefined
      ? `The secret was set with "secret set", by ${stored.by} at ${stored.at}`
      : `The secret was set by a deploy of service "${stored.service}"`;
    const owner: Need[] = stored.service === ref.service ? [] : [{ ...common, why }];
    facts.push({
      before: { provisions: [{ key, value: "stored" }] },
      after: { provisions: [{ key, value: "new" }] },
      needs: readers.length > 0 ? readers.map((client) => ({ ...common, client })) : owner,
    });
  }
  return facts;
}
