import assert from "node:assert/strict";
import net from "node:net";
import tls from "node:tls";
import { Client, ProblemsError } from "../../core/api/mod.ts";
import { ApiServer } from "../../core/api/server/mod.ts";
import { ProblemError } from "../../core/base/mod.ts";
import { systemClock, SystemProcesses } from "../../core/platform/mod.ts";
import {
  connectByTls,
  readServerAuthority,
  serveByTls,
  type TlsClientOptions,
  type TlsPeer,
  type TlsServer,
  upgradeTlsRequest,
} from "../../core/platform/tls/mod.ts";
import { fingerprintOf, hostServerName, identityOf } from "../../core/trust/mod.ts";
import type { ApiHandlers } from "../../core/agent/mod.ts";
import { eventually } from "../support/eventually.ts";
import { fakeAgent, type FakeAnswers, silent } from "../support/fake_agent.ts";
import {
  cluster,
  createTestAuthority,
  credentialsOf,
  serverName,
} from "../support/fixtures/certificates.ts";

const alpha = { role: "host", name: "alpha" } as const;
const root = { role: "admin", name: "root" } as const;
const hello = { namespace: "default", name: "hello" };

/** A fake agent behind a real TLS server. `peers` records the caller of each request. */
interface Scene {
  readonly server: TlsServer;
  readonly peers: TlsPeer[];
  readonly authority: Awaited<ReturnType<typeof createTestAuthority>>;
  /** Connects to the server, by default as an administrator. */
  connect(options?: Partial<TlsClientOptions>): Promise<Client>;
}

async function withServer(
  test: (scene: Scene) => Promise<void>,
  overrides: FakeAnswers = {},
): Promise<void> {
  const authority = await createTestAuthority();
  const processes = new SystemProcesses(systemClock);
  const peers: TlsPeer[] = [];
  const api = new ApiServer({
    agent: fakeAgent(overrides),
    attach: (command) => processes.attach(command),
    upgrade: (request) => upgradeTlsRequest(request)!,
    version: "0.1.0",
    logger: silent,
  });
  const server = await serveByTls({
    at: { host: "127.0.0.1", port: 0 },
    credentials: await credentialsOf(authority, alpha),
    handle: (request, peer) => {
      peers.push(peer);
      return api.fetch(request);
    },
    logger: silent,
  });
  const clients: Client[] = [];
  const connect = async (options: Partial<TlsClientOptions> = {}) => {
    const client = new Client(connectByTls({
      endpoints: [server.local],
      serverName,
      credentials: options.credentials ?? await credentialsOf(authority, root),
      ...options,
    }));
    clients.push(client);
    return client;
  };
  try {
    await test({ server, peers, authority, connect });
  } finally {
    for (const client of clients) client.close();
    api.close();
    await server.close();
  }
}

Deno.test("serveByTls() passes the peer's identity to the handler, with or without a certificate", async () => {
  await withServer(async ({ connect, peers, authority }) => {
    assert.equal((await (await connect()).call("status", {})).host, "alpha");
    const other = await credentialsOf(await createTestAuthority(), root);
    const expired = await credentialsOf(authority, root, {
      nowMs: Date.now() - 7_200_000,
      lifeMs: 3_600_000,
    });
    for (
      const credentials of [
        { authority: authority.certificate },
        { ...other, authority: authority.certificate },
        expired,
      ]
    ) await (await connect({ credentials })).call("status", {});
    const shown = peers.map(({ certificate }) =>
      certificate && [certificate.isAuthorized, certificate.organisation, certificate.name]
    );
    assert.deepEqual(shown, [
      [true, "admin", "root"],
      undefined,
      [false, "admin", "root"],
      [false, "admin", "root"],
    ]);
    assert(peers.every(({ from }) => from.host === "127.0.0.1" && from.port > 0));
    assert(peers[3].certificate!.notAfterMs < Date.now());
  });
});

