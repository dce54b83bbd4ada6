/** API operations on certificates, join tokens, gossip keys, contexts, secrets and the audit log. */

import { z } from "zod";
import { fail, type ServiceRef } from "../../../base/mod.ts";
import type { SecretRef } from "../../../store/mod.ts";
import type { Kernel } from "../../engine/mod.ts";
import { bindMethods, operationFactory, refOf } from "../../runtime/api/operation.ts";
import {
  namespaceQuery,
  type ServiceFilter,
  servicePath,
  serviceQuery,
} from "../../runtime/api/schemas.ts";
import { viewEachService } from "../../services/state/read_services.ts";
import {
  type CertificateController,
  renewCertificates,
} from "./certificates/certificate_controller.ts";
import type { SealedKeys } from "./certificates/sealed_keys.ts";
import { certificateView, viewCertificates } from "./certificates/certificate_status.ts";
import type { TrustHandler } from "./trust/trust_handler.ts";
import {
  auditEntry,
  authorityView,
  contextAnswer,
  contextRequest,
  joinAnswer,
  joinRequest,
  keysView,
  secretRequest,
  secretView,
  tokenAnswer,
  type TokenOptions,
  tokenOptions,
  tokenView,
} from "./trust/views.ts";

export function securityHandlers(kernel: Kernel, { trust, certificates, keys }: {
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
        "createContext",
        "setSecret",
        "audit",
      ),
      createToken: (options: TokenOptions, by: string) =>
        trust.require().tokens.create(options, by),
      tokens: () => trust.require().tokens.list(),
      revokeToken: (id: string) => trust.require().tokens.revoke(id),
      keys: () => trust.require().keys.view(),
      rotateKeys: () => trust.require().keys.rotate(),
      revokeContext: (name: string) => trust.require().keys.revoke("admin", name),
      secrets: (namespace?: string) => trust.require().secrets.list(namespace),
      revealSecret: async (ref: SecretRef) => ({
        base64: (await trust.openSecret(ref)).toBase64(),
      }),
      removeSecret: (ref: SecretRef) => trust.require().secrets.remove(ref),
      audited: (limit: number) => kernel.store.audit.read(limit),
    },
    certificates: kernel.isolation.guardAll({
      list: (filter: ServiceFilter) =>
        viewEachService(kernel, filter, (state) => viewCertificates(kernel, state)),
      renew: (ref: ServiceRef, { node }: { readonly node?: string }) =>
        renewCertificates(kernel, certificates, ref, node),
      authority: async () => ({ certificate: (await keys.authority()).certificate }),
    }),
  };
}

const operation = operationFactory<ReturnType<typeof securityHandlers>>();

export const securityOperations = {
  certificates: operation({
    access: { role: "viewer", scope: "cluster" },
    query: serviceQuery,
    response: z.array(certificateView),
    handle: ({ certificates }, { query }) => certificates.list(query),
  }),
  renewCertificates: operation({
    access: { role: "admin" },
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
    handle: ({ trust }, { body }) => trust.join(body),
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
          fix:
            "Run the command on the host that leaves. If its agent has stopped: khutulun host remove HOST",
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
    handle: ({ trust }, { body }, { by }) => trust.createToken(body, by),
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
    handle: ({ trust }, { body }) => trust.createContext(body),
  }),
  revokeContext: operation({
    access: { role: "admin" },
    path: z.strictObject({ name: z.string().min(1).max(255) }),
    response: keysView,
    handle: ({ trust }, { path }) => trust.revokeContext(path.name),
  }),
  secrets: operation({
    access: { role: "admin" },
    query: namespaceQuery,
    response: z.array(secretView),
    handle: ({ trust }, { query }) => trust.secrets(query.namespace),
  }),
  setSecret: operation({
    access: { role: "admin" },
    path: servicePath,
    body: secretRequest,
    response: secretView,
    handle: ({ trust }, { path, body }, { by }) => trust.setSecret(path, body, by),
  }),
  revealSecret: operation({
    access: { role: "admin" },
    path: servicePath,
    response: z.strictObject({ base64: z.string() }),
    handle: ({ trust }, { path }) => trust.revealSecret(path),
  }),
  removeSecret: operation({
    access: { role: "admin" },
    path: servicePath,
    response: z.null(),
    async handle({ trust }, { path }) {
      await trust.removeSecret(path);
      return null;
    },
  }),
  audit: operation({
    access: { role: "admin" },
    query: z.strictObject({ limit: z.coerce.number().int().min(0).max(10_000).optional() }),
    response: z.array(auditEntry),
    handle: ({ trust }, { query }) => trust.audited(query.limit ?? 100),
  }),
  ring: operation({
    access: { role: "host" },
    response: z.strictObject({ ring: z.string() }),
    handle: async (_, _input, { peer }) => ({ ring: await peer().ring() }),
  }),
  offerRing: operation({
    access: { role: "host" },
    body: z.strictObject({ ring: z.string().max(4_096) }),
    response: z.strictObject({ ring: z.string() }),
    handle: async (_, { body }, { peer }) => ({ ring: await peer().offerRing(body.ring) }),
  }),
};
