/** The removal of programs that have lifecycle scripts. */
import { deepEqual, ok } from "node:assert/strict";
import {
  ScriptedCluster,
  scriptsFor,
  templateOf,
} from "../../support/simulation/scripted_cluster.ts";
import { refOf } from "../../support/simulation/web_cluster.ts";

const shop = refOf("shop");

Deno.test("a process with scripts leaves a host together with its dependency", async () => {
  await ScriptedCluster.with(2, async (cluster) => {
    const { web } = cluster;
    await cluster.deploy(templateOf(
      [
        "cache: { type: Process, properties: { command: [client] } }",
        `web: { type: Process, properties: { command: [client] }, requirements: [{ dependency: cache }], ${
          scriptsFor("standard", "configure", "delete")
        } }`,
      ],
      {},
      ["together: { type: Colocation, targets: [cache, web] }"],
    ));
    const from = cluster.running()[0].split(" ").at(-1)!;
    const to = from === "alpha" ? "bravo" : "alpha";

    const { services } = await web.run(web.handlers.hosts.change(from, { drained: true }));
    deepEqual(services.flatMap(({ problems }) => problems), []);
    await web.follow("shop", services[0].generation);
    deepEqual(cluster.running(), [`cache-0 on ${to}`, `web-0 on ${to}`]);

    const { generation, problems } = await web.run(web.handlers.services.delete(shop, {}));
    deepEqual(problems, []);
    await web.follow("shop", generation);
    deepEqual([cluster.running(), cluster.scripts.at(-1)], [[], "end delete web-0"]);
  });
});

const process = "type: Process, properties: { command: [client] }";
const lifecycle = scriptsFor("standard", "configure", "delete");

/** Deploys two templates, and returns the scripts that the second deploy has run. */
async function scriptsOfEdit(before: string, after: string): Promise<string[]> {
  let scripts: string[] = [];
  await ScriptedCluster.with(3, async (cluster) => {
    const { clock } = cluster.web.cluster;
    await cluster.deploy(before);
    const [count, startMs] = [cluster.scripts.length, clock.monotonicMs()];
    await cluster.deploy(after);
    ok(clock.monotonicMs() - startMs < 30_000, "no wait has timed out");
    scripts = cluster.scripts.slice(count);
  });
  return scripts;
}

function inOrder(...scripts: string[]): string[] {
  return scripts.flatMap((each) => [`begin ${each}`, `end ${each}`]);
}

for (const host of ["alpha", "bravo"]) {
  for (const [kind, type] of [["software", "type: Software"], ["a process", process]]) {
    Deno.test(`renamed ${kind} on alpha is torn down before its setup on ${host}`, async () => {
      // The user restarts, which otherwise precedes the removal of software.
      const template = (name: string, host: string): string =>
        templateOf([
          `${name}: { ${type}, ${lifecycle} }`,
          `user: { type: Process, properties: { command: [client, ${name}] }, requirements: [{ dependency: ${name} }] }`,
        ], { [name]: host, user: "alpha" });
      deepEqual(
        await scriptsOfEdit(template("old", "alpha"), template("new", host)),
        inOrder("delete old-0", "configure new-0"),
      );
    });
  }
}

/** A client whose relationship grants and revokes access on the host of its target. */
function granted(client: string, clientHost: string, db = "db", dbHost = "alpha"): string {
  const scripts = scriptsFor("configure", "add_source", "remove_source");
  return templateOf([
    "sql: { type: Port }",
    `${db}: { ${process}, requirements: [{ port: sql }] }`,
    `${client}: { ${process}, requirements: [{ connection: { node: ${db}, relationship: { type: Connection, ${scripts} } } }] }`,
  ], { [client]: clientHost, [db]: dbHost });
}

for (
  const [from, to] of [["alpha", "alpha"], ["bravo", "bravo"], ["bravo", "charlie"], [
    "alpha",
    "bravo",
  ]]
) {
  Deno.test(`the grant of a renamed source on ${from} is revoked before the grant for ${to}`, async () => {
    deepEqual(
      await scriptsOfEdit(granted("old", from), granted("new", to)),
      inOrder("remove_source old-0", "add_source new-0"),
    );
  });
}

Deno.test("a grant is revoked before a renamed target on another host grants access to a renamed source", async () => {
  deepEqual(
    await scriptsOfEdit(granted("old", "bravo"), granted("new", "bravo", "store", "charlie")),
    inOrder("remove_source old-0", "add_source new-0"),
  );
});

// This cluster's runner repeats no script. `tests/sim/replaced_target_test.ts` checks the repeated setup.
Deno.test("a remaining source keeps its grant until a renamed target on another host has granted access", async () => {
  deepEqual(
    await scriptsOfEdit(granted("old", "bravo"), granted("old", "bravo", "store", "charlie")),
    inOrder("add_source old-0", "remove_source old-0"),
  );
});

Deno.test("the teardown of renamed software does not wait for a moved process that waits for the teardown", async () => {
  const template = (name: string, host: string): string =>
    templateOf([
      `${name}: { type: Software, ${lifecycle} }`,
      `user: { ${process}, requirements: [{ dependency: ${name} }] }`,
    ], { [name]: host, user: host });
  deepEqual(
    await scriptsOfEdit(template("old", "alpha"), template("new", "bravo")),
    inOrder("delete old-0", "configure new-0"),
  );
});
