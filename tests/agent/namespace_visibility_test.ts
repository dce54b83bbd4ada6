/** Searches every response to a limited context for the names of another namespace, and for input values. */
import assert from "node:assert/strict";
import { type AnyOperation, declarations, toscaLanguage } from "../../core/agent/mod.ts";
import { addressOf, type OperationName, operations } from "../../core/api/operations.ts";
import type { Caller } from "../../core/api/server/mod.ts";
import { serveInMemory } from "../support/fake_agent.ts";
import { SimulatedHost, uploadOf } from "../support/simulation/simulated_host.ts";
import { readTree } from "../tosca/files.ts";
import { sha256 } from "../../core/store/mod.ts";

const root = new URL("../..", import.meta.url).pathname;
/** Every name in the other namespace contains this word. */
const foreign = /zebra/;
const password = "opensesame";

const template = `tosca_definitions_version: tosca_2_0
imports: [ { profile: "org.khutulun:1.0" } ]
service_template:
  inputs:
    password: { type: string }
    token: { type: string, metadata: { khutulun.secret: true } }
    port: { type: integer }
    program: { type: string, default: web }
  node_templates:
    http: { type: Port, properties: { port: { $get_input: port } } }
    web:
      type: Process
      properties: { command: [ { $get_input: program } ], environment: { PASSWORD: { $get_input: password } } }
      requirements: [ { port: http } ]
  outputs:
    url: { type: string, value: { $concat: [ "db://app:", { $get_input: password }, "@db" ] } }
    motto: { type: string, value: hello }
`;

interface Request {
  readonly path?: Readonly<Record<string, string>>;
  readonly query?: object;
  readonly body?: object;
}

type Send = (caller: Caller, name: OperationName, request?: Request) => Promise<string>;

const admin: Caller = { role: "admin", name: "root", from: "10.0.0.9" };

function limited(role: Caller["role"]): Caller {
  return { role, name: "ann", from: "10.0.0.9", namespaces: ["books", "shop"] };
}

/** Runs an agent with a healthy and a failing service in each of the namespaces `shop` and `zebra`. */
async function withTeams(run: (send: Send) => Promise<void>): Promise<void> {
  const files = await readTree(`${root}/profiles/org.khutulun/1.0`);
  const program = (argv: readonly string[]) =>
    argv[0] === "broken"
      ? { exitsAfterMs: 10, exitCode: 1, output: "No space left on device\n" }
      : {};
  const host = await SimulatedHost.seeded({ program }, {}, new Map([["org.khutulun:1.0", files]]));
  host.language = toscaLanguage();
  host.surroundings = { commands: { broken: () => ({}) } };
  const life = await host.start();
  const { handlers } = life.agent;
  const confinement = { ...handlers.confinement, isConfined: () => Promise.resolve(true) };
  const send: Send = (caller, name, { path, query, body } = {}) =>
    host.clock.run((async () => {
      const own = {
        namespace: "shop",
        name: "app",
        kind: "template",
        host: "alpha",
        id: "1",
        job: "a",
      };
      const response = await serveInMemory({ ...handlers, confinement }, { caller })
        .fetch(addressOf(name, { ...own, ...path }, { ...query }), {
          method: operations[name].method,
          body: declarations[name].body && JSON.stringify(body ?? {}),
        });
      if (operations[name].kind !== "events") return await response.text();
      let text = "";
      const reader = response.body!.pipeThrough(new TextDecoderStream()).getReader();
      const timeout = host.clock.sleep(1_000).then(() => reader.cancel());
      for (let part = await reader.read(); !part.done; part = await reader.read()) {
        text += part.value;
      }
      await timeout;
      return text;
    })());
  const must = async (name: OperationName, request: Request) =>
    assert.doesNotMatch(await send(admin, name, request), /"severity":"error"/);
  try {
    const upload = uploadOf({ "app.yaml": template });
    for (
      const [namespace, name] of [["common", "base"], ["shop", "app"], ["zebra", "zebra-base"]]
    ) {
      await must("register", { path: { namespace }, body: { name, upload } });
    }
    const services = [
      ["shop", "app", { port: 8001, password: `old-${password}` }],
      ["shop", "app", { port: 8001 }],
      ["shop", "failing", { port: 8002, program: "broken" }],
      ["zebra", "zebra-app", { port: 8003 }],
      ["zebra", "zebra-failing", { port: 8004, program: "broken" }],
    ] as const;
    for (const [namespace, name, inputs] of services) {
      const body = {
        template: { name: "base" },
        inputs: { password, token: "right-token", ...inputs },
      };
      await must("deploy", { path: { namespace, name }, body });
      await host.clock.run(host.clock.sleep(30_000));
    }
    await must("changeFolder", { body: { "shop/app": "", "zebra/zebra-app": "" } });
    await must("changeFolder", {
      path: { name: "zebra-home" },
      body: { "zebra/zebra-failing": "" },
    });
    await run(send);
  } finally {
    await life.stop();
  }
}

