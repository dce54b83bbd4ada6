/** Schemas of joins, tokens, keys, contexts, secrets and the audit log. */

import * as z from "zod";
import type { AuditEntry } from "../../../../store/mod.ts";
import { impact } from "../../../engine/deploy/requests.ts";
import {
  dnsLabel,
  type Infer,
  secretValue,
  serviceRef,
  texts,
} from "../../../runtime/api/schemas.ts";

/** All fields are bounded, because the caller is not authenticated. */
export const joinRequest = z.strictObject({
  token: z.string().max(64),
  secret: z.string().max(128),
  host: dnsLabel,
  cluster: z.string().max(64),
  /** Identifies a file that the host wrote to shared storage, to prove that both hosts see the same storage. */
  proof: z.string().max(64),
  nowMs: z.number(),
}).meta({ id: "JoinRequest" });
export type JoinRequest = Infer<typeof joinRequest>;

export const joinAnswer = z.strictObject({
  authorityCertificate: z.string(),
  authorityKey: z.string(),
  ring: z.string(),
  by: z.string(),
}).meta({ id: "JoinAnswer" });
export type JoinAnswer = Infer<typeof joinAnswer>;

const yearMs = 365 * 24 * 60 * 60 * 1_000;

export const tokenOptions = z.strictObject({
  ttlMs: z.number().int().min(1_000).max(yearMs),
  isSingleUse: z.boolean(),
});
export type TokenOptions = Infer<typeof tokenOptions>;

export const tokenView = z.strictObject({
  id: z.string(),
  state: z.enum(["usable", "expired", "revoked", "used"]),
  created: z.string(),
  expires: z.string(),
  isSingleUse: z.boolean(),
  by: z.string(),
  /** The hosts that joined with the token. */
  uses: texts,
}).meta({ id: "Token" });
export type TokenView = Infer<typeof tokenView>;

export const tokenAnswer = z.strictObject({
  /** The token's text, which cannot be retrieved later. */
  token: z.string(),
  view: tokenView,
}).meta({ id: "TokenAnswer" });
export type TokenAnswer = Infer<typeof tokenAnswer>;

export const keysView = z.strictObject({
  rotation: z.enum(["none", "added", "used"]),
  keys: z.array(z.strictObject({ id: z.string(), isPrimary: z.boolean() })),
  /** Certificates of these names are invalid if issued before the given time. */
  revoked: z.array(z.strictObject({
    role: z.enum(["host", "admin"]),
    name: z.string(),
    before: z.string(),
  })),
  hosts: z.array(z.strictObject({
    host: z.string(),
    generation: z.number().optional(),
    why: z.string().optional(),
  })),
}).meta({ id: "Keys" });
export type KeysView = Infer<typeof keysView>;

export const contextRequest = z.strictObject({
  /** A certificate signing request (PEM). */
  request: z.string().max(8_192),
  ttlMs: z.number().int().min(1_000).max(yearMs).optional(),
});
export type ContextRequest = Infer<typeof contextRequest>;

export const contextAnswer = z.strictObject({
  certificate: z.string(),
  authority: z.string(),
  cluster: z.strictObject({ id: z.string(), name: z.string() }),
  endpoints: texts,
}).meta({ id: "Context" });
export type ContextAnswer = Infer<typeof contextAnswer>;

export const issuedContext = z.strictObject({
  name: z.string(),
  role: z.string(),
  /** If absent, the role applies to all namespaces. */
  namespaces: texts.optional(),
  /** The issuer, as named in the audit log. */
  issuer: z.string(),
  /** The names of the contexts through which this context was issued, nearest first. */
  issuers: texts,
  expires: z.string(),
  /** A rotation of the CA revokes all contexts. */
  status: z.enum(["valid", "expired", "revoked"]),
}).meta({ id: "IssuedContext" });
export type IssuedContext = Infer<typeof issuedContext>;

/** The access that was granted through a revoked context, directly or through other contexts. */
const dependents = z.strictObject({
  /** Whether the request has also revoked `contexts` and `tokens`. */
  isRevoked: z.boolean(),
  contexts: texts,
  /** The names in `contexts` that also have a certificate from an unrelated issuer. A revocation covers a whole name. */
  namesakes: texts,
  tokens: texts,
  /** The hosts that joined with such a token. They stay in the cluster. */
  hosts: texts,
}).meta({ id: "Dependents" });
export type Dependents = Infer<typeof dependents>;

/** `dependents` is absent if the agent is older, or cannot update the record of issued contexts. */
export const revocationAnswer = keysView.extend({ dependents: dependents.optional() })
  .meta({ id: "Revocation" });
export type RevocationAnswer = Infer<typeof revocationAnswer>;

export const secretRequest = z.strictObject({
  base64: secretValue,
  /** The hosts that may read the secret. Defaults to all. */
  only: texts.optional(),
});
export type SecretRequest = Infer<typeof secretRequest>;

export const secretView = z.strictObject({
  namespace: z.string(),
  name: z.string(),
  generation: z.number(),
  at: z.string(),
  by: z.string(),
  hosts: texts,
  /** Instances that started with an earlier value. */
  outdated: z.array(z.strictObject({ service: z.string(), instances: texts })).optional(),
  /** The services that have copied the value as an account's password. `ref` is absent if the caller may not see the service. */
  clients: z.array(
    z.strictObject({ ref: serviceRef.optional(), isOutdated: z.literal(true).optional() }),
  ).optional(),
  /** After `secret set`: the warnings about the services that use the replaced value. */
  impact: impact.optional(),
}).meta({ id: "Secret" });
export type SecretView = Infer<typeof secretView>;

export const auditEntry: z.ZodType<AuditEntry> = z.strictObject({
  at: z.string(),
  host: z.string(),
  who: z.string(),
  from: z.string(),
  what: z.string(),
  subject: z.string().optional(),
  outcome: z.enum(["done", "refused", "failed"]),
  code: z.string().optional(),
  details: z.record(z.string(), z.string()).optional(),
}).meta({ id: "AuditEntry" });

export const auditQuery = z.strictObject({
  limit: z.coerce.number().int().min(0).max(10_000).optional(),
  who: z.string().min(1).max(255).optional(),
  outcome: z.enum(["done", "refused", "failed"]).optional(),
});

export const authorityView = z.strictObject({
  /** SHA-256 of the CA certificate. */
  fingerprint: z.string(),
  until: z.string(),
});

export type AuthorityView = Infer<typeof authorityView>;

export type { AuditEntry } from "../../../../store/mod.ts";