Deno.test("connectByTls() rejects a server of the wrong host or cluster", async () => {
  await withServer(async ({ connect, authority }) => {
    const named = await connect({ serverName: hostServerName(cluster, "alpha") });
    await named.call("status", {});
    const foreign = await credentialsOf(await createTestAuthority(), root);
    const wrong = [
      { serverName: hostServerName(cluster, "beta") },
      { serverName: "other.khutulun.internal" },
      { credentials: foreign },
    ];
    for (const options of wrong) {
      const client = await connect(options);
      await rejectsWith("TRUST_WRONG_AUTHORITY", () => client.call("status", {}));
    }
    assert(authority);
  });
});

Deno.test("connectByTls() uses the first reachable endpoint, and fails if none is reachable", async () => {
  await withServer(async ({ connect, server }) => {
    const nobody = { host: "127.0.0.1", port: 1 };
    const client = await connect({ endpoints: [nobody, server.local] });
    assert.equal((await client.call("status", {})).host, "alpha");
    const lonely = await connect({ endpoints: [nobody] });
    await rejectsWith("API_UNREACHABLE", () => lonely.call("status", {}));
  });
});

Deno.test("connectByTls() fails if the agent does not respond in time", async () => {
  await withServer(async ({ connect }) => {
    const client = await connect({ answerTimeoutMs: 300 });
    await rejectsWith("API_CONNECTION_LOST", () => client.call("status", {}));
  }, { status: () => new Promise(() => {}) });
});

Deno.test("Client.stream() receives events over TLS immediately, and the agent detects a disconnect", async () => {
  let isGone = false;
  async function* follow(_ref: unknown, _generation: unknown, signal: AbortSignal) {
    signal.addEventListener("abort", () => isGone = true);
    yield progress("first");
    await new Promise((resolve) => signal.addEventListener("abort", resolve));
  }
  await withServer(async ({ connect }) => {
    const client = await connect();
    const abort = new AbortController();
    const input = { path: hello, query: { generation: 1 } };
    await assert.rejects(async () => {
      for await (const { message } of client.stream("follow", input, abort.signal)) {
        assert.equal(message, "first");
        abort.abort(new Error("enough"));
      }
    });
    await eventually(() => isGone, 30_000);
  }, { services: { follow: follow as ApiHandlers["services"]["follow"] } });
});

Deno.test("Client.exec() forwards streams and the exit code over TLS, and reports a rejection", async () => {
  const command = (argv: readonly string[]) => ({ instance: "web-0", argv, env: {} });
  await withServer(async ({ connect }) => {
    const client = await connect();
    const input = "a".repeat(300_000);
    let stdout = "";
    const code = await client.exec({
      path: hello,
      query: { instance: "web-0", argv: ["sh", "-c", "cat; exit 3"] },
    }, {
      stdin: new Blob([input]).stream(),
      stdout: (bytes) => stdout += new TextDecoder().decode(bytes),
      stderr: () => {},
    });
    assert.deepEqual([code, stdout.length], [3, input.length]);
    const bad = { path: { ...hello, name: "NOT A NAME" }, query: { instance: "x", argv: ["x"] } };
    const streams = { stdin: new Blob([]).stream(), stdout: () => {}, stderr: () => {} };
    await rejectsWith("API_BAD_REQUEST", () => client.exec(bad, streams));
  }, { services: { exec: (_ref, _instance, argv) => Promise.resolve(command(argv)) } });
});

Deno.test("TlsServer.renew() presents the new certificate to new connections", async () => {
  await withServer(async ({ server, authority, connect }) => {
    server.renew(await credentialsOf(authority, { role: "host", name: "beta" }));
    const client = await connect({ serverName: hostServerName(cluster, "beta") });
    assert.equal((await client.call("status", {})).host, "alpha");
  });
});

