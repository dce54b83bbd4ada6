import { equal } from "node:assert/strict";
import { Float } from "../../../base/mod.ts";
import { Call, Scalar, type Value } from "../../../clout/mod.ts";
import { formatToscaValue } from "./format_value.ts";

Deno.test("formatToscaValue() formats values in template syntax", () => {
  const cases: readonly (readonly [Value, string])[] = [
    ['a "b"', '"a \\"b\\""'],
    [5n, "5"],
    [new Float(1.5), "1.5"],
    [new Scalar(10n, "s"), "10 s"],
    [null, "null"],
    [[1n, "x", []], '[1, "x", []]'],
    [new Map<string, Value>([["a", true], ["b", new Map()]]), '{ "a": true, "b": {} }'],
  ];
  for (const [value, text] of cases) equal(formatToscaValue(value), text);
  equal(formatToscaValue(new Call("f", [1n])).includes("f"), true);
});
