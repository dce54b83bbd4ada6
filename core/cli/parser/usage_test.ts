import assert from "node:assert/strict";
import { runInMemory } from "../../../tests/support/cli/fake_environment.ts";
import { usageOf, type UsageParameters } from "./usage.ts";

Deno.test("a flat command list shows the same usage lines as the help of its commands", async () => {
  for (const group of ["data", "host", "cluster token"]) {
    const usageLines = async (words: string) => {
      const { stdout } = await runInMemory([...words.split(" "), "--help"]);
      return stdout.split("\n\n")[0].split("\n").slice(1).filter((line) =>
        !line.endsWith("--help")
      );
    };
    const shown = await usageLines(group);
    const names = [
      ...new Set(shown.map((line) => line.trim().split(" ")[group.split(" ").length + 1])),
    ];
    const own: string[] = [];
    for (const name of names) own.push(...await usageLines(`${group} ${name}`));
    assert.deepEqual(shown, own);
    assert.ok(shown.every((line) => !/[<>]|WORD/.test(line)), shown.join("\n"));
  }
});

Deno.test("usageOf() lists all arguments and the required options", () => {
  const parameter = { placeholder: "NODE" };
  const cases: [UsageParameters, string][] = [
    [{}, ""],
    [{ positional: { kind: "tuple", parameters: [parameter] } }, "NODE"],
    [
      { positional: { kind: "tuple", parameters: [parameter, { ...parameter, optional: true }] } },
      "NODE [NODE]",
    ],
    [{ positional: { kind: "array", parameter } }, "[NODE...]"],
    [{ positional: { kind: "array", minimum: 1, parameter } }, "NODE..."],
    [
      {
        flags: {
          to: { kind: "parsed", placeholder: "FILE" },
          sure: { kind: "boolean" },
          lines: { kind: "parsed", default: "5" },
          wait: { kind: "boolean", optional: true },
        },
      },
      "--to FILE --sure",
    ],
  ];
  for (const [parameters, usage] of cases) assert.equal(usageOf(parameters), usage);
});
