import { deepEqual } from "node:assert/strict";
import { item } from "../../../../../tests/support/plugins/plugin_requests.ts";
import { withClosedDatabase } from "./engine_database.ts";

const start = { key: "start", item: "web-0", gate: "start", needs: [] };

async function plan(modes, { config = "", type = "Container", planned = [start] } = {}) {
  const files = {
    readText: () => Promise.resolve(config),
    stat: (path) => Promise.resolve(path in modes ? { mode: modes[path] } : undefined),
  };
  const asked = [{ item: item({ id: "web-0", types: [`org.khutulun:1.0::${type}`] }) }];
  return (await withClosedDatabase(files, planned, { asked }))
    .map((step) => step.do?.exec.argv.join(" ") ?? `start after ${step.needs.length}`);
}

Deno.test("the engine's database is closed before a container starts, and also if it already runs", async () => {
  const path = "/var/lib/containers/storage/db.sql";
  deepEqual(await plan({ [path]: 0o644 }), ["start after 1", `chmod go= -- ${path}`]);
  deepEqual(await plan({ [path]: 0o644 }, { planned: [] }), [`chmod go= -- ${path}`]);
  const config = '[storage]\n# graphroot = "/old"\ngraphroot = "/srv/images"\n';
  deepEqual((await plan({ "/srv/images/db.sql": 0o644 }, { config })).length, 2);
  for (
    const [modes, options] of [[{ [path]: 0o600 }], [{}], [{ [path]: 0o644 }, { type: "Process" }]]
  ) {
    deepEqual(await plan(modes, options), ["start after 0"]);
  }
});
