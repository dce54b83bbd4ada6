/** API operations on certificates, join tokens, gossip keys, contexts, secrets and the audit log. */

import * as z from "zod";
import {
  coversNamespace,
  fail,
  type Grant,
  message,
  type ServiceRef,
  suggest,
} from "../../../base/mod.ts";
import type { AuditFilter, SecretRef } from "../../../store/mod.ts";
import { ringCharactersMax } from "../../../trust/mod.ts";
import { bindMethods, operationFactory, refOf } from "../../runtime/api/operation.ts";
import {
  namespaceQuery,
  type ServiceFilter,
  servicePath,
  serviceQuery,
} from "../../runtime/api/schemas.ts";
import { viewEachService } from "../../services/state/read_services.ts";
import type { CertificateController } from "./certificates/certificate_controller.ts";
import { renewCertificates } from "./certificates/renew_certificates.ts";
import type { SealedKeys } from "./certificates/sealed_keys.ts";
import { certificateView, viewCertificates } from "./certificates/certificate_status.ts";
import { withAccountClients } from "./trust/account_clients.ts";
import type { Requester } from "./trust/context_handler.ts";
import type { TrustHandler } from "./trust/trust_handler.ts";
import {
  auditEntry,
  auditQuery,
  authorityView,
  contextAnswer,
  type ContextRequest,
  contextRequest,
  issuedContext,
  joinAnswer,
  joinRequest,
  keysView,
  revocationAnswer,
  type SecretRequest,
  secretRequest,
  secretView,
  tokenAnswer,
  type TokenOptions,
  tokenOptions,
  tokenView,
} from "./trust/views.ts";
import { viewServiceSites } from "./certificates/service_sites.ts";
import type { SitesContext } from "../sites/sites_context.ts";

export function securityHandlers(kernel: SitesContext, { trust, certificates, keys }: {
  readonly trust: TrustHandler;
  readonly certificates: CertificateController;
  readonly keys: SealedKeys;
}) {
  return {
    trust: {
      ...bindMethods(
        trust,
        "join",
        "leave",
        "rotateAuthority",
        "audit",
      ),
      createToken: (options: TokenOptions, requester: Requester) =>
        trust.require().contexts.createToken(options, requester),
      tokens: () => trust.require().tokens.list(),
      revokeToken: (id: string) => trust.require().tokens.revoke(id),
      keys: () => trust.require().keys.view(),
      rotateKeys: () => trust.require().keys.rotate(),
      createContext: (request: ContextRequest, requester: Requester) =>
        trust.require().contexts.create(request, requester),
      contexts: () => trust.require().contexts.list(),
      revokeContext: (name: string, cascade: boolean) =>
        trust.require().contexts.revoke(name, cascade),
      secrets: async (namespace?: string, grant: Pick<Grant, "namespaces"> = {}) =>
        withAccountClients(kernel, await trust.require().secrets.list(namespace), grant),
      async setSecret(
        ref: SecretRef,
        request: SecretRequest,
        by: string,
        grant: Pick<Grant, "namespaces"> = {},
      ) {
        const view = await trust.setSecret(ref, request, by);
        return (await withAccountClients(kernel, [view], grant))[0];
      },
      revealSecret: async (ref: SecretRef) => ({
        base64: (await trust.openSecret(ref)).toBase64(),
      }),
      removeSecret: (ref: SecretRef) => trust.require().secrets.remove(ref),
      audited: (limit: number, filter?: AuditFilter) => kernel.store.audit.read(limit, filter),
    },
    certificates: kernel.isolation.guardAll({
      list: (filter: ServiceFilter, grant: Pick<Grant, "namespaces"> = {}) => {
        const isListed = ({ namespace }: ServiceRef): boolean =>
          filter.service === undefined && namespace === (filter.namespace ?? namespace) &&
          coversNamespace(grant, namespace);
        return viewEachService(kernel, filter, async (state) => [
          ...await viewCertificates(kernel, state),
          ...await viewServiceSites(kernel, (ref) => trust.openSecret(ref), state, isListed),
        ]);
      },
      renew: (ref: ServiceRef, { node }: { readonly node?: string }) =>
        renewCertificates(kernel, certificates, ref, node),
      authority: async () => ({ certificate: (await keys.authority()).certificate }),
    }),
  };
}

const operation = operationFactory<ReturnType<typeof securityHandlers>>();

