/**
 * Security: the cluster's certificate authority, join tokens, gossip keys, secrets and the audit log (`trust/`), and the certificates
 * of Certificate nodes, including ACME (`certificates/`). Its hooks give instances their secrets, certificates and access to their data.
 * `site_secrets/` has the logins and own certificates of sites.
 * `nfs_guard/` keeps workloads away from the NFS server of the state.
 */

import type { SecretRef } from "../../../store/mod.ts";
import { runStep } from "../../engine/execute/effects.ts";
import type { Feature } from "../../engine/feature.ts";
import type { ReconcileHooks } from "../../engine/hooks.ts";
import type { GossipMembership } from "../../runtime/members/gossip_membership.ts";
import { CertificateController } from "./certificates/certificate_controller.ts";
import { ChallengeServer } from "./certificates/challenge_server.ts";
import { isObsolete } from "./certificates/renewal.ts";
import { SealedKeys } from "./certificates/sealed_keys.ts";
import { fallbackSettings, SiteCertificates } from "./certificates/site_certificates.ts";
import { certificateMetrics, certificateNotes } from "./certificates/certificate_status.ts";
import { NfsGuard } from "./nfs_guard/nfs_guard.ts";
import { securityHandlers } from "./operations.ts";
import { auditOfGossip } from "./trust/audit_trail.ts";
import { DataAccess } from "./trust/data_access.ts";
import { DeliveryFailures } from "./trust/delivery_failures.ts";
import { withClosedDatabase } from "./trust/engine_database.ts";
import { holderChecker } from "./trust/holder_checker.ts";
import type { HostTrust } from "./trust/host_trust.ts";
import { ReaderFiles } from "./trust/reader_files.ts";
import { SecretFiles } from "./trust/secret_files.ts";
import { trustController, type TrustTasks } from "./trust/trust_controller.ts";
import { followRing, TrustHandler } from "./trust/trust_handler.ts";
import { TrustedFiles } from "./trust/trusted_files.ts";
import { secretDeployHooks } from "./deploy_hooks.ts";
import { frontCredentials } from "./site_secrets/front_credentials.ts";
import { viewServiceSites } from "./certificates/service_sites.ts";
import type { SitesContext } from "../sites/sites_context.ts";

export type SecurityFeature = Awaited<ReturnType<typeof securityFeature>>;

/** @param hostTrust The host's keys and certificates. A simulated host has none. */
export async function securityFeature(
  kernel: SitesContext,
  hostTrust: HostTrust | undefined,
  gossip: Pick<GossipMembership, "onRefusal">,
) {
  const { clock, host, membership, ports } = kernel;
  const trust = new TrustHandler(kernel, hostTrust);
  const openSecret = (ref: SecretRef) => trust.openSecret(ref);
  const keys = new SealedKeys(kernel, () => trust.require().seals);
  const server = new ChallengeServer(ports, host);
  const certificates = new CertificateController(kernel, {
    keys,
    server,
    http: ports.http,
    openSecret,
  });
  const nfsGuard = new NfsGuard({
    ...kernel,
    runStep: (step) =>
      runStep(step, {
        files: kernel.files,
        processes: kernel.processes,
        host,
        artifacts: kernel.stateFiles,
      }),
  });
  const maintain = (tasks: TrustTasks) =>
    trust.maintain(tasks).then(() => keys.maintain((spec) => isObsolete(spec, clock.nowMs())));
  return {
    trust,
    openSecret,
    controllers: [
      certificates.controller(),
      ...hostTrust ? [trustController(kernel, maintain), ...nfsGuard.controllers(kernel)] : [],
    ],
    hooks: await securityHooks(kernel, trust, certificates),
    deployHooks: secretDeployHooks(kernel, trust),
    handlers: securityHandlers(kernel, { trust, certificates, keys }),
    peerHandlers: { ring: () => trust.ring(), offerRing: (ring) => trust.ring(ring) },
    peerRequests: {
      challenges: ({ challenges }) => server.change(challenges),
      authority: (request) => trust.require().rotation.applyStage(request),
    },
    status: {
      async why(state) {
        const sites = await viewServiceSites(kernel, openSecret, state);
        return { lines: await certificateNotes(kernel, state, sites) };
      },
      doctor: () => nfsGuard.doctor(),
      metrics: (perService) => certificateMetrics(kernel, perService),
    },
    subscribe: () => [
      gossip.onRefusal((refusal) => void trust.audit(auditOfGossip(refusal))),
      ...hostTrust ? [followRing(hostTrust, membership)] : [],
    ],
  } satisfies Feature & Record<string, unknown>;
}

async function securityHooks(
  kernel: SitesContext,
  trust: TrustHandler,
  certificates: CertificateController,
): Promise<ReconcileHooks> {
  const { isRelocated, mode, paths: { data, runtime }, systemd } = kernel.options;
  const dataAccess = new DataAccess({ ...kernel, mode, path: data });
  await dataAccess.open();
  const secrets = new SecretFiles({ ...kernel, runtime, open: (ref) => trust.openSecret(ref) });
  const siteCertificates = new SiteCertificates(kernel, certificates);
  const trustedFiles = new TrustedFiles({
    ...kernel,
    readers: new ReaderFiles(kernel),
    data,
    systemd,
    authorities: () => trust.require().authorities,
    certificateOf: (ref, { node, wish }) =>
      certificates.current({ ref, node, wish: wish.forSites ? fallbackSettings : wish }),
    siteCredentialsOf: frontCredentials(kernel, (ref) => trust.openSecret(ref), siteCertificates),
  });
  const deliveryFailures = new DeliveryFailures(kernel);
  return {
    describeItems: (items) => trustedFiles.describe(items),
    beforePrintedPlan: (items) =>
      trustedFiles.untilDescribed(items, (ms) => kernel.clock.sleep(ms, kernel.shutdown.signal)),
    wrapSteps: (steps, planned) =>
      mode === "system" && !isRelocated
        ? withClosedDatabase(kernel.files, steps, planned)
        : Promise.resolve(steps),
    provideSecrets: (items) => secrets.provide(items),
    async provideFiles(built, state) {
      const items = built.map(({ item }) => item);
      const problems = new Map([
        ...await secrets.provide(items),
        ...await trustedFiles.provide(built, holderChecker(kernel, state)),
      ]);
      const retryMs = await deliveryFailures.publish(state, built, trustedFiles.deliveries(built));
      await dataAccess.updateModes(items);
      return { problems, requeueAfterMs: retryMs ?? trustedFiles.requeueAfterMs(built) };
    },
    async releaseFiles(items) {
      for (const { name } of items) await trustedFiles.remove(name);
      return await secrets.provide(items);
    },
    async removeOrphanFiles(name) {
      await secrets.remove(name);
      await trustedFiles.remove(name);
    },
    grantAccess: (item, items) => dataAccess.grant(item, items),
    openSecret: ({ namespace, name }, generation) =>
      trust.openSecret({ namespace, name }, generation),
  };
}
