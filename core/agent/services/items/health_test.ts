/** Tests that each property of a HealthCheck has an effect. */
import assert from "node:assert/strict";
import { item, relation } from "../../../../tests/support/plugins/plugin_requests.ts";
import type { JsonObject } from "../../../base/mod.ts";
import { type GraphCall, jsonToClout } from "../../../clout/mod.ts";
import type { Item } from "../../../plugin/mod.ts";
import { evaluateValue } from "../../../tosca/mod.ts";
import { evaluateAll } from "../state/values.ts";
import type { BuiltItem } from "./built_item.ts";
import { commandOf, readHealthChecks, runCheck } from "./health.ts";
import { ContainerChecks } from "./container_checks.ts";

function checkOf(properties: JsonObject) {
  const clout = jsonToClout({
    format: 1,
    policies: [{
      name: "well",
      types: ["org.khutulun:1.0::HealthCheck"],
      properties,
      targets: ["web"],
    }],
    vertexes: [],
  });
  return readHealthChecks(clout).get("web")!;
}

/** An instance with two ports on its host. */
const instance: Item = item({
  id: "web-0",
  relations: ["http", "admin"].map((name, index) =>
    relation({
      requirement: "port",
      index,
      other: { id: `${name}-0`, attributes: { port: 20_000 + index } },
    })
  ),
});

/** Resolves the port of the node `http`; all other values are unknown. */
const known = { read: ({ path }: GraphCall) => path.vertex === "http" ? 20_000n : undefined };

const web: BuiltItem = {
  item: instance,
  plugin: {} as BuiltItem["plugin"],
  needs: [],
  remoteUsers: [],
  evaluate: (values) => evaluateAll(values, (value) => evaluateValue(value, known)),
};

/** Runs a check, and returns a description of the probe or command that the check used. */
async function asked(properties: JsonObject, ok = true, built = web): Promise<string> {
  let what = "";
  const say = (text: string) => {
    what = text;
    return Promise.resolve({ ok, detail: "so it is" });
  };
  const processes = {
    run: ({ argv, timeoutMs }: { argv: readonly string[]; timeoutMs: number }) => {
      what = `run ${argv.join(" ")} in ${timeoutMs} ms`;
      return Promise.resolve({ exit: ok ? 0 : 3, stdout: "", stderr: "no such table" });
    },
  };
  const result = await runCheck(checkOf(properties), built, {
    probes: {
      tcp: (address, port, timeoutMs) => say(`tcp ${address}:${port} in ${timeoutMs} ms`),
      http: (url, timeoutMs) => say(`http ${url} in ${timeoutMs} ms`),
    },
    containerChecks: new ContainerChecks(processes, {}, {
      run: (_instance, withVariable) => processes.run(withVariable("CHECK=1")),
    }),
    enter: ({ item }, argv) => Promise.resolve({ argv: ["as", item.id, ...argv] }),
  });
  assert.equal(result.ok, ok, result.detail);
  return ok ? what : result.detail;
}

Deno.test("runCheck() probes the configured command, URL, path or port", async () => {
  assert.equal(await asked({}), "tcp 10.0.0.1:20000 in 2000 ms");
  assert.equal(await asked({ port: "admin" }), "tcp 10.0.0.1:20001 in 2000 ms");
  assert.equal(await asked({ port: "20001" }), "tcp 10.0.0.1:20001 in 2000 ms");
  assert.equal(await asked({ port: "8080" }), "tcp 127.0.0.1:8080 in 2000 ms");
  assert.equal(await asked({ path: "/well" }), "http http://10.0.0.1:20000/well in 2000 ms");
  assert.equal(
    await asked({ path: "/well", port: "admin", timeout: "500 ms" }),
    "http http://10.0.0.1:20001/well in 500 ms",
  );
  assert.equal(await asked({ url: "http://x/y" }), "http http://x/y in 2000 ms");
  assert.equal(
    await asked({ command: ["test", "-e", "/well"], timeout: "3 s" }),
    "run as web-0 test -e /well in 3000 ms",
  );
});

Deno.test("runCheck() runs a command inside an instance if the plugin reports how to enter the instance", async () => {
  const check = { command: ["pg_isready"], inside: true };
  assert.match(await asked(check, false), /the plugin does not support that/);
  const box = { ...web, item: { ...instance, attributes: { enter: ["podman", "exec", "db-0"] } } };
  assert.equal(
    await asked(check, true, box),
    "run podman exec --env=CHECK=1 db-0 pg_isready in 2000 ms",
  );
  const enter = () => assert.fail("it is entered already");
  const command = await commandOf(checkOf(check), box, enter);
  assert.deepEqual(command, ["podman", "exec", "db-0", "pg_isready"]);
});

Deno.test("runCheck() uses attributes of other nodes, and reports an attribute that is not known yet", async () => {
  const portOf = (node: string) => ({ $text: [{ $get_attribute: [[node], "port"] }] });
  assert.equal(
    await asked({ command: ["probe", portOf("http")] }),
    "run as web-0 probe 20000 in 2000 ms",
  );
  assert.equal(await asked({ port: portOf("http") }), "tcp 10.0.0.1:20000 in 2000 ms");
  assert.equal(
    await asked({ command: ["probe", portOf("other")] }, false),
    'property "command" waits for port of other',
  );
});

Deno.test("runCheck() reports the details of a failed check", async () => {
  assert.equal(await asked({}, false), "10.0.0.1:20000: so it is");
  assert.match(await asked({ command: ["false"] }, false), /no such table/);
});

Deno.test("runCheck() fails if the instance does not have the named port", async () => {
  const { ok, detail } = await runCheck(checkOf({ port: "other" }), web, {
    probes: {} as never,
    processes: {} as never,
    enter: {} as never,
  });
  assert.deepEqual([ok, detail], [
    false,
    "the instance does not have the port that the check needs",
  ]);
});

Deno.test("readHealthChecks() reads the interval, timeout and start period", () => {
  const { intervalMs, timeoutMs, startMs } = checkOf({});
  assert.deepEqual([intervalMs, timeoutMs, startMs], [10_000, 2_000, 60_000]);
  const other = checkOf({ interval: "1 s", timeout: "2 m", start: "90 s" });
  assert.deepEqual([other.intervalMs, other.timeoutMs, other.startMs], [1_000, 120_000, 90_000]);
});