/** Every request that changes nothing, with the variants that reach further data. */
const requests: readonly (readonly [OperationName, Request])[] = [
  ...(Object.keys(operations) as OperationName[])
    .filter((name) => operations[name].method === "GET" && operations[name].kind !== "duplex")
    .map((name) => [name, {}] as const),
  ["watchEvents", { query: { after: "none" } }],
  ["follow", { query: { generation: 2 } }],
  ["metrics", { query: { services: true } }],
  ["why", { path: { name: "failing" } }],
  ["package", { path: { namespace: "common", name: "base" } }],
  ["plan", {}],
  ["script", {}],
  ["compare", { body: { template: { name: "base" } } }],
  ["restart", { body: { dryRun: true } }],
  ["stop", { body: { dryRun: true } }],
  ["delete", { query: { dryRun: true } }],
  ["changeFolder", {}],
];

Deno.test("no response to a limited context names another namespace, and only a deployer sees input values", () =>
  withTeams(async (send) => {
    const revealing = new Set<string>();
    for (const [name, request] of requests) {
      const { access }: AnyOperation = declarations[name];
      if (access.scope === undefined) continue;
      if (foreign.test(await send(admin, name, request))) revealing.add(name);
      for (const role of ["metrics", "viewer", "operator", "deployer"] as const) {
        const text = await send(limited(role), name, request);
        assert.doesNotMatch(text, /BASE_INTERNAL/, `${name} as ${role}`);
        assert.doesNotMatch(text, foreign, `${name} as ${role}`);
        if (role !== "deployer") assert.equal(text.match(`.{0,80}${password}`)?.[0], undefined);
      }
    }
    // These responses have something to hide, so the search above was not empty.
    const filtered =
      "board changeFolder cluster connections events folders host hosts instances metrics " +
      "namespaces package packages services stories watchEvents";
    assert.deepEqual(filtered.split(" ").filter((name) => !revealing.has(name)), []);

    const read = async (role: Caller["role"], name: OperationName, request?: Request) =>
      JSON.parse(await send(limited(role), name, request));
    assert.equal((await read("deployer", "service")).inputs.password, password);
    assert.deepEqual(await read("viewer", "outputs"), { url: "(hidden)", motto: "hello" });
    assert.deepEqual((await read("viewer", "history"))[1].changes, ["input password: changed"]);
    assert.equal((await read("viewer", "services")).length, 2);
    assert.equal((await read("viewer", "instances", { query: { service: "app" } })).length, 2);
    assert.equal((await read("viewer", "events", { query: { limit: 1 } }))[0].namespace, "shop");
    assert.match(
      await send(limited("viewer"), "watchEvents", { query: { after: "none" } }),
      /"shop"/,
    );

    // Both namespaces fail for the same reason, and share a cause only in the overview of the whole cluster.
    const counts = ({ causes }: { causes: { count: number }[] }) =>
      causes.map(({ count }) => count);
    assert.deepEqual(counts(JSON.parse(await send(admin, "board"))), [2]);
    const board = await read("deployer", "board");
    assert.deepEqual([counts(board), board.context.deploysIn], [[1], ["shop"]]);

    // A comparison gives the same answer for a right and a wrong secret input.
    const deployed = { password, token: "right-token", port: 8001 };
    const compare = (body: object) =>
      read("viewer", "compare", {
        body: { template: { name: "base" }, inputs: deployed, ...body },
      });
    const same = { differences: [], uncompared: ["token"] };
    assert.deepEqual(await compare({}), same);
    assert.deepEqual(await compare({ inputs: { ...deployed, token: "wrong-token" } }), same);
    assert.deepEqual(
      await compare({ template: { upload: uploadOf({ "app.yaml": template }) } }),
      same,
    );
    const changed = {
      template: {
        upload: {
          files: { "app.yaml": { digest: `sha256:${"0".repeat(64)}`, executable: false } },
        },
      },
      inputs: { ...deployed, port: 1 },
      scale: { web: 2 },
    };
    assert.deepEqual((await compare(changed)).differences, ["template", "inputs", "scale"]);

    // A deployer can refer only to large files that she has sent.
    const file = { digest: sha256(new Uint8Array(3)), executable: false };
    const part = {
      executable: false,
      sizeBytes: 3,
      attempt: "0b8c9a52-4d0e-4c0a-9d0e-0b8c9a524d0e",
      offset: 0,
      base64: "AAAA",
    };
    const sending = { path: { digest: file.digest }, body: part };
    const upload = { files: { ...uploadOf({ "app.yaml": template }).files, data: file } };
    const plan = () =>
      send(limited("deployer"), "plan", { body: { template: { upload }, inputs: deployed } });
    await send(admin, "sendFile", sending);
    assert.match(await plan(), /STATE_PACKAGE_MISSING/);
    await send(limited("deployer"), "sendFile", sending);
    assert.match(await plan(), /"saved"/);

    // Errors and suggestions.
    const typo = { query: { service: "zebro-app" } };
    assert.match(await send(admin, "instances", typo), foreign);
    for (const name of ["instances", "connections", "jobs", "events", "stories"] as const) {
      const text = await send(limited("viewer"), name, typo);
      assert.match(text, /AGENT_SERVICE_UNKNOWN/, name);
      assert.doesNotMatch(text, foreign, name);
    }
    const taken = await send(limited("deployer"), "plan", { body: { inputs: { port: 8003 } } });
    assert.match(taken, /port 8003 is held by a service of another namespace/);
    assert.doesNotMatch(taken, foreign);
  }));
