/** Refuses a login or certificate that the fronts could not use, in a deploy and in `secret set`. */
import { type Problem, ProblemError, toProblem } from "../../../../base/mod.ts";
import type { Clout } from "../../../../clout/mod.ts";
import { sitesIn } from "../../../../plan/mod.ts";
import { type SecretRef, skipDamaged, type Store } from "../../../../store/mod.ts";
import type { ValidatedDraft } from "../../../engine/deploy_hooks.ts";
import { formatRfc3339 } from "../../../runtime/context/agent_context.ts";
import { possibleReferrers, secretKey } from "../../../services/references/find_referrers.ts";
import { type SiteSecretUse, siteSecretUses } from "../../sites/site_secret_uses.ts";
import { type OpenSecret, parseSiteSecret, unusableSecret } from "./secret_value.ts";

/** Allows for the clock of the machine that has just issued a certificate. */
const clockSkewMs = 5 * 60_000;

/** Checks only new uses and new values, so that an expired certificate blocks no release. */
export async function siteSecretProblems(
  { clout, secrets, state }: ValidatedDraft,
  open: OpenSecret,
  nowMs: number,
): Promise<Problem[]> {
  const keyOf = ({ kind, secret, site }: SiteSecretUse): string => `${kind} ${secret} ${site.name}`;
  const known = new Set(usesIn(state.graph?.spec.clout).map(keyOf));
  for (const use of usesIn(clout)) {
    const given = secrets.find(({ name }) => name === use.secret)?.base64;
    if (given === undefined && known.has(keyOf(use))) continue;
    try {
      const ref = { namespace: state.ref.namespace, name: use.secret };
      checkValue(use, given === undefined ? await open(ref) : Uint8Array.fromBase64(given), nowMs);
    } catch (error) {
      return [toProblem(error, `check the secret "${use.secret}"`)];
    }
  }
  return [];
}

/** Returns the deployed sites' uses of a secret. */
export async function siteUsesOf(
  store: Store,
  { namespace, name }: SecretRef,
): Promise<SiteSecretUse[]> {
  const uses: SiteSecretUse[] = [];
  for (const ref of await possibleReferrers(store, [secretKey({ namespace, name })], [namespace])) {
    const graph = await store.graph(ref).listed().catch(skipDamaged);
    uses.push(...usesIn(graph?.spec.clout).filter(({ secret }) => secret === name));
  }
  return uses;
}

/** Throws if a value is unusable, or is a certificate that is not valid now. */
export function checkValue(use: SiteSecretUse, value: Uint8Array, nowMs: number): void {
  const parsed = parseSiteSecret(use, value);
  if (!("facts" in parsed)) return;
  const { notBeforeMs, notAfterMs } = parsed.facts;
  if (notBeforeMs - clockSkewMs <= nowMs && nowMs < notAfterMs) return;
  throw new ProblemError(unusableSecret(use, {
    why: `The certificate is valid only from ${formatRfc3339(notBeforeMs)} to ${
      formatRfc3339(notAfterMs)
    }`,
    fix: "Use a current certificate",
  }));
}

function usesIn(clout: Clout | undefined): SiteSecretUse[] {
  return siteSecretUses(sitesIn(clout));
}
