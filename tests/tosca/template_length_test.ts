import assert from "node:assert/strict";
import { parse } from "yaml";

const linesMax = 35;
const columnsMax = 100;

Deno.test("the tutorial's web process, worker, migration and account fit into 35 lines", async () => {
  const page = new URL("../../docs/start/tutorial-template.md", import.meta.url);
  const saved = /save notes\/notes\.yaml on h1 -->\s+```yaml\n(.*?)\n```/s;
  const [, template] = (await Deno.readTextFile(page)).match(saved);
  const lines = template.split("\n");
  assert.ok(lines.length <= linesMax, `The template has ${lines.length} lines`);
  assert.deepEqual(lines.filter((line) => line.length > columnsMax), []);

  const nodes = parse(template).service_template.node_templates;
  assert.equal(nodes.db.type, "Account");
  assert.equal(nodes.migrate.properties.schedule, "once");
  for (const name of ["web", "worker", "migrate", "db"]) {
    assert.ok(lines.includes(`    ${name}:`), `The node "${name}" is in block style`);
  }
});
