import assert from "node:assert/strict";
import { Client, ProblemsError } from "../../core/api/mod.ts";
import { ApiServer } from "../../core/api/server/mod.ts";
import { fail, type ProblemError } from "../../core/base/mod.ts";
import { LocalLocks, systemClock, SystemProcesses } from "../../core/platform/mod.ts";
import {
  connectToSocket,
  serveOnSocket,
  upgradeToWebSocket,
} from "../../core/platform/http/mod.ts";
import { eventually } from "../support/eventually.ts";
import { fakeAgent, type FakeAnswers, silent } from "../support/fake_agent.ts";

const help = { startCommand: "khutulun seed" };
const hello = { namespace: "default", name: "hello" };

/** Serves a fake agent on a real socket, with real processes behind `exec`. */
async function withAgent(
  test: (client: Client, path: string) => Promise<void>,
  overrides: FakeAnswers = {},
): Promise<void> {
  const directory = await Deno.makeTempDir();
  const path = `${directory}/run/agent.sock`;
  const processes = new SystemProcesses(systemClock);
  const api = new ApiServer({
    agent: fakeAgent(overrides),
    attach: (command, terminal) => processes.attach({ ...command, terminal }),
    upgrade: upgradeToWebSocket,
    version: "0.1.0",
    logger: silent,
  });
  const server = await serveOnSocket(path, (request) => api.fetch(request), new LocalLocks());
  const client = new Client(connectToSocket(path, help));
  try {
    await test(client, path);
  } finally {
    client.close();
    api.close();
    await server.close();
    await Deno.remove(directory, { recursive: true });
  }
}

function exec(client: Client, argv: string[], input = "", signal?: AbortSignal) {
  let stdout = "";
  let stderr = "";
  const code = client.exec({ path: hello, query: { instance: "web-0", argv } }, {
    stdin: new Blob([input]).stream(),
    stdout: (bytes) => stdout += new TextDecoder().decode(bytes),
    stderr: (bytes) => stderr += new TextDecoder().decode(bytes),
  }, signal);
  return code.then((code) => ({ code, stdout, stderr }));
}

async function rejectsWith(code: string, action: () => Promise<unknown>): Promise<void> {
  await assert.rejects(action, (error) => {
    const problem = error instanceof ProblemsError
      ? error.problems[0]
      : (error as ProblemError).problem;
    assert.equal(problem?.code, code);
    return true;
  });
}

Deno.test("Client calls an agent over its Unix socket", async () => {
  await withAgent(async (client, path) => {
    assert.equal((await client.call("status", {})).host, "alpha");
    assert.equal(Deno.statSync(path.replace(/\/[^/]*$/, "")).mode! & 0o777, 0o700);
    assert.equal(Deno.statSync(path).mode! & 0o777, 0o600);
  });
});

Deno.test("Client.exec() forwards a command's stdin, stdout, stderr and exit code", async () => {
  await withAgent(async (client) => {
    const script = "cat; echo wrong >&2; exit 3";
    assert.deepEqual(await exec(client, ["sh", "-c", script], "a line\n"), {
      code: 3,
      stdout: "a line\n",
      stderr: "wrong\n",
    });
    const large = "x".repeat(300_000);
    assert.equal((await exec(client, ["cat"], large)).stdout, large);
  });
});

const megabyte = 1024 * 1024;

/** Waits until a condition is true, with a timeout. */
async function until(isSo: () => boolean): Promise<void> {
  for (let tries = 0; !isSo(); tries++) {
    assert.ok(tries < 6_000, `it never was so: ${isSo}`);
    await new Promise((resolve) => setTimeout(resolve, 10));
  }
}

Deno.test("Client.exec() applies backpressure for a slow reader and loses no output", async () => {
  await withAgent(async (client) => {
    const opened = Promise.withResolvers<void>();
    let received = 0;
    const argv = ["head", "-c", String(20 * megabyte), "/dev/zero"];
    const ended = client.exec({ path: hello, query: { instance: "web-0", argv } }, {
      stdout: (bytes) => {
        received += bytes.length;
        return opened.promise;
      },
      stderr: () => {},
    });
    await until(() => received >= megabyte);
    await new Promise((resolve) => setTimeout(resolve, 200));
    assert.ok(received <= 2 * megabyte, `${received} bytes came`);
    opened.resolve();
    assert.equal(await ended, 0);
    assert.equal(received, 20 * megabyte);
  });
});

Deno.test("Client.exec() applies backpressure to stdin if the command does not read it", async () => {
  await withAgent(async (client) => {
    const leaving = new AbortController();
    let pulled = 0;
    const stdin = new ReadableStream<Uint8Array>({
      pull(controller) {
        pulled += 65_536;
        controller.enqueue(new Uint8Array(65_536));
      },
    });
    const argv = ["sleep", "1000"];
    const ended = client.exec(
      { path: hello, query: { instance: "web-0", argv } },
      { stdin, stdout: () => {}, stderr: () => {} },
      leaving.signal,
    );
    await until(() => pulled >= megabyte);
    await new Promise((resolve) => setTimeout(resolve, 200));
    assert.ok(pulled <= 3 * megabyte, `${pulled} bytes were read`);
    leaving.abort();
    await assert.rejects(ended);
  });
});

