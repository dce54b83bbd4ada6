/** Tests of confined namespaces on a simulated host: confining, and the checks of the planner and of the host. */
import { deepEqual, equal, match, ok, rejects } from "node:assert/strict";
import { toscaLanguage } from "../../core/agent/mod.ts";
import type { JsonObject, Problem } from "../../core/base/mod.ts";
import type { PluginModel } from "../../core/sim/mod.ts";
import { openStore } from "../../core/store/mod.ts";
import { readBuiltInProfiles } from "../../scripts/docs/reference/built_in_profiles.ts";
import { modelPackages, models } from "../support/plugins/model_plugins.ts";
import { SimulatedHost, uploadOf } from "../support/simulation/simulated_host.ts";

const ref = { namespace: "shop", service: "web" };

function template(properties = "", rest = ""): string {
  return `tosca_definitions_version: tosca_2_0
imports: [ { profile: "org.khutulun:1.1" } ]
service_template:
  inputs:
    program: { type: string, default: client }
  node_templates:
    web: { type: Process, properties: { command: [ { $get_input: program } ], ${properties} } }
${rest}`;
}

function codesOf({ problems }: { readonly problems: readonly Problem[] }): string[] {
  return problems.filter(({ severity }) => severity === "error").map(({ code }) => code);
}

async function started(
  systemd: "system" | "none" = "system",
  { isRelocated = false } = {},
) {
  const verbs: string[] = [];
  const hooks: { onPlan?: () => Promise<unknown> } = {};
  const process: PluginModel = async (request, host) => {
    if (request.items.length > 0) verbs.push(request.verb);
    if (request.verb === "reconcile") await hooks.onPlan?.();
    return await models.process(request, host);
  };
  const host = new SimulatedHost({ systemd }, { process });
  host.options = { ...host.options, isRelocated, systemd };
  host.language = toscaLanguage();
  const checks: string[] = [];
  const probe = () => (checks.push("ran as root"), {});
  const succeed = () => ({});
  host.surroundings = { commands: { probe, getent: succeed, groupadd: succeed, useradd: succeed } };
  await host.seed(readBuiltInProfiles());
  const { agent: { handlers, mesh }, stop } = await host.start();
  const run = <T>(work: Promise<T>): Promise<T> => host.clock.run(work);
  const settle = async <T>(work: Promise<T>): Promise<T> => {
    const result = await run(work);
    await host.clock.advance(30_000);
    return result;
  };
  // The agent refuses the profile 1.1 with the first version of the process plugin.
  const manifest = new TextDecoder().decode(modelPackages.get("process")!.get("plugin.yaml"));
  const plugin = {
    "plugin.yaml": manifest.replace("0.1.0", "0.2.0"),
    "plugin.wasm": "model process",
  };
  await run(handlers.packages.register("plugin", uploadOf(plugin), { namespace: "common" }));
  const { ports } = host.ports();
  const writer = { host: "test", boot: "test" };
  return {
    ...{ host, handlers, mesh, run, settle, verbs, checks, hooks },
    store: await run(openStore({ ...ports, root: "/state", writer })),
    deploy: (text: string, inputs: JsonObject = {}) => {
      const upload = uploadOf({ "service.yaml": text });
      return settle(handlers.services.deploy({ ref, template: { upload }, inputs }));
    },
    confine: (namespace = "shop") => run(handlers.confinement.confine(namespace, {})),
    isConfined: () => run(handlers.confinement.isConfined("shop")),
    pids: () =>
      host.machine.running().filter(({ argv }) => argv[0] === "client").map(({ pid }) => pid),
    [Symbol.asyncDispose]: stop,
  };
}

