/** The secrets that a change replaces, and the needs of their other readers, as facts for the impact. */
import { computeImpact, type FactsChange, type ImpactEntry, type Need } from "../../../plan/mod.ts";
import type { SecretRef, Store } from "../../../store/mod.ts";
import { passwordCopiesIn } from "../../engine/deploy/accounts.ts";
import type { AssessedChange } from "../../engine/deploy_hooks.ts";
import { otherUsersOfSecret, usersOfSecret } from "../../services/state/secrets_read.ts";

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
    const readers = await otherUsersOfSecret(store, ref, name);
    const why = stored.service === undefined
      ? `The secret was set with "secret set", by ${stored.by} at ${stored.at}`
      : `The secret was set by a deploy of service "${stored.service}"`;
    const owner = stored.service === ref.service ? [] : [{ why }];
    const needs = readers.length > 0 ? readers.map((client) => ({ client })) : owner;
    facts.push(secretFacts(name, "replaced", needs));
  }
  return facts;
}

/** Returns the impact of `secret set` or `secret remove`. A secret has readers only in its own namespace. */
export async function secretImpact(
  store: Store,
  secret: SecretRef,
  change: "replaced" | "removed",
): Promise<readonly ImpactEntry[]> {
  const { name, namespace } = secret;
  const needs = (await usersOfSecret(secret, store)).map((client) => ({ client }));
  return computeImpact({
    ref: { namespace, service: "" },
    sees: (each) => each === namespace,
    facts: [secretFacts(name, change, needs)],
  }).entries;
}

function secretFacts(
  name: string,
  change: "replaced" | "removed",
  needs: readonly Pick<Need, "client" | "why">[],
): FactsChange {
  const key = `secret ${name}`;
  return {
    before: { provisions: [{ key, value: "stored" }] },
    after: { provisions: change === "replaced" ? [{ key, value: "new" }] : [] },
    needs: needs.map((each) => ({ ...each, kind: "secret", keys: [key], name })),
  };
}
