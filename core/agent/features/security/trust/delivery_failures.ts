/**
 * Publishes the certificates that this host cannot install, and the installed certificates that have expired. The failures degrade
 * their services, but change no instance's phase, so they cause no restart or rollback.
 */
import {
  formatServiceRef,
  message,
  messageOf,
  ProblemError,
  type ServiceRef,
  siteUrl,
  suggest,
  withParts,
} from "../../../../base/mod.ts";
import { partsOfInstanceId } from "../../../../plan/mod.ts";
import { type FailureSpec, skipDamaged } from "../../../../store/mod.ts";
import { formatRfc3339 } from "../../../runtime/context/agent_context.ts";
import { replaceMaintenanceFailures } from "../../../services/overview/failures.ts";
import type { ServiceState } from "../../../services/state/service_state.ts";
import { listSites } from "../../sites/cluster_sites.ts";
import type { SitesContext } from "../../sites/sites_context.ts";
import { siteSecretPrefix } from "../site_secrets/front_secrets.ts";
import type { Delivery, TrustedItem } from "./trusted_files.ts";

type Failures = Record<string, Omit<FailureSpec, "since">>;

const retryMs = 15_000;

export class DeliveryFailures {
  /** The keys that shared storage had at the first pass. They let the passes of most services skip shared storage. */
  #initialKeys: Promise<Set<string>> | undefined;
  /** The services for which this host may have recorded a failure since then. */
  readonly #reporting = new Set<string>();

  constructor(private readonly context: SitesContext) {}

  /** Replaces this host's failures for a service. Returns the delay until a retry, if shared storage has failed. */
  async publish(
    state: ServiceState,
    items: readonly TrustedItem[],
    deliveries: readonly Delivery[],
  ): Promise<number | undefined> {
    if (deliveries.some(({ problem }) => problem?.code === "STATE_UNREACHABLE")) return retryMs;
    try {
      await this.#replace(state, items, deliveries);
    } catch (error) {
      if (!(error instanceof ProblemError)) throw error;
      this.#initialKeys = undefined;
      this.context.logger.log("warning", error.problem.what, { why: error.problem.why });
      return retryMs;
    }
  }

  async #replace(
    { instances, ref }: ServiceState,
    items: readonly TrustedItem[],
    deliveries: readonly Delivery[],
  ): Promise<void> {
    const { host, store } = this.context;
    const service = formatServiceRef(ref);
    const [prefix, ofSecrets] = [`delivery ${host} ${service} `, siteSecretPrefix(ref)];
    const found: Failures = {};
    for (const each of deliveries) Object.assign(found, await this.#describe(prefix, ref, each));
    const isFront = items.some(({ trusted }) =>
      trusted?.certificates.some(({ wish }) => wish.forSites)
    );
    const initialKeys = await (this.#initialKeys ??= store.maintenance.failures().listed()
      .catch(skipDamaged).then((known) => new Set(Object.keys(known?.spec.failures ?? {}))));
    for (const key of initialKeys) {
      if (!key.startsWith(prefix) && !key.startsWith(ofSecrets)) continue;
      this.#reporting.add(service);
      initialKeys.delete(key);
    }
    const isReporting = isFront || Object.keys(found).length > 0;
    if (isReporting) this.#reporting.add(service);
    if (!this.#reporting.has(service)) return;
    // A front clears the failures of its sites' secrets itself, until it is removed.
    const isRemoved = instances.every(({ want }) => want === "absent");
    await replaceMaintenanceFailures(
      this.context,
      (key, failure) =>
        key.startsWith(prefix) ||
        !isFront && key.startsWith(ofSecrets) && (isRemoved || failure.host === host),
      found,
    );
    if (!isReporting) this.#reporting.delete(service);
  }

  async #describe(
    prefix: string,
    ref: ServiceRef,
    { expired, instance, problem }: Delivery,
  ): Promise<Failures> {
    const { host, options: { hostName } } = this.context;
    const of = { ref, name: partsOfInstanceId(instance).node, instance };
    const common = { kind: "certificate", host, of } as const;
    const failures: Failures = {};
    if (problem) {
      failures[prefix + instance] = withParts({
        ...{ ...common, services: [ref], why: problem.why ?? problem.what },
        title: `${hostName} cannot update the certificates of ${instance} of ${
          formatServiceRef(ref)
        }`,
        fix: messageOf(problem, "fix") ?? "Correct the error; the agent retries automatically",
      });
    }
    const sites = expired.some(({ isSite }) => isSite) ? await listSites(this.context) : [];
    for (const { isSite, name, notAfterMs } of expired) {
      const served = isSite ? sites.filter((each) => each.name === name) : [];
      // The front reports an expired secret once for all hosts.
      if (!problem && served.some(({ settings }) => settings?.certificate)) continue;
      const services = new Map(
        (isSite ? served : [ref]).map((
          { namespace, service },
        ) => [`${namespace}/${service}`, { namespace, service }]),
      );
      failures[`${prefix}${instance} ${name}`] = withParts({
        ...{ ...common, services: [...services.values()] },
        ...(isSite && { urls: served.map(siteUrl) }),
        title: `The certificate for ${name} has expired on ${hostName}`,
        why: `It was valid until ${formatRfc3339(notAfterMs)}, and ${
          problem ? "the host cannot install a new certificate" : "has not been renewed"
        }`,
        fix: message("For the cause, see: ", suggest(`why ${formatServiceRef(ref)}`)),
      });
    }
    return failures;
  }
}