Deno.test("a namespace can be confined only after its services obey the rules, and cannot be rolled back past them", async () => {
  await using it = await started();
  await it.deploy(template("user: root"));
  const refusal = await it.confine();
  deepEqual(codesOf(refusal), ["PLAN_CONFINED"]);
  match(refusal.problems[0].what, /^shop\/web: Node "web" .*"user"/);
  equal(await it.isConfined(), false);

  const upload = uploadOf({ "service.yaml": template() });
  await it.run(it.handlers.services.deploy({ ref, template: { upload } }));
  deepEqual(codesOf(await it.confine()), ["AGENT_CONFINEMENT"], "the old instance may still run");
  await it.host.clock.advance(30_000);
  const before = it.pids();
  deepEqual(codesOf(await it.confine()), []);
  equal(await it.isConfined(), true);
  await it.host.clock.advance(30_000);
  deepEqual([it.pids(), before.length], [before, 1]);

  deepEqual(codesOf(await it.run(it.handlers.services.rollback(ref, {}))), ["PLAN_CONFINED"]);
  await it.run(it.handlers.confinement.unconfine("shop"));
  equal(await it.isConfined(), false);
  deepEqual(codesOf(await it.run(it.handlers.services.rollback(ref, {}))), []);
});

Deno.test("the planner reports each violation with its position before it calls a plugin", async () => {
  await using it = await started();
  await it.confine();
  const { problems } = await it.deploy(
    template("user: root", "    http: { type: Port, properties: { port: 22 } }\n"),
  );
  deepEqual(problems.map(({ code, where }) => [code, where?.position?.line]).sort(), [
    ["PLAN_CONFINED", 7],
    ["PLAN_CONFINED", 8],
  ]);
  deepEqual(it.verbs, []);
  deepEqual(await it.run(it.handlers.services.list()), []);
});

Deno.test("confining is refused without systemd, with an older agent, and for the cluster's own namespaces", async () => {
  await using plain = await started("none");
  deepEqual(codesOf(await plain.confine()), ["AGENT_CONFINEMENT"]);
  await using it = await started();
  for (const namespace of ["common", "default"]) {
    deepEqual(codesOf(await it.confine(namespace)), ["AGENT_CONFINEMENT"]);
  }
  await it.confine();
  await it.deploy(template());
  const { capabilities: _list, confines: _, ...older } =
    (await it.run(it.store.host("alpha").read()))!;
  await it.run(it.store.host("beta").write({ ...older, id: "beta", name: "beta" }));
  deepEqual(codesOf(await it.confine("bank")), ["AGENT_HOST_OLDER"]);
  deepEqual(codesOf(await it.run(it.handlers.confinement.show("shop"))), ["AGENT_HOST_OLDER"]);
  deepEqual(codesOf(await it.deploy(template("restart: always"))), ["AGENT_HOST_OLDER"]);
  deepEqual(codesOf(await it.run(it.handlers.services.restart(ref, []))), []);
});

Deno.test("a host without service users does not run a confined process as the agent's user", async () => {
  await using it = await started("system", { isRelocated: true });
  deepEqual(codesOf(await it.confine()), ["AGENT_CONFINEMENT"]);
  const spec = (await it.run(it.store.host("alpha").read()))!;
  await it.run(it.store.host("alpha").write({ ...spec, confines: true }));
  await it.confine();
  match((await it.deploy(template())).problems[0].why!, /as the user of its service/);
});

Deno.test("the host refuses a final value that comes from an attribute", async () => {
  await using it = await started();
  await it.confine();
  const late = (prefix: string): string =>
    template(`working_directory: { $concat: [ "${prefix}", { $get_attribute: [ SELF, host ] } ] }`);
  const { problems } = await it.deploy(late("-/"));
  match(problems[0].why!, /confined, and refuses "working_directory"/);
  ok(!it.verbs.includes("reconcile"));
  deepEqual(codesOf(await it.deploy(late("/"))), []);
  equal(it.pids().length, 1);
});

