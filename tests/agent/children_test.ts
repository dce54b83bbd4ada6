/** Tests of child services with TOSCA templates. */
import { deepEqual, equal, match, ok } from "node:assert/strict";
import { toscaLanguage } from "../../core/agent/mod.ts";
import { statusOf } from "../../core/api/problem_kind.ts";
import type { ChildRequest } from "../../core/mesh/mod.ts";
import { SimulatedHost, uploadOf } from "../support/simulation/simulated_host.ts";
import { readTree } from "../tosca/files.ts";

const root = new URL("../..", import.meta.url).pathname;
const head = `tosca_definitions_version: tosca_2_0
imports: [ { profile: "org.khutulun:1.0" } ]
service_template:
`;

/** A template with a database shared by all sites, and a program that deploys the sites as child services. */
const shop = `${head}
  node_templates:
    sql: { type: Port }
    db:
      type: Process
      properties: { command: [ web ] }
      capabilities: { connectable: { directives: [ internal, external ] } }
      requirements: [ { port: sql } ]
    tenants: { type: Process, properties: { command: [ client ], mesh: true } }
  policies:
  - sites: { type: Control, targets: [ tenants ], properties: { services: [ site ] } }
`;

const site = `${head}
  inputs:
    size: { type: integer, default: 1, validation: { $less_or_equal: [ $value, 3 ] } }
  node_templates:
    rows: { type: Elsewhere, properties: { service: shop, node: db } }
    site:
      type: Process
      properties:
        command: [ client ]
        environment:
          SIZE: { $text: [ { $get_input: size } ] }
          PORT: { $text: [ { $get_attribute: [ SELF, RELATIONSHIP, connection, port ] } ] }
      requirements: [ { connection: rows } ]
`;

Deno.test("a program deploys child services within their template's limits; they use the parent service and are deleted with it", async () => {
  const files = await readTree(`${root}/profiles/org.khutulun/1.0`);
  const host = await SimulatedHost.seeded({}, {}, new Map([["org.khutulun:1.0", files]]));
  host.language = toscaLanguage();
  const { agent: { mesh, handlers }, stop } = await host.start();
  const run = <T>(work: Promise<T>) => host.clock.run(work);
  const upload = uploadOf({ "service.yaml": site });
  await run(handlers.packages.register("template", upload, { namespace: "default", name: "site" }));
  const ref = { namespace: "default", service: "shop" };
  const template = { upload: uploadOf({ "service.yaml": shop }) };
  deepEqual((await run(handlers.services.deploy({ ref, template }))).problems, []);
  await host.clock.advance(20_000);

  const put = (request: ChildRequest) =>
    run(
      mesh.deployService({ ...ref, instance: "tenants-0" }, "tenant-eve", request)
        .catch((error) => error.problem),
    );
  const tooLarge = await put({ template: "site", inputs: { size: 4 } });
  equal(statusOf([tooLarge]), 422, JSON.stringify(tooLarge));
  equal(statusOf([await put({ template: "site", inputs: { sizes: 1 } })]), 422);
  equal((await run(handlers.services.list())).length, 1);
  deepEqual((await put({ template: "site", inputs: { size: 3 } })).generation, 1);
  await host.clock.advance(20_000);
  const sites = () => host.machine.running().filter(({ env }) => env.SIZE !== undefined);
  equal(sites().length, 1);
  match(sites()[0].env.PORT, /^\d+$/);

  // New inputs keep the child's profile, although a version without its types has been registered.
  const empty = "tosca_definitions_version: tosca_2_0\nprofile: org.khutulun:1.0\n";
  const where = { namespace: "default" };
  await run(handlers.packages.register("profile", uploadOf({ "profile.yaml": empty }), where));
  await host.clock.advance(60_000);
  const resized = await put({ template: "site", inputs: { size: 2 } });
  equal(resized.generation, 2, JSON.stringify(resized));

  const { problems } = await run(handlers.services.delete(ref, {}));
  deepEqual(problems.map(({ code, what }) => [code, what]), [
    ["AGENT_CHILDREN_DELETED", 'Its child services are deleted too: "tenant-eve"'],
  ]);
  await host.clock.advance(30_000);
  deepEqual(await run(handlers.services.list()), []);
  ok(sites().length === 0);
  await stop();
});
