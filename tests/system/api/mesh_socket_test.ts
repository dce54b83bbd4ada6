/** Tests the mesh API, through which an instance calls its agent, over a real socket with a fake agent. */
import assert from "node:assert/strict";
import { type InstanceRef, type MeshOperations, ProposalRefused } from "../../../core/agent/mod.ts";
import { MeshApp } from "../../../core/api/server/mod.ts";
import { problem } from "../../../core/base/mod.ts";
import { connectToSocket, InstanceSockets } from "../../../core/platform/http/mod.ts";
import { testWith } from "../../support/needs.ts";

type View = Awaited<ReturnType<MeshOperations["self"]>>;

const help = { startCommand: "khutulun seed" };
const who: InstanceRef = { namespace: "default", service: "shop", instance: "scaler-0" };

const view: View = {
  instance: "scaler-0",
  service: "shop",
  generation: 14,
  asOf: "2026-01-02T03:04:05.000Z",
  inputs: { copies: 2 },
  self: { host: "alpha", address: "10.0.0.1", ports: {}, properties: {}, attributes: {} },
  to: {},
  all: {},
};

/** A fake of the agent's mesh operations that returns fixed values and records the calls. */
class FakeMesh implements MeshOperations {
  readonly asked: unknown[] = [];

  self(by: InstanceRef): Promise<View> {
    return Promise.resolve({ ...view, instance: by.instance });
  }

  report(...asked: Parameters<MeshOperations["report"]>): Promise<void> {
    this.asked.push(asked);
    return Promise.resolve();
  }

  async *watch(_by: InstanceRef, signal: AbortSignal): AsyncIterable<View> {
    yield view;
    yield { ...view, generation: 15 };
    await new Promise((resolve) => signal.addEventListener("abort", resolve, { once: true }));
  }

  services(): Promise<readonly []> {
    return Promise.resolve([]);
  }

  deployService(...asked: Parameters<MeshOperations["deployService"]>) {
    this.asked.push(asked);
    return Promise.resolve({ generation: 1, changes: [] });
  }

  deleteService(...asked: Parameters<MeshOperations["deleteService"]>) {
    this.asked.push(asked);
    return Promise.resolve({ generation: 2, changes: [] });
  }

  propose(...asked: Parameters<MeshOperations["propose"]>) {
    this.asked.push(asked);
    const [, { inputs }] = asked;
    if (inputs.copies === 4) {
      throw new ProposalRefused({
        problem: problem("MESH_TOO_SOON", { what: "Too soon" }),
        retryAfterMs: 11_500,
      });
    }
    if (inputs.copies === 5) {
      throw new ProposalRefused({
        problem: problem("MESH_CONFLICT", { what: "It is 3" }),
        inputs: { copies: 3 },
      });
    }
    return Promise.resolve({ generation: 15, changes: ['web-2 is new on host "charlie"'] });
  }
}

interface Served {
  readonly mesh: FakeMesh;
  readonly doors: InstanceSockets;
  readonly path: string;
  readonly open: (instance: string) => Promise<void>;
  readonly ask: (address: string, init?: RequestInit) => Promise<Response>;
}

async function served(test: (served: Served) => Promise<void>): Promise<void> {
  const directory = await Deno.makeTempDir();
  const path = `${directory}/mesh/khutulun.shop.scaler-0/socket`;
  const doors = new InstanceSockets();
  const mesh = new FakeMesh();
  const app = new MeshApp(() => mesh);
  const open = (instance: string) =>
    doors.open(path, instance, (request) => app.fetch(request, { ...who, instance }));
  await open("scaler-0");
  const connection = connectToSocket(path, help);
  try {
    await test({
      mesh,
      doors,
      path,
      open,
      ask: (...args) => connection.fetch(args[0], args[1] ?? {}),
    });
  } finally {
    connection.close();
    await doors.closeAll();
    await Deno.remove(directory, { recursive: true });
  }
}

const proposal = { inputs: { copies: 3 }, if: { copies: 2 }, why: "the load is 1.9" };

function post(body: unknown): RequestInit {
  return { method: "POST", body: typeof body === "string" ? body : JSON.stringify(body) };
}