Deno.test("TlsServer.recheck() closes only the connections of peers that are no longer valid", async () => {
  const follow = async function* (_ref: unknown, _generation: number, signal: AbortSignal) {
    yield { at: "now", kind: "step" as const, message: "one", done: 0, total: 2 };
    await new Promise((resolve) => signal.addEventListener("abort", resolve));
  };
  await withServer(async ({ connect, server, authority }) => {
    const laptop = await credentialsOf(authority, { role: "admin", name: "laptop" });
    const ends: string[] = [];
    const watch = async (name: string, client: Client) => {
      const stream = client.stream("follow", { path: hello, query: { generation: 1 } });
      assert.equal((await stream.next()).done, false);
      void stream.next().then(() => ends.push(name), () => ends.push(name));
    };
    await watch("root", await connect());
    await watch("laptop", await connect({ credentials: laptop }));
    server.recheck(({ certificate }) => certificate?.name !== "laptop");
    await eventually(() => ends.length > 0);
    assert.equal((await (await connect()).call("status", {})).host, "alpha");
    assert.deepEqual(ends, ["laptop"]);
  }, { services: { follow } });
});

Deno.test("readServerAuthority() returns the server's certificate authority", async () => {
  await withServer(async ({ server, authority }) => {
    const shown = await readServerAuthority(server.local, { serverName, timeoutMs: 30_000 });
    assert.equal(await fingerprintOf(shown), authority.facts.fingerprint);
  });
  await assert.rejects(
    readServerAuthority({ host: "127.0.0.1", port: 1 }, { serverName, timeoutMs: 30_000 }),
  );
});

Deno.test("serveByTls() keeps serving while anonymous clients idle, send plain text or disconnect", async () => {
  await withServer(async ({ server, connect }) => {
    const strangers: Deno.TcpConn[] = [];
    for (let count = 0; count < 20; count++) {
      const each = await Deno.connect({ hostname: "127.0.0.1", port: server.local.port });
      strangers.push(each);
      if (count % 2) await each.write(new TextEncoder().encode("GET / HTTP/1.1\r\n\r\n"));
    }
    assert.equal((await (await connect()).call("status", {})).host, "alpha");
    for (const each of strangers) each.close();
    assert.equal((await (await connect()).call("status", {})).host, "alpha");
  });
});

function progress(message: string) {
  return { at: "2026-01-02T03:04:05.000Z", kind: "step", message, done: 0, total: 1 } as const;
}

async function rejectsWith(code: string, action: () => Promise<unknown>): Promise<void> {
  await assert.rejects(action, (error) => {
    const problem = error instanceof ProblemsError
      ? error.problems[0]
      : error instanceof ProblemError
      ? error.problem
      : undefined;
    assert.equal(problem?.code, code, String(error));
    return true;
  });
}

Deno.test("serveByTls() keeps serving after malformed anonymous requests", async () => {
  await withServer(async ({ server, authority, connect }) => {
    const heads = [
      "GET // HTTP/1.1",
      "GET http://[ HTTP/1.1",
      "TRACE /v1/status HTTP/1.1",
      "OPTIONS * HTTP/1.1",
      "CONNECT alpha:1 HTTP/1.1",
      "GET // HTTP/1.1\r\nconnection: upgrade\r\nupgrade: websocket",
      // Requests whose body never arrives, to a route that reads the body and to a route that does not.
      "POST /v1/join HTTP/1.1\r\ncontent-length: 1000",
      "POST /v1/token HTTP/1.1\r\ncontent-length: 1000",
      "POST /v1/join HTTP/1.1\r\ntransfer-encoding: chunked",
    ];
    for (const head of heads) {
      const socket = tls.connect({
        ...server.local,
        servername: serverName,
        ca: [authority.certificate],
      });
      socket.end(`${head}\r\nhost: alpha\r\n\r\n`);
      socket.resume();
      await new Promise((resolve) => socket.once("close", resolve).on("error", resolve));
      socket.destroy();
    }
    assert.equal((await (await connect()).call("status", {})).host, "alpha");
  });
});

