/**
 * HTTP over mutual TLS, client and server, which `api/` uses between hosts and for remote users. Event streams and
 * WebSockets are supported.
 *
 * Only TLS 1.3 is allowed. The server requests a client certificate and passes it to the request handler, but rejects
 * no client itself, because a joining host has no certificate yet. The client verifies a server name that is
 * independent of the address, and trusts only the cluster's CA.
 */
export { connectByTls, type TlsClientOptions } from "./connect.ts";
export { readServerAuthority } from "./server_authority.ts";
export {
  serveByTls,
  type TlsCredentials,
  type TlsPeer,
  type TlsServer,
  type TlsServerOptions,
} from "./serve.ts";
export { upgradeTlsRequest } from "./upgrade.ts";
