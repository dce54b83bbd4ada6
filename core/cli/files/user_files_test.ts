import assert from "node:assert/strict";
import { fakeAgent, serveInMemory } from "../../../tests/support/fake_agent.ts";
import { runInMemory } from "../../../tests/support/cli/fake_environment.ts";
import type { CliEnvironment } from "../environment.ts";
import { awaitWrite, readFile } from "./user_files.ts";
import { ProblemError } from "../../base/mod.ts";

function systemError(code: string): Error {
  return Object.assign(new Error("as the system says it"), { code });
}

Deno.test("readFile() and awaitWrite() translate system errors into a reason and a fix", async () => {
  const cases: [string, RegExp, RegExp][] = [
    ["ENOENT", /no such file$/, /no such folder$/],
    ["EISDIR", /is a folder/, /is a folder/],
    ["EACCES", /may not read it/, /may not write it/],
    ["ENOSPC", /is full/, /is full/],
    ["EEXIST", /exists already/, /exists already/],
    ["EWHATEVER", /as the system says it/, /as the system says it/],
  ];
  const isOf = (why: RegExp) => (error: unknown) => {
    assert.ok(error instanceof ProblemError);
    assert.equal(error.problem.code, "CLI_FILE");
    assert.match(error.problem.why ?? "", why);
    assert.ok(error.problem.fix);
    return true;
  };
  for (const [code, reading, writing] of cases) {
    const files = { read: () => Promise.reject(systemError(code)) };
    await assert.rejects(readFile({ files } as unknown as CliEnvironment, "x"), isOf(reading));
    await assert.rejects(awaitWrite("x", Promise.reject(systemError(code))), isOf(writing));
  }
});

Deno.test("the error for an unreadable file names the file and its purpose", async () => {
  const cases: [string, RegExp][] = [
    ["join @token", /what: Cannot read the token from "token"/],
    ["context add laptop.json", /what: Cannot read "laptop\.json"/],
    ["secret set db --file pw", /what: Cannot read "pw"/],
    ["service deploy hello tiny --inputs in.yaml", /what: Cannot read the inputs file "in\.yaml"/],
    ["service deploy hello --plan p.json", /what: Cannot read the plan "p\.json"[^]*--save FILE/],
  ];
  for (const [line, expected] of cases) {
    const { code, stderr } = await runInMemory(line.split(" "), {
      connection: serveInMemory(fakeAgent({})),
    });
    assert.equal(code, 3, line);
    assert.match(stderr, /^CLI_FILE\n/);
    assert.match(stderr, expected);
    assert.match(stderr, / {2}why: .*\n {2}fix: /);
  }
});

Deno.test("service deploy --plan rejects a file that is not a plan with a clear message", async () => {
  for (const text of ["\x7fELF", "{}", "null"]) {
    const { code, stderr } = await runInMemory(["service", "deploy", "hello", "--plan", "p"], {
      connection: serveInMemory(fakeAgent({})),
      files: { p: text },
    });
    assert.equal(code, 3);
    assert.match(stderr, /why: {2}The file is not a plan, or is incomplete/);
  }
});
