/** Reads the value of a site's login or certificate. */
import {
  formatSite,
  type InvalidSite,
  type Message,
  parseLogins,
  type Problem,
  problem,
  ProblemError,
  suggest,
} from "../../../../base/mod.ts";
import type { SecretRef } from "../../../../store/mod.ts";
import { type OwnCertificate, parseOwnCertificate } from "../../../../trust/mod.ts";
import type { SiteSecretUse } from "../../sites/site_secret_uses.ts";

export type OpenSecret = (ref: SecretRef) => Promise<Uint8Array>;

export type SiteSecretValue = { readonly text: string } | OwnCertificate;

/** Throws `TRUST_SECRET_INVALID` if a front could not use the value. */
export function parseSiteSecret(use: SiteSecretUse, value: Uint8Array): SiteSecretValue {
  const text = new TextDecoder().decode(value);
  const parsed = use.kind === "login"
    ? parseLogins(text)
    : parseOwnCertificate(text, use.site.name);
  if ("why" in parsed) throw new ProblemError(unusableSecret(use, parsed));
  return parsed;
}

export function unusableSecret(
  { kind, secret, site }: SiteSecretUse,
  reason: InvalidSite,
): Problem {
  return problem("TRUST_SECRET_INVALID", {
    what: `Cannot use the secret "${secret}" as the ${kind} of ${formatSite(site)}`,
    ...reason,
  });
}

export function setCommand({ namespace, name }: SecretRef): Message {
  return suggest(`secret set ${name} --namespace ${namespace} --file FILE`);
}
