import { deepEqual, doesNotMatch, match, notEqual } from "node:assert/strict";
import { ComposeHost } from "../support/cli/compose_host.ts";

function compose(mounts: string, more = ""): string {
  return `services:
  web: { image: registry.example.org/web:1, volumes: [${mounts}] }
  ${more}
volumes: { data: {}, db: {}, db-data: {} }
`;
}

const deploy = "service deploy shop compose.yaml";
const db = "db: { image: registry.example.org/db:1 }";

Deno.test("compose: an edit that would take the data from a mount point is refused", async () => {
  await ComposeHost.with(async (cluster) => {
    const mounts = "db:/d, db-data:/e, /two/data, ../two/x:/f, ./data:/g, ./a/y:/i, ./b/y:/j";
    cluster.files["compose.yaml"] = compose(mounts);
    await cluster.succeed(deploy);
    const pids = cluster.pids();
    const edits = [
      compose(mounts, db),
      compose(mounts.replace("db:/d, db-data:/e", "db:/e, db-data:/d")),
      compose(mounts.replace("db:/d,", "db:/new,")),
      compose(`${mounts}, /one/data`),
      compose(`${mounts}, ../one/x:/h`),
      compose(`${mounts}, data:/h`),
      compose(mounts.replace("./a/y:/i, ./b/y:/j", "./a/y:/j, ./b/y:/i")),
    ];
    for (const text of edits) {
      cluster.files["compose.yaml"] = text;
      const { code, stderr } = await cluster.run(deploy);
      notEqual(code, 0, text);
      match(stderr, /PLAN_DATA_EMPTY[^]*choose another name for the addition/, text);
      doesNotMatch(stderr, /the node "|template/);
    }
    deepEqual(cluster.pids(), pids);
    cluster.files["compose.yaml"] = edits[1];
    await cluster.succeed(`${deploy} --confirm`);
  });
});

Deno.test("compose: an edit that keeps the data of each mount needs no confirmation", async () => {
  await ComposeHost.with(async (cluster) => {
    const edits = [
      "data:/d, ./pg/state:/a",
      "./data:/e, data:/d, ./pg/state:/a",
      "./data:/e, data:/d, ./pg/state:/a, ./redis/state:/b",
      "./data:/e, data:/d, data:/new, ./pg/state:/a, ./redis/state:/b",
      "./data:/e, data:/d, data:/new, ./pg/state:/a, ./redis/state:/b, ./data/live:/c:ro",
    ];
    for (const mounts of edits) {
      cluster.files["compose.yaml"] = compose(mounts);
      doesNotMatch((await cluster.succeed(deploy)).stderr, /PLAN_DATA_EMPTY/, mounts);
    }
  });
});