export const securityOperations = {
  certificates: operation({
    access: { role: "viewer", scope: "list" },
    query: serviceQuery,
    response: z.array(certificateView),
    handle: ({ certificates }, { query }, { namespaces }) =>
      certificates.list(query, { namespaces }),
  }),
  renewCertificates: operation({
    access: { role: "operator", scope: "namespace" },
    path: servicePath,
    body: z.strictObject({ node: z.string().min(1).max(255).optional() }),
    response: z.array(certificateView),
    handle: ({ certificates }, { path, body }) => certificates.renew(refOf(path), body),
  }),
  certificateAuthority: operation({
    access: { role: "viewer", scope: "shared" },
    response: z.strictObject({ certificate: z.string() }),
    handle: ({ certificates }) => certificates.authority(),
  }),
  join: operation({
    access: { role: "anyone" },
    body: joinRequest,
    response: joinAnswer,
    async handle({ trust }, { body }, { audit }) {
      audit({ name: body.host });
      const answer = await trust.join(body);
      // Record the id only of a verified token, because an unauthenticated caller could send any text.
      audit({ token: body.token });
      return answer;
    },
  }),
  leave: operation({
    access: { role: "admin" },
    response: z.null(),
    async handle({ trust }, _, { by, isLocal }) {
      // A remote context connects to any reachable host, so the request could remove the wrong host.
      if (!isLocal) {
        fail("TRUST_ROLE_REFUSED", {
          what: "Cannot leave the cluster through a remote context",
          why: "The request does not name a host",
          fix: message(
            "Run the command on the host that leaves. If its agent has stopped: ",
            suggest("host remove HOST"),
          ),
        });
      }
      await trust.leave({ by });
      return null;
    },
  }),
  tokens: operation({
    access: { role: "admin" },
    response: z.array(tokenView),
    handle: ({ trust }) => trust.tokens(),
  }),
  createToken: operation({
    access: { role: "admin" },
    body: tokenOptions,
    response: tokenAnswer,
    async handle({ trust }, { body }, { audit, by, context }) {
      const answer = await trust.createToken(body, { by, context });
      audit({ name: answer.view.id, expires: answer.view.expires });
      return answer;
    },
  }),
  revokeToken: operation({
    access: { role: "admin" },
    path: z.strictObject({ id: z.string().max(64) }),
    response: tokenView,
    handle: ({ trust }, { path }) => trust.revokeToken(path.id),
  }),
  keys: operation({
    access: { role: "admin" },
    response: keysView,
    handle: ({ trust }) => trust.keys(),
  }),
  rotateKeys: operation({
    access: { role: "admin" },
    response: keysView,
    handle: ({ trust }) => trust.rotateKeys(),
  }),
  rotateAuthority: operation({
    access: { role: "admin" },
    response: authorityView,
    handle: ({ trust }) => trust.rotateAuthority(),
  }),
  createContext: operation({
    access: { role: "admin" },
    body: contextRequest,
    response: contextAnswer,
    async handle({ trust }, { body }, { audit, by, context }) {
      const { issued, ...answer } = await trust.createContext(body, { by, context });
      const { name, role, namespaces, expires } = issued;
      audit({ name, role, namespaces, expires });
      return answer;
    },
  }),
  contexts: operation({
    access: { role: "admin" },
    response: z.array(issuedContext),
    handle: ({ trust }) => trust.contexts(),
  }),
  revokeContext: operation({
    access: { role: "admin" },
    path: z.strictObject({ name: z.string().min(1).max(255) }),
    query: z.strictObject({ cascade: z.stringbool().optional() }),
    response: revocationAnswer,
    async handle({ trust }, { path, query }, { audit }) {
      const answer = await trust.revokeContext(path.name, query.cascade ?? false);
      const { isRevoked, contexts, tokens } = answer.dependents ?? {};
      if (isRevoked) audit({ contexts, tokens });
      return answer;
    },
  }),
  secrets: operation({
    access: { role: "deployer", scope: "list" },
    query: namespaceQuery,
    response: z.array(secretView),
    handle: ({ trust }, { query }, { namespaces }) =>
      trust.secrets(query.namespace, { namespaces }),
  }),
  setSecret: operation({
    access: { role: "deployer", scope: "namespace" },
    path: servicePath,
    body: secretRequest,
    response: secretView,
    handle: ({ trust }, { path, body }, { by, namespaces }) =>
      trust.setSecret(path, body, by, { namespaces }),
  }),
  revealSecret: operation({
    access: { role: "deployer", scope: "namespace" },
    path: servicePath,
    response: z.strictObject({ base64: z.string() }),
    handle: ({ trust }, { path }) => trust.revealSecret(path),
  }),
  removeSecret: operation({
    access: { role: "deployer", scope: "namespace" },
    path: servicePath,
    response: z.null(),
    async handle({ trust }, { path }) {
      await trust.removeSecret(path);
      return null;
    },
  }),
  audit: operation({
    access: { role: "admin" },
    query: auditQuery,
    response: z.array(auditEntry),
    handle: ({ trust }, { query: { limit = 100, ...filter } }) => trust.audited(limit, filter),
  }),
  ring: operation({
    access: { role: "host" },
    response: z.strictObject({ ring: z.string() }),
    handle: async (_, _input, { peer }) => ({ ring: await peer().ring() }),
  }),
  offerRing: operation({
    access: { role: "host" },
    body: z.strictObject({ ring: z.string().max(ringCharactersMax) }),
    response: z.strictObject({ ring: z.string() }),
    handle: async (_, { body }, { peer }) => ({ ring: await peer().offerRing(body.ring) }),
  }),
};
