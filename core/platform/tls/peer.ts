import { X509Certificate } from "node:crypto";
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
    /** The subject's `OU` attributes. */
    readonly units: readonly string[];
    readonly name: string;
    readonly notBeforeMs: number;
    readonly notAfterMs: number;
  };
}

/** Returns the peer of a socket that has completed its handshake. */
export function peerOf(socket: TLSSocket): TlsPeer {
  const from = { host: socket.remoteAddress ?? "", port: socket.remotePort ?? 0 };
  const shown = socket.getPeerCertificate() as
    | {
      raw: Uint8Array;
      subject?: { O?: unknown; CN?: unknown };
      valid_from?: string;
      valid_to?: string;
    }
    | undefined;
  if (!shown?.subject) return { from };
  return {
    from,
    certificate: {
      isAuthorized: socket.authorized,
      why: socket.authorizationError ? String(socket.authorizationError) : undefined,
      organisation: textOf(shown.subject.O),
      units: unitsOf(shown.raw),
      name: textOf(shown.subject.CN),
      notBeforeMs: Date.parse(shown.valid_from ?? ""),
      notAfterMs: Date.parse(shown.valid_to ?? ""),
    },
  };
}

/** Reads the `OU`s from the certificate itself, so that the result does not depend on how the runtime reports repeats. */
function unitsOf(certificate: Uint8Array): string[] {
  const { subject = "" } = new X509Certificate(certificate);
  return subject.split("\n").filter((line) => line.startsWith("OU=")).map((line) => line.slice(3));
}

/** Returns an empty string for a missing or repeated subject attribute, which the cluster's CA never issues. */
function textOf(part: unknown): string {
  return typeof part === "string" ? part : "";
}
