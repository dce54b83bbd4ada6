import type { AgentFlags, NamespaceFlags, OutputFlags } from "./flags.ts";
import type { JoinOptions } from "./surroundings.ts";

/** The options of every command about tokens, keys, contexts and secrets. */
export type TrustFlags = AgentFlags & OutputFlags;

export type TokenFlags = TrustFlags & { readonly ttl: number; readonly singleUse?: boolean };

export type JoinFlags = Omit<JoinOptions, "token" | "mayBeMember"> & { readonly install?: boolean };

export type ContextCreateFlags = AgentFlags & {
  readonly ttl: number;
  readonly to?: string;
  readonly readOnly?: boolean;
  readonly pem?: string;
};

export type SecretFlags = TrustFlags & NamespaceFlags;

export type SecretSetFlags = SecretFlags & {
  readonly file?: string;
  readonly host?: readonly string[];
};

export type SecretShowFlags = SecretFlags & { readonly reveal?: boolean };
