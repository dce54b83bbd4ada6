import { deepEqual, doesNotMatch, equal, match, ok } from "node:assert/strict";
import { runInMemory } from "../../tests/support/cli/fake_environment.ts";
import { fakeAgent, serveInMemory } from "../../tests/support/fake_agent.ts";
import { fail, type Message, message, problem, suggest, withParts } from "../base/mod.ts";
import { checkTime } from "../trust/authority.ts";
import { renderSuggestions, withScope } from "./render/suggested_commands.ts";
import { loadRoutes } from "./routes.ts";
import { scopeOptions } from "./scoped_commands.ts";

Deno.test("a suggested command gets only the options that it accepts and lacks, and that its target uses", () => {
  for (
    const [scope, command, target, expected = command] of [
      [{ context: "b" }, "host lost h2", undefined, "--context b host lost h2"],
      [
        { root: "/a b", namespace: "t" },
        "data purge --confirm",
        undefined,
        "data purge --root '/a b' --namespace t --confirm",
      ],
      [{ root: "/r" }, "leave", "host"],
      [{ context: "short" }, "context create NAME", "host"],
      [{ context: "ann" }, "namespace confine shop", "administrator"],
      [{ namespace: "t" }, "service deploy front library/front", "defaultNamespace"],
      [{ namespace: "t" }, "why t/shop"],
      [{ namespace: "t" }, "secret list -n u"],
      [
        { namespace: "t" },
        "service exec a b -- head -n 1",
        undefined,
        "service exec --namespace t a b -- head -n 1",
      ],
      [{ namespace: "t" }, "host list"],
      [{ context: "b" }, "leave"],
      [{ context: "b", root: "/r" }, "--context wall dashboard"],
      [{ context: "b", root: "/r" }, "version"],
    ] as const
  ) equal(withScope({ scope }, command, target), expected);
});

Deno.test("a command in plain text stays unchanged, and one more line names the options that it omits", () => {
  const env = { scope: { context: "b", namespace: "t" } };
  const rendered = (fix: Message): string => {
    const once = renderSuggestions(env, problem("AGENT_MOVE", { what: "Cannot", fix }));
    deepEqual(renderSuggestions(env, once), once);
    return once.fix;
  };
  equal(
    rendered("See: khutulun why shop; or: khutulun doctor."),
    "See: khutulun why shop; or: khutulun doctor.\n" +
      "Note: you used --context b --namespace t, which the suggested command omits",
  );
  equal(
    rendered(message("Run khutulun doctor, then ", suggest("host list"))),
    "Run khutulun doctor, then khutulun --context b host list\n" +
      "Note: you used --context b, which the suggested command omits",
  );
  for (
    const fix of [
      "Wait",
      "On h2: khutulun leave. See journalctl -u khutulun and /bin/khutulun doctor",
    ]
  ) {
    equal(rendered(fix), fix);
  }
  const forOthers = message("Ask for: ", suggest("namespace confine t", "administrator"));
  equal(rendered(forOthers), "Ask for: khutulun namespace confine t");
});

/** Returns a function that runs a command against an agent that suggests `fix` in errors, views and event streams. */
function withAgentFix(fix: Message): (line: string, env?: object) => Promise<string> {
  const agent = fakeAgent({
    why: () =>
      Promise.resolve(
        withParts({ subject: "hello", phase: "failed", lines: ["It failed"], events: [], fix }),
      ),
    services: {
      list: () => fail("AGENT_MOVE", { what: "Cannot", fix }),
      logs: () => fail("AGENT_MOVE", { what: "Cannot", fix }),
      outputs: () => Promise.resolve({ fix: String(fix) }),
    },
  });
  return async (line, env = {}) => {
    const { stdout, stderr } = await runInMemory(line.split(" "), {
      connection: serveInMemory(agent),
      contexts: { b: serveInMemory(agent) },
      env,
    });
    return stdout + stderr;
  };
}

const commands = ["service list", "service logs hello", "why hello", "why hello -o json"];

Deno.test("an agent's fix keeps the context or root in errors, text and JSON, and a user's value is unchanged", async () => {
  const fix = "khutulun service delete hello --purge";
  const run = withAgentFix(suggest("service delete hello --purge"));
  for (const command of commands) {
    const remote = await run(`--context b ${command}`);
    ok(remote.includes("khutulun --context b service delete hello"), remote);
    ok(!remote.includes("Note:"), remote);
    ok((await run(`${command} --root /r`)).includes("delete --root /r hello"), command);
    ok((await run(command, { KHUTULUN_ROOT: "/r" })).includes("delete --root /r hello"), command);
  }
  equal(await run("service output hello fix --root /r"), `${fix}\n`);
  deepEqual(JSON.parse(await run("service output hello -o json --root /r")), { fix });
});

Deno.test("the plain fix of an older agent is printed unchanged, with one note about the context", async () => {
  const fix = "khutulun service delete hello --purge";
  const run = withAgentFix(fix);
  for (const command of commands) {
    const remote = await run(`--context b ${command}`);
    ok(remote.includes(fix), remote);
    equal(remote.split("Note: you used --context b,").length, 2, remote);
    ok(!(await run(command)).includes("Note:"), command);
  }
  equal(await run("service output hello fix --root /r"), `${fix}\n`);
});

Deno.test("the fix for an expired context does not use that context", async () => {
  const list = () => checkTime({ name: "short", notBeforeMs: 0, notAfterMs: 1 }, 2);
  const { stderr } = await runInMemory(["--context", "short", "service", "list"], {
    contexts: { short: serveInMemory(fakeAgent({ services: { list } })) },
  });
  match(stderr, /TRUST_CERTIFICATE_EXPIRED[^]*khutulun context create/);
  doesNotMatch(stderr, /--context/);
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