Deno.test("serveByTls() accepts other addresses while one address fills all anonymous connection slots", async () => {
  await withServer(async ({ server, connect }) => {
    const { host, port } = server.local;
    const held = await Promise.all(Array.from({ length: 64 }, () => silentConnection(host, port)));
    try {
      // The server accepts the connections in an unknown order. Each other address must still get a slot.
      const others = await Promise.all(
        ["127.0.0.2", "127.0.0.3"].map((localAddress) => certificateShownTo(port, localAddress)),
      );
      assert.deepEqual(others, ["alpha", "alpha"]);
      assert.equal(await Promise.race(held.map((each) => each.closed)), "closed");
    } finally {
      for (const { socket } of held) socket.destroy();
    }
    // The server needs a moment to notice that the connections are closed.
    const client = await connect();
    await eventually(() =>
      client.call("status", {}).then(({ host }) => host === "alpha", () => false)
    );
  });
});

/** Opens a connection that sends no data. */
function silentConnection(host: string, port: number) {
  const socket = net.connect({ host, port });
  socket.on("error", () => {});
  const closed = new Promise<string>((resolve) => socket.once("close", () => resolve("closed")));
  return new Promise<{ socket: net.Socket; closed: Promise<string> }>((resolve) =>
    socket.once("connect", () => resolve({ socket, closed }))
  );
}

/**
 * Returns the name in the certificate that an anonymous client at `localAddress` receives. Rejects if the connection is
 * not accepted.
 */
function certificateShownTo(port: number, localAddress: string): Promise<string> {
  const plain = net.connect({ host: "127.0.0.1", port, localAddress });
  return new Promise((resolve, reject) => {
    const socket = tls.connect({
      socket: plain,
      servername: serverName,
      rejectUnauthorized: false,
    });
    socket.once("secureConnect", () => {
      resolve(String(socket.getPeerCertificate().subject.CN));
      socket.destroy();
    });
    socket.once("close", () => reject(new Error(`Nobody listens to ${localAddress}`)));
    socket.on("error", reject);
    plain.on("error", reject);
  });
}

Deno.test("the server reads every namespace of a client certificate", async () => {
  await withServer(async ({ connect, peers, authority }) => {
    const limits = [undefined, ["shop"], ["123", "blog", "shop"]];
    for (const namespaces of limits) {
      const subject = { role: "viewer", name: "ann", namespaces } as const;
      const credentials = await credentialsOf(authority, subject);
      await (await connect({ credentials })).call("status", {});
    }
    const identities = peers.map(({ certificate }) => identityOf(certificate, Date.now()));
    assert.deepEqual(identities.map(({ role }) => role), ["viewer", "viewer", "viewer"]);
    assert.deepEqual(identities.map(({ namespaces }) => namespaces), limits);
  });
});

Deno.test("a client retries a slow handshake, and does not blame a firewall for it", async () => {
  await withServer(async ({ connect, server }) => {
    let ignored = 3;
    const sockets: net.Socket[] = [];
    const relay = net.createServer((socket) => {
      const ends = ignored-- > 0 ? [socket] : [socket, net.connect(server.local.port, "127.0.0.1")];
      for (const each of ends) sockets.push(each.on("error", () => {}));
      if (ends[1]) socket.pipe(ends[1]).pipe(socket);
    });
    await new Promise<void>((resolve) => relay.listen(0, "127.0.0.1", resolve));
    const endpoints = [{ host: "127.0.0.1", port: (relay.address() as net.AddressInfo).port }];
    try {
      await assert.rejects(
        (await connect({ endpoints, connectTimeoutMs: 100 })).call("hosts", {}),
        ({ problem }: ProblemError) => /handshake/.test(problem.why!) && /load/.test(problem.fix!),
      );
      assert.ok(
        (await (await connect({ endpoints, connectTimeoutMs: 1_000 })).call("hosts", {})).length >
          0,
      );
    } finally {
      for (const each of sockets) each.destroy();
      await new Promise((resolve) => relay.close(resolve));
    }
  });
});
