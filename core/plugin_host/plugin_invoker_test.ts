import assert from "node:assert/strict";
import { item, request } from "../../tests/support/plugins/plugin_requests.ts";
import type { JsonObject, ProblemCode, ProblemError } from "../base/mod.ts";
import type { Item, Manifest } from "../plugin/mod.ts";
import {
  FakeMachine,
  FakeProcesses,
  MemoryDisk,
  MemoryFiles,
  ModelPlugins,
  type PluginModel,
  RecordingLogger,
  VirtualClock,
} from "../sim/mod.ts";
import { largeBytesMin, sha256 } from "../store/mod.ts";
import type { HostServices, PluginSource } from "./invocation.ts";
import { PluginInvoker } from "./plugin_invoker.ts";

const home = "/var/lib/khutulun/data";

function manifest(name: string, parts: Partial<Manifest> = {}): Manifest {
  return {
    name,
    version: "1",
    contract: 1,
    realises: { nodes: [], edges: [] },
    commands: [],
    environment: [],
    reads: [],
    writes: [`{data}/{name}/*`],
    calls: ["inner"],
    reaches: [],
    limits: { deadlineMs: 1_000, memoryBytesMax: 1 << 20 },
    ...parts,
  };
}

interface World {
  readonly invoker: PluginInvoker;
  readonly logger: RecordingLogger;
  readonly resolved: [string, string | undefined][];
}

function world(
  models: Readonly<Record<string, PluginModel>>,
  parts: Partial<Manifest> = {},
  services: HostServices = {},
  files?: MemoryFiles | ((path: string) => MemoryFiles),
): World {
  const machine = new FakeMachine({ clock: new VirtualClock() });
  const logger = new RecordingLogger();
  const resolved: [string, string | undefined][] = [];
  const source: PluginSource = {
    resolve: (name, digest) => {
      resolved.push([name, digest]);
      const module = { name, digest: "sha256:0", load: () => Promise.resolve(new Uint8Array()) };
      return Promise.resolve({ manifest: manifest(name, parts), digest: "sha256:0", module });
    },
  };
  const invoker = new PluginInvoker(
    files ?? new MemoryFiles(machine.disk),
    new FakeProcesses(machine),
    new ModelPlugins(models),
    logger,
    source,
    services,
  );
  return { invoker, logger, resolved };
}

const done = (items: readonly Item[]) => ({ items: items.map(({ id }) => ({ id })) });
const web = item({ id: "web-0", properties: { size: 1 }, owned: ["file:/x"], revision: 3 });

async function refused(call: Promise<unknown>, code: ProblemCode, why: RegExp): Promise<void> {
  await assert.rejects(call, ({ problem }: ProblemError) => {
    assert.equal(problem.code, code);
    assert.match(problem.why ?? "", why);
    return true;
  });
}

Deno.test("call() passes the terminal option only from contract 2 on", async () => {
  for (const contract of [1, 2] as const) {
    let told: JsonObject | undefined;
    const outer: PluginModel = ({ items, options }) => {
      told = options;
      return done(items);
    };
    const options = { argv: ["sh"], terminal: true };
    const { invoker } = world({ outer }, { contract });
    await invoker.call({ name: "outer" }, request("interact", [web], { options }));
    assert.deepEqual(told, contract === 1 ? { argv: ["sh"] } : options);
  }
});

Deno.test("call() returns the steps of all plugins in the order in which they were appended", async () => {
  const write = (key: string) => ({
    step: { key, item: "web-0", why: "write", owns: [`file:${home}/x`] as const },
    path: `${home}/khutulun.shop.web-0/${key}`,
    mode: "0644",
    text: key,
  });
  const { invoker } = world({
    outer: async ({ items }, host) => {
      await host("write_file", write("a"));
      const inner = { verb: "reconcile", items: [{ id: "web-0" }] } as const;
      await host("call_plugin", { plugin: "inner", request: inner });
      await host("write_file", write("c"));
      return done(items);
    },
    inner: async ({ items }, host) => {
      await host("write_file", write("b"));
      return done(items);
    },
  });
  const { steps } = await invoker.call({ name: "outer" }, request("reconcile", [web]));
  assert.deepEqual(steps.map((step) => step.key), ["a", "b", "c"]);
  assert.deepEqual(steps[1], {
    key: "b",
    item: "web-0",
    why: "write",
    needs: [],
    owns: [`file:${home}/x`],
    timeoutMs: 30_000,
    do: { write: { path: `${home}/khutulun.shop.web-0/b`, mode: "0644", text: "b" } },
  });
});

