import { deepEqual, equal } from "node:assert/strict";
import { changeNodeBlocks, findNodeBlocks } from "./node_blocks.ts";
import { placeAt } from "./place.ts";

/** Describes the context at the `|` in a text, formatted as `path role word`. */
function at(text: string): string | undefined {
  const offset = text.indexOf("|");
  const plain = text.slice(0, offset) + text.slice(offset + 1);
  const place = placeAt(plain, offset);
  return place && `${place.path.join(".")} ${place.role} ${plain.slice(place.start, place.end)}`;
}

const head = `service_template:
  node_templates:
    db: { type: Database }
    web:
      type: Process
`;

Deno.test("placeAt() finds keys and values by indentation, even in invalid YAML", () => {
  const in_ = "service_template.node_templates.web";
  const found = (rest: string) => at(head + rest);
  equal(found("      prop|"), `${in_} either prop`);
  equal(found("      properties:\n        com|\n      x"), `${in_}.properties either com`);
  equal(found("      properties:\n        |"), `${in_}.properties either `);
  equal(found("      properties:\n        com|mand: [ a ]"), `${in_}.properties key command`);
  equal(found("      properties:\n        restart: al|w"), `${in_}.properties.restart value alw`);
  equal(found("      properties:\n        restart: |"), `${in_}.properties.restart value `);
  equal(found("      requirements:\n        - ho|"), `${in_}.requirements.0 either ho`);
  equal(
    found("      requirements:\n        - port: x\n        - host: d|"),
    `${in_}.requirements.1.host value d`,
  );
  equal(
    found("      requirements:\n      - port: x\n      - host:\n          node: d|b"),
    `${in_}.requirements.1.host.node value db`,
  );
  equal(found("      # comm|ent"), undefined);
  equal(found("    |"), "service_template.node_templates either ");
});

Deno.test("placeAt() finds positions in flow collections, including multi-line collections", () => {
  equal(at("a: { type: Pro|, b: c }"), "a.type value Pro");
  equal(at("a: { type: P, properties: { co| } }"), "a.properties key co");
  equal(at("a:\n  b: {\n    c: [ 1,\n    x: y|"), "a.b.c.1.x value y");
  equal(at("a: [ host: d|b ]"), "a.0.host value db");
  equal(at("a: { $get_input: | }"), "a.$get_input value ");
  equal(at('a: [ "x, y", z| ]'), "a.1 either z");
  equal(at("a: [ x ]\nb: c|"), "b value c");
  equal(at("- a: { b: c }\n- d: { e| }"), "1.d key e");
});

Deno.test("placeAt() returns undefined inside a block scalar", () => {
  const text = "a: |\n  some te\n";
  deepEqual(placeAt(text, text.length - 2), undefined);
});

Deno.test("incrementally updated node template ranges match a full rescan after any edit", () => {
  const random = seeded(7);
  const pieces = ["x", "\n", "    new: { type: A }\n", "  ", "#", "\n  outputs: {}\n", ":", "- "];
  for (let round = 0; round < 100; round++) {
    let text = `${head}        properties: {}\n    z:\n      type: B\n  policies: []\n`;
    let blocks = findNodeBlocks(text);
    for (let step = 0; step < 5; step++) {
      const start = Math.floor(random() * text.length);
      const end = Math.min(text.length, start + Math.floor(random() * 4));
      const put = pieces[Math.floor(random() * pieces.length)];
      text = text.slice(0, start) + put + text.slice(end);
      blocks = changeNodeBlocks(blocks, text, { start, end, added: put.length - (end - start) });
      deepEqual([...blocks], [...findNodeBlocks(text)], JSON.stringify([text, start, end, put]));
    }
  }
});

function seeded(seed: number): () => number {
  let state = seed;
  return () => (state = state * 48_271 % 2_147_483_647) / 2_147_483_647;
}
