/** The shared storage reads of a command do not grow with the number of unrelated services. */
import { deepEqual, match } from "node:assert/strict";
import { ComposeHost } from "../../support/cli/compose_host.ts";
import { observedFiles } from "../../support/simulation/observed_files.ts";

/** Periodic controllers read all services, and can run during one repetition. */
const repetitions = 2;
/** After this time, the cached listings are valid again. */
const settleMs = 140_000;

/** A server with a site, a data directory, a secret and an offer. It may be a client of another server. */
function template(name: string, server?: string): string {
  return `tosca_definitions_version: tosca_2_0
imports: [{ profile: org.khutulun:1.1 }]
service_template:
  inputs:
    version: { type: string, default: "0" }
  node_templates:
    http: { type: Port, properties: { sites: [ ${name}.example.org ] } }
    rows: { type: Directory, properties: { path: /srv/${name} } }
    ${
    server
      ? `db: { type: Account, properties: { service: ${server}, name: app, variable: URL } }`
      : ""
  }
    main:
      type: Container
      properties:
        image: example.org/web:1
        environment: { VERSION: { $get_input: version } }
        secrets: { PASSWORD_FILE: ${name}-pw }
      capabilities: { connectable: { directives: [ internal, external ] } }
      requirements: [ { port: http }, { directory: { node: rows, relationship: { properties: { inside: /data } } } }${
    server ? ", { connection: db }" : ""
  } ]
  policies:
    - accounts:
        type: Offer
        targets: [ main ]
        properties: { url: "sql://{password}@{endpoint}", passwords: { app: ${name}-pw } }
`;
}

Deno.test("a plan, a deploy, a new secret value and a deletion read as much beside many services as beside few", () => {
  let reads = 0;
  const stateFiles = (files) =>
    observedFiles(files, (operation, path) => {
      const isRead = /^(list|read|stat)/.test(operation);
      if (isRead && !/\/(cluster\.yaml|heartbeat)$/.test(path)) reads++;
    });
  return ComposeHost.with(
    async (it) => {
      const add = async (name: string, server?: string): Promise<void> => {
        Object.assign(it.files, { [`${name}.yaml`]: template(name, server), pw: "open sesame" });
        await it.succeed(`secret set ${name}-pw --file pw`);
        await it.succeed(`service deploy ${name} ${name}.yaml`);
      };
      const addNeighbours = async (from: number, to: number): Promise<void> => {
        for (let index = from; index < to; index++) {
          await add(`n${index}`, index % 2 === 1 ? `n${index - 1}` : undefined);
        }
      };
      let version = 0;
      const measure = async (): Promise<Record<string, number>> => {
        const counts: Record<string, number> = {};
        const count = async (name: string, line: string) => {
          await it.host.clock.advance(settleMs);
          reads = 0;
          const result = await it.run(line);
          counts[name] = Math.min(counts[name] ?? Infinity, reads);
          return result;
        };
        for (let round = 0; round < repetitions; round++) {
          const change = `shop shop.yaml -i version=v${++version}`;
          match((await count("plan", `service plan ${change}`)).stdout, /main-0/);
          deepEqual((await count("deploy", `service deploy ${change}`)).code, 0);
          deepEqual((await count("secret", "secret set shop-pw --file pw")).code, 0);
          match((await count("refused deletion", "service delete shop")).stderr, /client/);
          await add(`old${version}`);
          deepEqual((await count("deletion", `service delete old${version}`)).code, 0);
        }
        return counts;
      };
      await add("shop");
      await add("client", "shop");
      await addNeighbours(0, 2);
      const few = await measure();
      await addNeighbours(2, 12);
      const many = await measure();
      // One read for each added neighbour would exceed this allowance for the timing of polls.
      const grown = Object.keys(few).filter((name) => many[name] > few[name] + 5);
      deepEqual(grown, [], JSON.stringify({ few, many }));
    },
    undefined,
    { stateFiles },
  );
});
