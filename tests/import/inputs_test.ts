import { deepEqual, equal } from "node:assert/strict";
import { convert } from "./convert.ts";

const web = (lines: string) =>
  `services:\n  web:\n    image: a/b:1\n    ${lines.replaceAll("\n", "\n    ")}\n`;

Deno.test("import: a variable becomes an input, with its current value as the default", async () => {
  const { node, inputDefinitions, notes } = await convert({
    "compose.yaml": `x-labels: &labels { site: "\${SITE}" }
services:
  web:
    image: a/b:\${TAG:-1}
    command: [serve, "--site=\${SITE}"]
    labels: *labels
    ports: ["\${PORT}:80"]
    environment: { URL: "http://\${SITE}:\${PORT}/" }`,
    ".env": "SITE=shop.test\nPORT=8080\n",
  }, { environment: new Map([["TAG", "2"]]) });
  deepEqual(inputDefinitions, {
    TAG: { type: "string", default: "2" },
    SITE: { type: "string", default: "shop.test" },
    PORT: { type: "integer", default: 8080 },
  });
  const [site, port] = [{ $get_input: "SITE" }, { $get_input: "PORT" }];
  deepEqual(node.web.properties.environment, {
    URL: { $concat: ["http://", site, ":", { $text: [port] }, "/"] },
  });
  deepEqual([node.web.properties.labels, node.http.properties.port, notes], [{ site }, port, []]);
});

Deno.test("import: a variable is substituted without a note if an input would change its meaning", async () => {
  const cases: Readonly<Record<string, string>> = {
    "a place without inputs": "user: $X",
    "a command that is split into words": "command: run $X",
    "a part of a split value": "ports: ['$PAIR']",
    "an alternative": "labels: { a: '${X:+on}' }",
    "another variable's value": "labels: { a: $Y }",
    "a file name": "env_file: $X.env",
    "an env file": "env_file: uses.env",
  };
  for (const [name, lines] of Object.entries(cases)) {
    const { node, inputDefinitions, notes } = await convert({
      "compose.yaml": web(`environment: { A: $X, B: $PAIR }\n${lines}`),
      ".env": `X=7\nPAIR=81:80\n${lines.includes("$Y") ? "Y=$X" : ""}`,
      "7.env": "",
      "uses.env": "C=$X",
    });
    const [variable, key, value] = lines.includes("PAIR")
      ? ["PAIR", "B", "81:80"]
      : ["X", "A", "7"];
    const environment = node.web.properties.environment as Record<string, unknown>;
    deepEqual([inputDefinitions[variable], environment[key], notes], [undefined, value, []], name);
  }
  const { node } = await convert(web("environment: { A: '${X:-1}', B: '${X:-2}' }"));
  deepEqual(node.web.properties.environment, { A: "1", B: "2" });
});

Deno.test("import: a required variable without a value is a required input, or else a lost note", async () => {
  const placed = await convert(web("ports: ['${PORT:?the port}:80']\nlabels: { a: '${SITE:?}' }"));
  deepEqual(placed.inputs, ["PORT", "SITE"]);
  deepEqual(placed.inputDefinitions.PORT, { type: "integer", description: "the port" });
  deepEqual(placed.noteKeys, ["decide required-variable"]);
  const misplaced = await convert(web("user: ${USER_ID:?}"));
  deepEqual([misplaced.inputs, misplaced.noteKeys], [[], ["lost required-variable"]]);
});

Deno.test("import: a service of an inactive profile has no instances, and never blocks a deploy", async () => {
  const text = `services:
  debug: { image: "a/b:1", profiles: [debug] }
  tool: { image: "a/b:1", profiles: [tools], labels: { a: "\${DB_PASSWORD}" } }
  helper: { image: "a/b:1", profiles: [tools], depends_on: [tool] }
  web: { image: "a/b:1" }`;
  const files = { "compose.yaml": text, ".env": "DB_PASSWORD=hunter22" };
  const inactive = await convert(files);
  deepEqual(Object.keys(inactive.node), ["net", "debug", "web"]);
  deepEqual(inactive.node.debug.count, { $get_input: "debug" });
  deepEqual(inactive.noteKeys, ["decide inactive-profile", "decide inactive-profile"]);
  equal(inactive.template.includes("hunter22"), false);
  const active = await convert(files, { profiles: ["tools"] });
  deepEqual([active.node.tool.count, active.noteKeys], [undefined, ["lost clear-text-password"]]);
});
