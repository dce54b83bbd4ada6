/**
 * The server that the copy benchmark copies from. Serves the directory in its first argument, and prints its address
 * and the client's credentials as JSON.
 */
import type { PeerHandlers } from "../../../core/agent/mod.ts";
import { ApiServer } from "../../../core/api/server/mod.ts";
import { CopySource } from "../../../core/copy/mod.ts";
import { serveByTls, upgradeTlsRequest } from "../../../core/platform/tls/mod.ts";
import { localParts } from "../../../tests/support/system/copied_directory.ts";
import { fakeAgent, silent } from "../../../tests/support/fake_agent.ts";
import {
  createTestAuthority,
  credentialsOf,
} from "../../../tests/support/fixtures/certificates.ts";

const [directory] = Deno.args;
const source = new CopySource(localParts("/tmp"), () => Promise.resolve({ path: directory }));
const copyData: PeerHandlers["copyData"] = (id, request) => source.answer(id, request);
const api = new ApiServer({
  agent: fakeAgent(),
  peer: { copyData } as PeerHandlers,
  attach: () => {
    throw new Error("Only directories are served here");
  },
  upgrade: (request) => upgradeTlsRequest(request)!,
  version: "bench",
  logger: silent,
});
const authority = await createTestAuthority();
const server = await serveByTls({
  at: { host: "127.0.0.1", port: 0 },
  credentials: await credentialsOf(authority, { role: "host", name: "source" }),
  handle: (request) => api.fetch(request, { role: "host", name: "target", from: "127.0.0.1" }),
  logger: silent,
});
const credentials = await credentialsOf(authority, { role: "host", name: "target" });
console.log(JSON.stringify({ api: server.local, credentials }));