Deno.test("call() does not let a plugin change an item's identity in a nested call", async () => {
  let seen: Item | undefined;
  const { invoker, resolved } = world({
    outer: async ({ items }, host) => {
      const given = {
        id: "web-0",
        name: "khutulun.bank.vault-0",
        owned: [],
        revision: 99,
        properties: { size: 2 },
      };
      const inner = { verb: "observe", items: [given], options: { a: 1 } } as const;
      await host("call_plugin", { plugin: "inner", request: inner });
      return done(items);
    },
    inner: ({ items }) => {
      seen = items[0];
      return done(items);
    },
  });
  const pinned = { inner: "sha256:1" };
  await invoker.call({ name: "outer", digest: "sha256:0" }, request("observe", [web]), { pinned });
  assert.deepEqual(seen, { ...web, properties: { size: 2 } });
  assert.deepEqual(resolved, [["outer", "sha256:0"], ["inner", "sha256:1"]]);
});

Deno.test("call() limits the length and number of a plugin's log messages", async () => {
  const { invoker, logger } = world({
    outer: async ({ items }, host) => {
      for (let count = 0; count < 60_000; count++) {
        await host("log", { level: "info", message: "x".repeat(count < 49_990 ? 1 : 10_000) });
      }
      return done(items);
    },
  });
  const call = invoker.call({ name: "outer" }, request("observe", [web]));
  await refused(call, "PLUGIN_LIMIT", /more than 50000 times/);
  assert.equal(logger.lines.at(-1)!.message.length, 4096);
});

Deno.test("call() validates the input of every host function", async () => {
  const inputs: [string, JsonObject, RegExp][] = [
    ["exec", { argv: [] }, /argv: must begin with a command/],
    ["exec", { argv: "true" }, /argv: must be a list, found the text "true"/],
    ["read_file", { path: 1 }, /path: must be a text/],
    ["read_file", { path: "/x", mode: 1 }, /mode: is not one of the keys/],
    ["write_file", { path: "/x", mode: "0644", text: "" }, /step: must be a map, found nothing/],
    ["log", { level: "loud", message: "" }, /level: must be one of debug/],
    ["call_plugin", { plugin: "inner", request: { verb: "dance", items: [] } }, /request\.verb/],
    ["lookup", { kind: "web" }, /kind: is not one of the keys service, node, type/],
  ];
  for (const [name, input, why] of inputs) {
    const { invoker } = world({
      outer: async ({ items }, host) => {
        await host(name as "log", input as never);
        return done(items);
      },
    });
    const call = invoker.call({ name: "outer" }, request("reconcile", [web]));
    await refused(call, "PLUGIN_HOST_CALL", why);
  }
});

Deno.test("call() allows HTTP requests only to the hosts that the manifest declares", async () => {
  const asked: string[] = [];
  const services: HostServices = {
    http: ({ url }) => {
      asked.push(url);
      return Promise.resolve({ status: 200, body: "" });
    },
  };
  const get = (url: string, method = "GET") =>
    world(
      {
        outer: async ({ items }, host) => {
          await host("http", { method, url });
          return done(items);
        },
      },
      { reaches: ["api.example.org:443", "*:8080"] },
      services,
    ).invoker.call({ name: "outer" }, request("observe", [web]));
  await get("https://api.example.org/x");
  await get("http://10.0.0.7:8080/");
  await refused(get("http://10.0.0.7:8080/", "POST"), "PLUGIN_HOST_CALL", /only a step may/);
  await refused(get("http://api.example.org/"), "PLUGIN_PERMISSION", /reach "api.example.org:80"/);
  await refused(get("file:///etc/shadow"), "PLUGIN_PERMISSION", /reach/);
  await refused(get("https://api.example.org@evil.org/"), "PLUGIN_PERMISSION", /evil\.org:443/);
  assert.equal(asked.length, 2);
});

Deno.test("call() rejects undeclared environment variables in a command", async () => {
  const run = (env: Record<string, string>) =>
    world(
      {
        outer: async ({ items }, host) => {
          await host("exec", { argv: ["true"], env });
          return done(items);
        },
      },
      { commands: [{ kind: "observe", words: ["true"] }], environment: ["LANG"] },
    ).invoker.call({ name: "outer" }, request("observe", [web]));
  await run({ LANG: "C" });
  await refused(run({ LD_PRELOAD: "/x.so" }), "PLUGIN_PERMISSION", /set "LD_PRELOAD"/);
});