Deno.test("an instance can read its view, report attributes and propose inputs", () =>
  served(async ({ mesh, ask }) => {
    assert.deepEqual(await (await ask("/v1/self")).json(), view);
    const answer = await ask("/v1/propose", post(proposal));
    assert.deepEqual([answer.status, await answer.json()], [200, {
      generation: 15,
      changes: ['web-2 is new on host "charlie"'],
    }]);
    await (await ask("/v1/propose?dryRun", post(proposal))).body?.cancel();
    const load = { method: "PUT", body: JSON.stringify({ load: 0.4 }) };
    assert.equal((await ask("/v1/self/attributes", load)).status, 204);
    assert.deepEqual(mesh.asked, [
      [who, proposal, { dryRun: false }],
      [who, proposal, { dryRun: true }],
      [who, { load: 0.4 }],
    ]);
  }));

Deno.test("an instance can deploy and delete child services, with or without a reason", () =>
  served(async ({ mesh, ask }) => {
    const statusOf = async (address: string, method: string, body?: unknown) => {
      const text = body === undefined ? undefined : JSON.stringify(body);
      const answer = await ask(address, { method, body: text });
      await answer.body?.cancel();
      return answer.status;
    };
    const eve = "/v1/services/tenant-eve";
    assert.deepEqual(await (await ask("/v1/services")).json(), []);
    assert.equal(await statusOf(eve, "PUT", { template: "site" }), 200);
    const full = { template: "site", inputs: { size: 2 }, why: "a new customer" };
    assert.equal(await statusOf(`${eve}?dryRun`, "PUT", full), 200);
    assert.equal(await statusOf(eve, "DELETE"), 200);
    assert.equal(await statusOf(eve, "DELETE", { why: "it has left" }), 200);
    assert.deepEqual(mesh.asked, [
      [who, "tenant-eve", { template: "site", inputs: {} }, { dryRun: false }],
      [who, "tenant-eve", full, { dryRun: true }],
      [who, "tenant-eve", {}, { dryRun: false }],
      [who, "tenant-eve", { why: "it has left" }, { dryRun: false }],
    ]);
    for (
      const wrong of [{}, { template: "" }, { ...full, parent: "bank" }, { ...full, inputs: 1 }]
    ) {
      assert.equal(await statusOf(eve, "PUT", wrong), 422);
    }
    assert.equal(await statusOf(`${eve}/x`, "PUT", full), 404);
    assert.equal(await statusOf(eve, "POST", full), 404);
  }));

Deno.test("a refused request returns the status and details that the instance needs to retry", () =>
  served(async ({ mesh, ask }) => {
    const refused = async (body: unknown) => {
      const answer = await ask("/v1/propose", post(body));
      const { problems: [{ code }], ...rest } = await answer.json();
      return [answer.status, code, rest, answer.headers.get("retry-after")];
    };
    const wanting = (copies: number) => ({ ...proposal, inputs: { copies } });
    assert.deepEqual(await refused(wanting(4)), [
      429,
      "MESH_TOO_SOON",
      { retryAfterMs: 11_500 },
      "12",
    ]);
    assert.deepEqual(await refused(wanting(5)), [
      409,
      "MESH_CONFLICT",
      { inputs: { copies: 3 } },
      null,
    ]);
    mesh.asked.length = 0;
    const { why: _, ...silent } = proposal;
    assert.deepEqual(await refused(silent), [422, "MESH_BAD_REQUEST", {}, null]);
    assert.deepEqual(await refused({ ...proposal, by: "ada" }), [
      422,
      "MESH_BAD_REQUEST",
      {},
      null,
    ]);
    assert.deepEqual(await refused("copies=3"), [400, "API_BAD_REQUEST", {}, null]);
    assert.deepEqual(await refused(" ".repeat(65 * 1024)), [413, "API_BODY_TOO_LARGE", {}, null]);
    assert.deepEqual(mesh.asked, []);
    // The mesh socket exposes no route of the agent's own API.
    for (const address of ["/v1/service", "/v1/secret", "/v1/self/", "/"]) {
      const answer = await ask(address);
      const { problems: [{ code }] } = await answer.json();
      assert.deepEqual([answer.status, code], [404, "API_NOT_FOUND"]);
    }
  }));

