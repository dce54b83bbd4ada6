import assert from "node:assert/strict";
import { generateCase } from "./cases/generate.ts";
import { isValid, nodesMax, nodesMin } from "./cases/rules.ts";
import { runCases } from "./run_cases.ts";
import { generateClusterCase } from "./surprises/generate.ts";

const seeds = Array.from({ length: 300 }, (_, at) => at + 1);

Deno.test("a seed always generates the same valid service of two to eight nodes", () => {
  for (const seed of seeds) {
    const generated = generateCase(seed);
    const count = Object.keys(generated.nodes).length;
    assert.deepEqual(generateCase(seed), generated);
    assert(
      isValid(generated.nodes, generated.format) && count >= nodesMin && count <= nodesMax,
      `seed ${seed}`,
    );
  }
});

Deno.test("a failure is shrunk to the parts that it needs, and printed with its commands", async () => {
  const isFaulty = ({ nodes, steps }) =>
    Object.values(nodes).some(({ type }) => type === "Software") &&
    steps.some(({ operation }) => operation === "drain");
  const player = {
    play: (generated) =>
      Promise.resolve({
        outcome: isFaulty(generated) ? "failed" : "passed",
        features: [],
        failure: isFaulty(generated)
          ? { law: "operations", kind: "drain", detail: "it stays" }
          : undefined,
        transcript: ["khutulun host drain h1"],
      }),
    close: () => Promise.resolve(),
  };
  const seed = seeds.find((each) => isFaulty(generateCase(each)));
  let output = "";
  const { counts } = await runCases([player], [seed], {
    shrinksMax: 100,
    print: (text) => output += `${text}\n`,
  });
  assert.deepEqual(counts, { passed: 0, refused: 0, failed: 1 });
  const { nodes, steps, packaging } = JSON.parse(/Case: (.*)/.exec(output)[1]);
  assert.deepEqual(Object.values(nodes).map(({ type, policies }) => [type, policies]), [[
    "Software",
    {},
  ]]);
  assert.deepEqual([steps.map(({ operation }) => operation), packaging], [["drain"], {}]);
  assert.match(output, /Law: 4\. Every operation[^]*\n {2}khutulun host drain h1\n/);
});

Deno.test("a seed always generates the same two or three services, and two to four steps", () => {
  for (const seed of seeds) {
    const generated = generateClusterCase(seed);
    assert.deepEqual(generateClusterCase(seed), generated);
    assert([2, 3].includes(Object.keys(generated.services).length), `seed ${seed}`);
    assert([2, 3, 4].includes(generated.steps.length), `seed ${seed}`);
  }
});

Deno.test("a failure of several services is shrunk to the step and the service that it needs", async () => {
  const isFaulty = ({ steps }) => steps.some(({ action }) => action.verb === "drain");
  const failure = { law: "surprises", kind: "drain", detail: "it stays" };
  const player = {
    play: (generated) =>
      Promise.resolve({
        ...isFaulty(generated) ? { outcome: "failed", failure } : { outcome: "passed" },
        ...{ features: [], transcript: [] },
      }),
    close: () => Promise.resolve(),
  };
  const seed = seeds.find((each) => isFaulty(generateClusterCase(each)));
  let output = "";
  await runCases([player], [seed], {
    law: "surprises",
    shrinksMax: 100,
    print: (text) => output += `${text}\n`,
  });
  const { services, spares, steps } = JSON.parse(/Case: (.*)/.exec(output)[1]);
  assert.deepEqual(steps.map(({ action }) => action.verb), ["drain"]);
  assert.deepEqual([Object.keys(services), spares], [[steps[0].service], {}]);
  const programs = Object.values(services[steps[0].service].programs);
  assert.deepEqual(programs.map(({ mounts, sites, uses }) => [mounts, sites, uses]), [[
    {},
    {},
    {},
  ]]);
  assert.match(output, /Law: 6\. No surprises/);
});
