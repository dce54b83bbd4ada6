import assert from "node:assert/strict";
import { runInMemory } from "../../../tests/support/cli/fake_environment.ts";
import { findCommand } from "./find_command.ts";
import { loadRoutes } from "../routes.ts";

const routes = await loadRoutes();

Deno.test("findCommand() returns the length of a command's name and its usage lines", () => {
  assert.partialDeepStrictEqual(findCommand(routes, ["seed", "extra"]), {
    words: 1,
    usages: ["seed"],
  });
  assert.partialDeepStrictEqual(findCommand(routes, ["cluster", "token", "revoke", "x"]), {
    words: 3,
    usages: ["cluster token revoke ID"],
  });
  assert.equal(findCommand(routes, ["host", "label", "vm"])?.usages.length, 2);
  for (const words of [[], ["service"], ["nonsense"], ["service", "nonsense"]]) {
    assert.equal(findCommand(routes, words), undefined);
  }
});

Deno.test("a usage error refers to the help or usage line of the command that was typed", async () => {
  const cases: [string, RegExp, RegExp][] = [
    ["service exec clock clock-0", /An argument is missing/, /exec \[-it\] NAME INSTANCE -- /],
    ["service show", /argument NAME is missing/, /Usage: khutulun service show NAME\n/],
    [
      "host label vm",
      /An argument is missing/,
      /LABEL=VALUE\.\.\., or khutulun host label HOST LAB/,
    ],
    [
      "cluster token create --ttl x",
      /Invalid value for --ttl: "x"/,
      /khutulun cluster token create --h/,
    ],
    [
      "seed extra",
      /Unexpected argument "extra": the command takes none/,
      /See: khutulun seed --help\n/,
    ],
    ["service list -n A_", /Invalid value for --namespace/, /khutulun service list --help/],
    ["--nope", /There is no option "--nope"/, /See: khutulun --help\n/],
    ["--context", /--context needs a value/, /See: khutulun --help\n/],
  ];
  for (const [line, what, fix] of cases) {
    const { code, stderr } = await runInMemory(line.split(" "));
    assert.equal(code, 2, line);
    assert.match(stderr, what);
    assert.match(stderr, fix);
  }
});
