import { deepEqual, equal } from "node:assert/strict";
import { Draft } from "./draft.ts";
import { createSourceMap } from "./source_map.ts";
import { writeTemplate } from "./write_template.ts";

Deno.test("the source map finds the line of a value, of its ancestor, or of the part that caused its node", () => {
  const at = (line: number) => ({ file: "compose.yaml", line });
  const draft = new Draft();
  const web = draft.node("web", "Container");
  draft.recordOrigin(at(2), web.at());
  web.properties.set("image", "web:1");
  web.map("environment").set("FIRST", "a").set("SECOND", "b");
  draft.recordOrigin(at(4), web.at("properties", "environment", "FIRST"));
  draft.recordOrigin(at(5), web.at("properties", "environment", "SECOND"));
  draft.node("http", "Port");
  draft.recordOrigin(at(6), web.require("port", "http"));
  draft.policy("health", "HealthCheck", "web", { path: "/" });
  const { template } = writeTemplate(draft, []);
  const { sourceOf, sourceOfNode } = createSourceMap(draft, template);
  const lines = template.split("\n");
  const find = (text: string) => {
    const index = lines.findIndex((line) => line.includes(text));
    return sourceOf(index + 1, lines[index].indexOf(text) + 1)?.line;
  };
  deepEqual(["image", "FIRST", "SECOND", "Port", "HealthCheck", "imports"].map(find), [
    2,
    4,
    5,
    6,
    2,
    undefined,
  ]);
  equal(sourceOf(lines.findIndex((line) => line.includes("- port:")) + 1)?.line, 6);
  deepEqual(["http", "other"].map((name) => sourceOfNode(name)), [at(6), undefined]);
});
