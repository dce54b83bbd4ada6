/** Gives a front the logins and own certificates of its sites, and reports those that are unusable or about to expire. */
import {
  formatServiceRef,
  formatSite,
  message,
  type ServiceRef,
  toProblem,
  withParts,
} from "../../../../base/mod.ts";
import { sitesIn } from "../../../../plan/mod.ts";
import { type FailureSpec, skipDamaged } from "../../../../store/mod.ts";
import type { OwnCertificate } from "../../../../trust/mod.ts";
import { type AgentContext, formatRfc3339 } from "../../../runtime/context/agent_context.ts";
import {
  clearMaintenanceFailures,
  recordMaintenanceFailure,
} from "../../../services/overview/failures.ts";
import type { ClusterSite } from "../../sites/cluster_sites.ts";
import { type SiteSecretUse, siteSecretUses } from "../../sites/site_secret_uses.ts";
import type { FrontSecrets } from "../trust/site_files.ts";
import { type OpenSecret, parseSiteSecret, setCommand } from "./secret_value.ts";

/** The alert starts this long before the expiry, or in the last third of a shorter lifetime. */
const expiryWarningMs = 21 * 24 * 60 * 60_000;

type Context = Pick<AgentContext, "clock" | "host" | "store">;
type Use = SiteSecretUse<ClusterSite>;
type Finding = Pick<FailureSpec, "host" | "title" | "why" | "fix" | "parts">;

/** One site's secret never holds back another site: an unusable login admits nobody, and an unusable certificate is left out. */
export async function readFrontSecrets(
  context: Context,
  open: OpenSecret,
  front: ServiceRef,
  sites: readonly ClusterSite[],
): Promise<FrontSecrets> {
  const { clock, host, store } = context;
  const logins = new Map<string, string>();
  const certificates = new Map<string, OwnCertificate | undefined>();
  const values = new Map<string, Promise<Uint8Array>>();
  const prefix = `site-secret ${formatServiceRef(front)} `;
  const reported = new Set<string>();
  for (const use of siteSecretUses(sites)) {
    const { kind, secret, site: { name, namespace } } = use;
    const file = `${namespace}.${secret}`;
    let finding: Finding | undefined;
    try {
      const value = await values.getOrInsertComputed(file, () => open({ namespace, name: secret }));
      const parsed = parseSiteSecret(use, value);
      if ("text" in parsed) logins.set(file, parsed.text);
      else {
        certificates.set(name, parsed);
        finding = expiryFinding(use, parsed, clock.nowMs());
      }
    } catch (error) {
      const { code, what, why = what, fix } = toProblem(error, `read the secret "${secret}"`);
      // The front keeps its files.
      if (code === "STATE_UNREACHABLE") throw error;
      if (kind === "login") logins.set(file, "");
      else certificates.set(name, undefined);
      finding = {
        host,
        title: `The front on host "${host}" lacks the ${kind} of ${formatSite(use.site)}`,
        why,
        fix,
      };
    }
    const key = `${prefix}${file} ${finding?.host ?? ""}`;
    if (!finding || reported.has(key)) continue;
    reported.add(key);
    await report(context, key, use, finding);
  }
  await clearMaintenanceFailures(
    store,
    (key, failure) =>
      key.startsWith(prefix) && (failure.host ?? host) === host && !reported.has(key),
  );
  return { logins, certificates };
}

function expiryFinding(
  { secret, site }: Use,
  { facts }: OwnCertificate,
  nowMs: number,
): Finding | undefined {
  const { notBeforeMs, notAfterMs } = facts;
  if (notAfterMs - nowMs > Math.min(expiryWarningMs, (notAfterMs - notBeforeMs) / 3)) {
    return undefined;
  }
  const verb = notAfterMs > nowMs ? "expires" : "expired";
  return withParts({
    title: `The certificate of ${formatServiceRef(site)} for ${site.name} ${verb} at ${
      formatRfc3339(notAfterMs)
    }`,
    why: `It comes from the secret "${secret}", so Khutulun cannot renew it`,
    fix: message("Replace it: ", setCommand({ namespace: site.namespace, name: secret })),
  });
}

/** The failure belongs to the site's service, so that its team sees it. */
async function report(
  context: Context,
  key: string,
  { site }: Use,
  finding: Finding,
): Promise<void> {
  const ref = { namespace: site.namespace, service: site.service };
  const clout = (await context.store.graph(ref).listed().catch(skipDamaged))?.spec.clout;
  const port = sitesIn(clout).find(({ name }) => name === site.name)?.ports[0];
  if (port === undefined) return;
  const of = { ref, name: clout!.vertexes.get(port)!.name };
  await recordMaintenanceFailure(context, key, { kind: "certificate", of, ...finding });
}
