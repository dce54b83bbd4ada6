import assert from "node:assert/strict";
import { parseArguments, type Usage } from "./read_arguments.ts";

const usage = {
  task: "deno task greet",
  about: "Prints greetings.",
  options: {
    loud: { about: "prints in capitals" },
    from: { value: "NAME", about: "names the sender" },
    count: { value: "N", range: [1, 9], about: "sets the number" },
    pause: {
      value: "S",
      range: [0, Infinity],
      requires: "count",
      about: "waits between greetings",
    },
    brief: { about: "prints one word", conflictsWith: ["loud"] },
  },
  words: { name: "PART", about: "a part of a name", max: 2 },
  forms: [["--burn", "deletes all greetings"]],
} as const satisfies Usage;

Deno.test("parseArguments() returns typed option values, and positional arguments in order", () => {
  const args = ["b", "--loud", "--from", "x", "--count=3", "--pause", "0", "--", "--a"];
  assert.deepEqual(parseArguments(usage, args), {
    values: { loud: true, from: "x", count: 3, pause: 0, brief: false },
    words: ["b", "--a"],
  });
  assert.deepEqual(parseArguments(usage, []), {
    values: { loud: false, from: undefined, count: undefined, pause: undefined, brief: false },
    words: [],
  });
});

Deno.test("parseArguments() returns a one-line error for each kind of invalid argument", () => {
  const cases: readonly (readonly [args: string[], why: string])[] = [
    [["--lout"], 'unknown option "--lout" (did you mean "--loud"?)'],
    [["--toString"], 'unknown option "--toString"'],
    [["-x"], 'unknown option "-x"'],
    [["--burn"], 'unknown option "--burn"'],
    [["--loud=very"], 'option "--loud" takes no value'],
    [["--from"], 'option "--from" requires NAME'],
    [["--from="], 'option "--from" requires NAME'],
    [["--count", "x"], 'option "--count" requires an integer from 1 to 9, not "x"'],
    [["--count", "10"], 'option "--count" requires an integer from 1 to 9, not "10"'],
    [["--count", "--loud"], 'option "--count" requires an integer from 1 to 9, not "--loud"'],
    [
      ["--count", "1", "--pause=-1"],
      'option "--pause" requires an integer of at least 0, not "-1"',
    ],
    [["--pause", "1"], 'option "--pause" requires "--count"'],
    [["--brief", "--loud"], 'option "--brief" cannot be combined with "--loud"'],
    [["a", "b", "c"], 'unexpected argument "c"'],
  ];
  for (const [args, wrong] of cases) assert.deepEqual(parseArguments(usage, args), { wrong });
  const none = { task: "deno task none", about: "Takes nothing." };
  assert.deepEqual(parseArguments(none, ["a"]), { wrong: 'unexpected argument "a"' });
});

Deno.test("parseArguments() returns the help if --help appears anywhere before --", () => {
  const help = [
    "Usage: deno task greet [--loud] [--from NAME] [--count N] [--pause S] [--brief] [PART…]",
    "",
    "Prints greetings.",
    "",
    "  --loud       prints in capitals",
    "  --from NAME  names the sender",
    "  --count N    sets the number",
    "  --pause S    waits between greetings",
    "  --brief      prints one word",
    "  PART         a part of a name",
    "  --help       prints this help",
    "",
    "Or:",
    "  deno task greet --burn  deletes all greetings",
  ].join("\n");
  assert.deepEqual(parseArguments(usage, ["--help"]), { help });
  assert.deepEqual(parseArguments(usage, ["a", "--wrong", "-h"]), { help });
  assert.deepEqual(parseArguments(usage, ["--", "--help"]), {
    values: { loud: false, from: undefined, count: undefined, pause: undefined, brief: false },
    words: ["--help"],
  });
});

Deno.test("parseArguments() accepts only the allowed values of an option", () => {
  const moody = {
    task: "deno task greet",
    about: "Prints greetings.",
    options: { mood: { value: "merry|sad", oneOf: ["merry", "sad"], about: "how they are" } },
  } as const satisfies Usage;
  assert.deepEqual(parseArguments(moody, ["--mood", "sad"]), {
    values: { mood: "sad" },
    words: [],
  });
  assert.deepEqual(parseArguments(moody, ["--mood", "glad"]), {
    wrong: 'option "--mood" requires one of merry, sad, not "glad"',
  });
});