Deno.test("an instance can watch its view, and closing the socket ends the stream", () =>
  served(async ({ doors, path, ask }) => {
    const answer = await ask("/v1/self/watch");
    const reader = answer.body!.pipeThrough(new TextDecoderStream()).getReader();
    let text = "";
    while (!text.includes('"generation":15')) text += (await reader.read()).value;
    assert.match(text, /data: \{"instance":"scaler-0".*"generation":14/);
    await doors.close(path.slice(0, path.lastIndexOf("/")));
    await reader.read().catch(() => {}); // The stream may end cleanly or with an error.
    assert.deepEqual(await directoryOf(path), []);
  }));

Deno.test("opening a mesh socket keeps a matching socket, and replaces one of another instance or a previous agent", () =>
  served(async ({ path, open, ask }) => {
    const { ino } = await Deno.lstat(path);
    await open("scaler-0");
    assert.equal((await Deno.lstat(path)).ino, ino);
    assert.equal((await Deno.lstat(path)).mode! & 0o777, 0o600);
    await open("scaler-1");
    assert.equal((await (await ask("/v1/self")).json()).instance, "scaler-1");
    const next = new InstanceSockets(); // After `kill -9`, the socket file still exists.
    await next.open(path, "scaler-2", () => Promise.resolve(new Response("new")));
    const client = connectToSocket(path, help); // The existing client is connected to the previous agent.
    assert.equal(await (await client.fetch("/v1/self", {})).text(), "new");
    client.close();
    await next.closeAll();
  }));

Deno.test("a container's mesh socket directory keeps its inode across agent restarts", () =>
  served(async ({ path }) => {
    const above = path.slice(0, path.lastIndexOf("/"));
    const directory = `${above}/inside`;
    // systemd creates the directory like this at boot, before the agent starts.
    await Deno.mkdir(directory);
    await Deno.chmod(above, 0o755);
    const { ino } = await Deno.stat(directory);
    const socket = `${directory}/socket`;
    const modeOf = async (path: string) => (await Deno.stat(path)).mode! & 0o777;
    for (const life of ["one", "two"]) {
      const doors = new InstanceSockets();
      await doors.open(socket, life, () => Promise.resolve(new Response(life)), "all");
      await doors.open(socket, `${life} again`, () => Promise.resolve(new Response(life)), "all");
      assert.deepEqual(await Promise.all([above, directory, socket].map(modeOf)), [
        0o700,
        0o755,
        0o666,
      ]);
      const client = connectToSocket(socket, help);
      assert.equal(await (await client.fetch("/", {})).text(), life);
      client.close();
      await doors.closeAll();
      assert.equal((await Deno.stat(directory)).ino, ino);
    }
  }));

testWith(
  ["root", "setpriv", "jq"],
  "only the instance's user and root can connect to a mesh socket",
  () =>
    served(async ({ doors, path }) => {
      const [owner, other] = [65_534, 65_533];
      const answer = () => Promise.resolve(new Response("hello"));
      await doors.open(path, "scaler-0", answer, { uid: owner, gid: owner });
      const ask = async (uid: number) => {
        const curl = ["curl", "-sS", "--unix-socket", path, "http://mesh/v1/self"];
        const { stdout } = await new Deno.Command("setpriv", {
          args: [`--reuid=${uid}`, `--regid=${uid}`, "--clear-groups", ...curl],
        }).output();
        return new TextDecoder().decode(stdout);
      };
      assert.deepEqual([await ask(0), await ask(owner), await ask(other)], ["hello", "hello", ""]);
      assert.equal((await Deno.stat(path.slice(0, path.lastIndexOf("/")))).mode! & 0o777, 0o711);
    }),
);

async function directoryOf(path: string): Promise<string[]> {
  const above = path.split("/").slice(0, -2).join("/");
  return (await Array.fromAsync(Deno.readDir(above))).map(({ name }) => name);
}
