/** Gives a front the logins and own certificates of its sites, and reports those that are unusable or about to expire. */
import {
  formatServiceRef,
  formatSite,
  message,
  type ServiceRef,
  siteUrl,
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

interface Finding extends Pick<FailureSpec, "host" | "title" | "why" | "fix" | "parts"> {
  /** Whether clients cannot use the site. */
  readonly isBroken: boolean;
}

/** The finding for the first site that uses a secret, with all sites that the secret breaks. */
interface Report {
  readonly site: ClusterSite;
  readonly finding: Finding;
  readonly broken: ClusterSite[];
}

/** The keys of the failures that a front records begin with this text. */
export function siteSecretPrefix(front: ServiceRef): string {
  return `site-secret ${formatServiceRef(front)} `;
}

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
  const prefix = siteSecretPrefix(front);
  const reports = new Map<string, Report>();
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
        isBroken: true,
        title: `The front on host "${host}" lacks the ${kind} of ${formatSite(use.site)}`,
        why,
        fix,
      };
    }
    const key = `${prefix}${file} ${finding?.host ?? ""}`;
    if (!finding) continue;
    const { broken } = reports.getOrInsert(key, { site: use.site, finding, broken: [] });
    if (finding.isBroken) broken.push(use.site);
  }
  for (const [key, each] of reports) await report(context, key, each);
  await clearMaintenanceFailures(
    store,
    (key, failure) =>
      key.startsWith(prefix) && (failure.host ?? host) === host && !reports.has(key),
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
  const isBroken = notAfterMs <= nowMs;
  return withParts({
    isBroken,
    title: `The certificate of ${formatServiceRef(site)} for ${site.name} ${
      isBroken ? "has expired" : "expires soon"
    }`,
    why: `It ${isBroken ? "was" : "is"} valid until ${formatRfc3339(notAfterMs)}. ` +
      `It comes from the secret "${secret}", so Khutulun cannot renew it`,
    fix: message("Replace it: ", setCommand({ namespace: site.namespace, name: secret })),
  });
}

/** The failure belongs to the site's service, so that its team sees it. */
async function report(
  context: Context,
  key: string,
  { broken, finding: { isBroken: _, ...finding }, site }: Report,
): Promise<void> {
  const ref = { namespace: site.namespace, service: site.service };
  const clout = (await context.store.graph(ref).listed().catch(skipDamaged))?.spec.clout;
  const port = sitesIn(clout).find(({ name }) => name === site.name)?.ports[0];
  if (port === undefined) return;
  const of = { ref, name: clout!.vertexes.get(port)!.name };
  const services = [...new Set(broken.map(({ service }) => service))]
    .map((service) => ({ namespace: site.namespace, service }));
  await recordMaintenanceFailure(context, key, {
    ...{ kind: "certificate", of, ...finding },
    ...(broken.length > 0 && { services, urls: broken.map(siteUrl) }),
  });
}
