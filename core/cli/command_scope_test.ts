import { deepEqual, equal, ok } from "node:assert/strict";
import { runInMemory } from "../../tests/support/cli/fake_environment.ts";
import { fakeAgent, serveInMemory } from "../../tests/support/fake_agent.ts";
import { fail } from "../base/mod.ts";
import { qualifyCommands } from "./render/suggested_commands.ts";
import { loadRoutes } from "./routes.ts";
import { findScopeOptions, scopeOptions } from "./scoped_commands.ts";

Deno.test("a suggested command gets only the options that it accepts and lacks", () => {
  for (
    const [scope, text, expected = text] of [
      [
        { context: "b" },
        "Run khutulun doctor; or: khutulun host lost h2 --confirm.",
        "Run khutulun --context b doctor; or: khutulun --context b host lost h2 --confirm.",
      ],
      [
        { root: "/a b", namespace: "t" },
        "khutulun data purge --confirm",
        "khutulun data purge --root '/a b' --namespace t --confirm",
      ],
      [{ root: "/r" }, "khutulun leave there; khutulun cluster token create on one of its hosts"],
      [{ context: "ann" }, "Ask an administrator to run: khutulun namespace confine shop"],
      [
        { context: "ann" },
        "  fix:  Ask an administrator to run:\n        khutulun namespace confine shop",
      ],
      [{ namespace: "t" }, "khutulun why t/shop, khutulun secret list -n u, khutulun host list"],
      [
        { context: "b" },
        "On h2: khutulun leave. See journalctl -u khutulun and /bin/khutulun doctor",
      ],
      [{ context: "b", root: "/r" }, "khutulun --context wall dashboard; khutulun version"],
    ] as const
  ) equal(qualifyCommands(text, scope, findScopeOptions), expected);
});

Deno.test("an agent's fix keeps the context or root in errors, text and JSON, and a user's value is unchanged", async () => {
  const fix = "khutulun service delete hello --purge";
  const agent = fakeAgent({
    why: () =>
      Promise.resolve({ subject: "hello", phase: "failed", lines: ["It failed"], events: [], fix }),
    services: {
      list: () => fail("AGENT_MOVE", { what: "Cannot", fix }),
      outputs: () => Promise.resolve({ fix }),
    },
  });
  const run = async (line: string, env = {}) => {
    const { stdout, stderr } = await runInMemory(line.split(" "), {
      connection: serveInMemory(agent),
      contexts: { b: serveInMemory(agent) },
      env,
    });
    return stdout + stderr;
  };
  for (const command of ["service list", "why hello", "why hello -o json"]) {
    ok(
      (await run(`--context b ${command}`)).includes("khutulun --context b service delete hello"),
      command,
    );
    ok((await run(`${command} --root /r`)).includes("delete --root /r hello"), command);
    ok((await run(command, { KHUTULUN_ROOT: "/r" })).includes("delete --root /r hello"), command);
  }
  equal(await run("service output hello fix --root /r"), `${fix}\n`);
  deepEqual(JSON.parse(await run("service output hello -o json --root /r")), { fix });
});

Deno.test("scoped_commands.ts lists exactly the commands with the option --root", async () => {
  const declared = new Map();
  const visit = (target, words) => {
    for (const each of target.getAllEntries?.() ?? []) {
      visit(each.target, [...words, each.name.original]);
    }
    const options = ["root", "namespace"].filter((name) => target.parameters?.flags?.[name]);
    if (options.includes("root")) declared.set(words.join(" "), options);
  };
  visit(await loadRoutes(), []);
  deepEqual(scopeOptions, declared);
});