Deno.test("the host neither starts nor enters a service that was written concurrently with the confinement", async () => {
  await using it = await started();
  it.hooks.onPlan = () => it.handlers.confinement.confine("shop", {});
  deepEqual(codesOf(await it.deploy(template("user: root"))), []);
  equal(await it.isConfined(), true);
  deepEqual(it.pids(), []);
  deepEqual(codesOf(await it.run(it.handlers.confinement.show("shop"))), ["PLAN_CONFINED"]);
  await rejects(
    it.run(it.handlers.services.exec(ref, "web-0", ["id"])),
    ({ problem }) => problem.code === "AGENT_CONFINEMENT",
  );
  await rejects(
    it.run(it.handlers.services.run(ref, { name: "standard.create" })),
    ({ problem }) => problem.code === "AGENT_CONFINEMENT",
  );
  await it.settle(it.handlers.services.delete(ref, {}));
  deepEqual(await it.run(it.handlers.services.list()), []);
});

Deno.test("a confined service keeps running while its confinement cannot be read", async () => {
  await using it = await started();
  await it.confine();
  await it.deploy(template());
  const before = it.pids();
  const { disk } = it.host.machine;
  disk.writeNew("/state/upkeep/confinement/shop.3", new TextEncoder().encode("[damaged"), 0o600);
  await it.host.clock.advance(600_000);
  deepEqual([it.pids(), before.length], [before, 1]);
  for (const request of [it.isConfined, () => it.deploy(template("user: root"))]) {
    await rejects(request, ({ problem }) => problem.code === "STATE_DAMAGED");
  }
});

Deno.test("a health check's command never falls back to root if the process has a user", async () => {
  // The model of the process plugin cannot run commands in an instance.
  const policy =
    "  policies: [ { up: { type: HealthCheck, targets: [ web ], properties: { command: [ probe ] } } } ]\n";
  for (const kind of ["root", "service user", "confined"]) {
    await using it = await started();
    if (kind === "confined") await it.confine();
    const user = kind === "root" ? "user: root" : "";
    deepEqual(codesOf(await it.deploy(template(user, policy))), []);
    equal(it.checks.length > 0, kind === "root", kind);
  }
});

Deno.test("the rules bind the proposals and the child services of programs", async () => {
  await using it = await started();
  await it.confine();
  const upload = uploadOf({ "service.yaml": template("user: root") });
  await it.run(
    it.handlers.packages.register("template", upload, { namespace: "common", name: "site" }),
  );
  const policy = "  policies: [ { own: { type: Control, targets: [ web ], " +
    "properties: { inputs: [ program ], services: [ site ] } } } ]\n";
  deepEqual(codesOf(await it.deploy(template("mesh: true", policy))), []);
  const caller = { ...ref, instance: "web-0" };
  const isRefusal = (error: unknown): boolean =>
    /confined namespace/.test(JSON.stringify((error as { problem: Problem }).problem));
  await rejects(
    it.run(it.mesh.deployService(caller, "child", { template: "site", inputs: {} })),
    isRefusal,
  );
  await rejects(
    it.run(
      it.mesh.propose(caller, {
        inputs: { program: "+/bin/sh" },
        if: { program: "client" },
        why: "test",
      }),
    ),
    isRefusal,
  );
  equal((await it.run(it.handlers.services.list())).length, 1);
});

Deno.test("a confined namespace can have only sites with granted names, and no front", async () => {
  await using it = await started();
  const grants = { certificateNames: ["*.shop.example.org"] };
  await it.run(it.handlers.confinement.confine("shop", grants));
  const withSite = (site: string) =>
    template("", `    http: { type: Port, properties: { sites: [ ${site} ] } }\n`)
      .replace("type: Process,", "type: Process, requirements: [ { port: http } ],");
  deepEqual(codesOf(await it.deploy(template("serves_sites: true"))), ["PLAN_CONFINED"]);
  deepEqual(codesOf(await it.deploy(withSite("example.org/a.shop.example.org"))), [
    "PLAN_CONFINED",
  ]);
  deepEqual(codesOf(await it.deploy(withSite("www.shop.example.org/api"))), []);
  equal(it.pids().length, 1);
});