Deno.test("Client.exec() throws the problem that prevented the command from starting", async () => {
  await withAgent(async (client) => {
    await rejectsWith("AGENT_INSTANCE_UNKNOWN", () => exec(client, ["true"]));
  }, {
    services: { exec: () => fail("AGENT_INSTANCE_UNKNOWN", { what: "There is no such instance" }) },
  });
});

Deno.test("aborting Client.exec() sends SIGHUP to the command", async () => {
  await withAgent(async (client) => {
    const directory = await Deno.makeTempDir();
    const leaving = new AbortController();
    const script =
      `trap 'echo gone >${directory}/gone; exit' HUP; echo >${directory}/there; while :; do sleep 0.1; done`;
    const ended = assert.rejects(() => exec(client, ["sh", "-c", script], "", leaving.signal));
    await appears(`${directory}/there`);
    leaving.abort();
    await ended;
    await appears(`${directory}/gone`);
    await Deno.remove(directory, { recursive: true });
  });
});

Deno.test("serveOnSocket() rejects a socket in use, and replaces a stale socket", async () => {
  await withAgent(async (_, path) => {
    const other = () => serveOnSocket(path, () => Promise.reject(), new LocalLocks());
    await rejectsWith("API_AGENT_RUNNING", other);
    const stale = path.replace("agent.sock", "stale.sock");
    Deno.listen({ transport: "unix", path: stale }).close();
    const server = await serveOnSocket(
      stale,
      () => Promise.resolve(new Response("{}")),
      new LocalLocks(),
    );
    const client = connectToSocket(stale, help);
    assert.equal((await client.fetch("/", { method: "GET" })).status, 200);
    client.close();
    await server.close();
  });
});

Deno.test("serveOnSocket() rejects a socket path that is too long", async () => {
  const path = `/tmp/${"x".repeat(120)}/agent.sock`;
  await rejectsWith(
    "API_SOCKET_PATH",
    () => serveOnSocket(path, () => Promise.reject(), new LocalLocks()),
  );
});

Deno.test("connectToSocket() reports that no agent is running, with or without a stale socket", async () => {
  const directory = await Deno.makeTempDir();
  for (
    const leave of [() => {}, () => Deno.listen({ transport: "unix", path: `${directory}/s` })]
  ) {
    (leave() as Deno.Listener | undefined)?.close();
    const client = new Client(connectToSocket(`${directory}/s`, help));
    await rejectsWith("API_AGENT_NOT_RUNNING", () => client.call("status", {}));
    await rejectsWith("API_AGENT_NOT_RUNNING", () => exec(client, ["true"]));
    client.close();
  }
  await Deno.remove(directory, { recursive: true });
});

async function appears(path: string): Promise<void> {
  for (let tries = 0; tries < 500; tries++) {
    if (await Deno.stat(path).then(() => true, () => false)) return;
    await systemClock.sleep(20);
  }
  assert.fail(`"${path}" appears`);
}

Deno.test("an export over the socket completes or reports its failure, and stops if the reader leaves", async () => {
  const path = { ...hello, directory: "data-0" };
  let isEnded = false;
  const overrides: FakeAnswers = {
    data: {
      async *export(_ref, { directory, isRunning, report: tell }, signal) {
        tell(`Stopping web-0 for ${directory}`);
        try {
          yield new TextEncoder().encode("archive");
          if (isRunning) fail("AGENT_DATA_EXPORT", { what: "The export is not complete" });
          while (!signal.aborted) yield new Uint8Array(64 * 1024);
        } finally {
          isEnded = true;
        }
      },
    },
  };
  await withAgent(async (client) => {
    const said = { stdout: 0, stderr: "" };
    const stop = new AbortController();
    const streams = {
      stdout: (bytes: Uint8Array) => {
        said.stdout += bytes.length;
        if (said.stdout > 10_000_000) stop.abort(new Error("enough"));
      },
      stderr: (bytes: Uint8Array) => said.stderr += new TextDecoder().decode(bytes),
    };
    await assert.rejects(
      client.attach("exportData", { path, query: { running: true } }, streams),
      (error) => error instanceof ProblemsError && error.problems[0].code === "AGENT_DATA_EXPORT",
    );
    assert.deepEqual(said, { stdout: 7, stderr: "Stopping web-0 for data-0\n" });
    isEnded = false;
    await assert.rejects(
      client.attach("exportData", { path, query: {} }, streams, stop.signal),
      /enough/,
    );
    await eventually(() => isEnded);
  }, overrides);
});

Deno.test("requests over the socket name an address, so that the runtime asks no DNS server", async () => {
  const directory = await Deno.makeTempDir();
  const path = `${directory}/agent.sock`;
  const hosts: unknown[] = [];
  const server = await serveOnSocket(path, (request) => {
    hosts.push(request.headers.get("host"));
    return Promise.resolve(new Response(null, { status: 204 }));
  }, new LocalLocks());
  const connection = connectToSocket(path, help);
  try {
    await connection.fetch("/", {});
    await assert.rejects(connection.openSocket("/", { message() {}, close() {} }));
    assert.deepEqual([...new Set(hosts)], ["127.0.0.1"]);
  } finally {
    connection.close();
    await server.close();
    await Deno.remove(directory, { recursive: true });
  }
});