Deno.test("read_file calls stat only once, for both existing and missing files", async () => {
  const path = `${home}/khutulun.shop.web-0`;
  const machine = new FakeMachine({ clock: new VirtualClock() });
  machine.disk.makeDirectory(path, 0o755, true);
  machine.disk.writeNew(`${path}/a`, new Uint8Array(), 0o644);
  const looks: string[] = [];
  class CountedFiles extends MemoryFiles {
    override stat(path: string) {
      looks.push(path);
      return super.stat(path);
    }
  }
  const { invoker } = world(
    {
      outer: async ({ items }, host) => {
        assert.equal((await host("read_file", { path: `${path}/a` })).text, "");
        assert.equal((await host("read_file", { path: `${path}/b` })).exists, false);
        return done(items);
      },
    },
    {},
    {},
    new CountedFiles(machine.disk),
  );
  await invoker.call({ name: "outer" }, request("reconcile", [web]));
  assert.deepEqual(looks, [path, `${path}/a`, path, `${path}/b`]);
});

Deno.test("a path that is removed between its check and its read does not exist", async () => {
  const path = `${home}/khutulun.shop.web-0`;
  const disk = new MemoryDisk(() => 0);
  disk.makeDirectory(`${path}/folder`, 0o755, true);
  for (const name of ["a", "b"]) disk.writeNew(`${path}/${name}`, new Uint8Array(), 0o644);
  class VanishingFiles extends MemoryFiles {
    override async stat(asked: string) {
      const info = await super.stat(asked);
      if (info?.kind === "file") await this.remove(asked);
      if (asked === `${path}/folder`) await this.removeDirectory(asked);
      return info;
    }
  }
  const answers: unknown[] = [];
  const outer: PluginModel = async ({ items }, host) => {
    answers.push(
      await host("read_file", { path: `${path}/a` }),
      await host("read_file", { path: `${path}/b`, digestOnly: true }),
      await host("list_dir", { path: `${path}/folder` }),
    );
    return done(items);
  };
  const { invoker } = world({ outer }, {}, {}, new VanishingFiles(disk));
  await invoker.call({ name: "outer" }, request("remove", [web]));
  assert.deepEqual(answers, [{ exists: false }, { exists: false }, { exists: false, entries: [] }]);
});

Deno.test("call() sends a plugin only the fields of its contract version", async () => {
  const told = async (contract: 1 | 2) => {
    let heard: unknown;
    const peers = [{ id: "h2", address: "10.0.0.2" }];
    const { invoker } = world(
      {
        one: (message) => {
          heard = message;
          return done(message.items);
        },
      },
      { contract },
      { peers: (but) => Promise.resolve(but === "h1" ? peers : []) },
    );
    await invoker.call({ name: "one" }, request("observe", [web]));
    return heard;
  };
  const asked = JSON.parse(JSON.stringify(request("observe", [web])));
  const { quadlets, ...paths } = asked.host.paths;
  assert(quadlets);
  assert.deepEqual(await told(1), { contract: 1, ...asked, host: { ...asked.host, paths } });
  const host = { ...asked.host, peers: [{ id: "h2", address: "10.0.0.2" }] };
  assert.deepEqual(await told(2), { contract: 2, ...asked, host });
});

Deno.test("read_file hashes a large file on shared storage through the shared file system", async () => {
  const clock = new VirtualClock();
  const [own, shared] = [0, 1].map(() => new MemoryDisk(() => clock.nowMs()));
  shared.makeDirectory("/state/kept/x", 0o755, true);
  shared.writeNew("/state/kept/x/large", new Uint8Array(largeBytesMin), 0o644);
  const digests: unknown[] = [];
  const model: PluginModel = async ({ items }, host) => {
    const found = await host("read_file", { path: "/state/kept/x/large", digestOnly: true });
    digests.push(found.digest);
    return done(items);
  };
  const { invoker } = world(
    { outer: model },
    { reads: ["/state/kept/*/*"] },
    {},
    (path) => new MemoryFiles(path.startsWith("/state/") ? shared : own),
  );
  await clock.run(invoker.call({ name: "outer" }, request("observe", [web])));
  assert.deepEqual(digests, [sha256(new Uint8Array(largeBytesMin))]);
});
