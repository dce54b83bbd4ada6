import { deepEqual } from "node:assert/strict";
import { eventually } from "../../tests/support/eventually.ts";
import { type Answer, editedUri, MemoryEditor } from "../../tests/support/cli/memory_editor.ts";

const head = `tosca_definitions_version: tosca_2_0
capability_types: { Link: {} }
relationship_types: { To: {} }
node_types:
  Web:
    properties: { port: { type: integer, default: 80 }, name: { type: string } }
    capabilities: { link: Link }
    requirements: [ next: { capability: Link, relationship: To } ]
service_template:
  node_templates:
`;

/** Enough node templates that the server checks only an excerpt around each edit. */
const nodes = Array.from(
  { length: 500 },
  (_, at) =>
    `    n${at}:
      type: Web
      properties: { name: x${at} }
      requirements: [ next: n${at * 7 % 500} ]
`,
).join("");

Deno.test("after random edits to a long document, the diagnostics match a fresh validation", async () => {
  const random = seeded(11);
  const pick = (below: number) => Math.floor(random() * below);
  const pieces = ["x", "", "\n", "  ", "port: 1\n", "#", "n3", "    new: { type: Wab }\n", "}"];
  const editor = new MemoryEditor();
  await editor.open(head + nodes);
  let text = head + nodes;
  let version = 1;
  for (let round = 0; round < 3; round++) {
    for (let edit = 0; edit < 4; edit++) {
      const lines = text.split("\n");
      const line = 10 + pick(lines.length - 11);
      const from = pick(lines[line].length + 1);
      const to = Math.min(lines[line].length, from + pick(3));
      const put = pieces[pick(pieces.length)];
      editor.change(++version, line, from, to, put);
      lines[line] = lines[line].slice(0, from) + put + lines[line].slice(to);
      text = lines.join("\n");
    }
    const fresh = new MemoryEditor();
    await fresh.open(text);
    const wanted = (await fresh.next(isOfFile)).params.diagnostics;
    await fresh.leave();
    let last: Answer;
    const latest = () => {
      last = editor.heard.findLast(isOfFile) ?? last;
      return JSON.stringify(last?.params.diagnostics) === JSON.stringify(wanted);
    };
    await eventually(latest, 10_000).catch(() => deepEqual(last?.params.diagnostics, wanted));
  }
  await editor.leave();
});

function isOfFile({ params }: Answer): boolean {
  return params?.uri === editedUri;
}

function seeded(seed: number): () => number {
  let state = seed;
  return () => (state = state * 48_271 % 2_147_483_647) / 2_147_483_647;
}
