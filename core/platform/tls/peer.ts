import type { TLSSocket } from "node:tls";
import type { Endpoint } from "../../ports/mod.ts";

/** The address and client certificate of a TLS peer. */
export interface TlsPeer {
  readonly from: Endpoint;
  /** Absent if the peer presented no certificate. */
  readonly certificate?: {
    /**
     * Whether the certificate is signed by a trusted CA and currently valid, and the peer proved that it has the
     * private key.
     */
    readonly isAuthorized: boolean;
    readonly why?: string;
    readonly organisation: string;
    readonly name: string;
    readonly notBeforeMs: number;
    readonly notAfterMs: number;
  };
}

/** Returns the peer of a socket that has completed its handshake. */
export function peerOf(socket: TLSSocket): TlsPeer {
  const from = { host: socket.remoteAddress ?? "", port: socket.remotePort ?? 0 };
  const shown = socket.getPeerCertificate() as
    | { subject?: { O?: unknown; CN?: unknown }; valid_from?: string; valid_to?: string }
    | undefined;
  if (!shown?.subject) return { from };
  return {
    from,
    certificate: {
      isAuthorized: socket.authorized,
      why: socket.authorizationError ? String(socket.authorizationError) : undefined,
      organisation: textOf(shown.subject.O),
      name: textOf(shown.subject.CN),
      notBeforeMs: Date.parse(shown.valid_from ?? ""),
      notAfterMs: Date.parse(shown.valid_to ?? ""),
    },
  };
}

/** Returns an empty string for a missing or repeated subject attribute, which the cluster's CA never issues. */
function textOf(part: unknown): string {
  return typeof part === "string" ? part : "";
}
