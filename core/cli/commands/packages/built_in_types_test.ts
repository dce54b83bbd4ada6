import assert from "node:assert/strict";
import {
  type FakeCliOptions,
  runInMemory,
} from "../../../../tests/support/cli/fake_environment.ts";
import { readBuiltInProfiles } from "../../../../scripts/docs/reference/built_in_profiles.ts";
import type { Connection } from "../../../api/mod.ts";
import { formatProblem, problem, type ProblemCode, ProblemError } from "../../../base/mod.ts";
import { compile, findProfiles, memoryFiles, ToscaFileCache } from "../../../tosca/mod.ts";
import { BuiltInTypes } from "./built_in_types.ts";
import { formatType } from "./format_type.ts";
import { isKhutulunType, khutulunProfile, withRealisticExample } from "./type_examples.ts";

const files = readBuiltInProfiles();

/** Runs a command whose requests to the agent fail with this problem code. */
function run(
  line: string,
  world: FakeCliOptions = {},
  code: ProblemCode = "API_AGENT_NOT_RUNNING",
) {
  const fetch = () => Promise.reject(new ProblemError(problem(code, { what: "No agent" })));
  const connection = { fetch, close() {} } as unknown as Connection;
  const profiles = () => Promise.resolve(files);
  return runInMemory(line.split(" "), { connection, profiles, ...world });
}

Deno.test("without a cluster, type list and type show use the built-in profiles", async () => {
  const list = await run("type list --kind policy -o name");
  assert.equal(list.code, 0);
  assert.match(list.stdout, /^org\.khutulun:1\.0::Backup$/m);
  assert.match(list.stderr, /only built-in types are shown/);
  const { profile, kind } = JSON.parse((await run("type show Port -o json")).stdout);
  assert.deepEqual([profile, kind], ["org.khutulun:1.0", "node"]);
  const shown = async (name: string): Promise<string> =>
    JSON.parse((await run(`type show ${name} -o json`)).stdout).profile;
  assert.equal(await shown("Process"), khutulunProfile);
  assert.equal(await shown("org.khutulun:1.0::Process"), "org.khutulun:1.0");
  assert.equal(await shown("org.khutulun:1.1::Port"), "org.khutulun:1.0");
  assert.match((await run("type show Backup")).stdout, /targets: \[data\]/);
  const unknown = await run("type show Proces");
  assert.equal(unknown.code, 4);
  assert.match(unknown.stderr, /Did you mean "Process"/);
});

Deno.test("type commands fail if the host's agent is down or a remote cluster is unreachable", async () => {
  const members: FakeCliOptions[] = [
    { files: { "/etc/khutulun/agent.yaml": "" } },
    { files: { "/home/ann/.config/khutulun/agent.yaml": "" }, env: { HOME: "/home/ann" } },
    { files: { "/lab/etc/agent.yaml": "" }, env: { KHUTULUN_ROOT: "/lab" } },
  ];
  for (const line of ["type list", "type show Port"]) {
    const runs = [...members.map((each) => run(line, each)), run(line, {}, "API_UNREACHABLE")];
    for (const { code, stdout } of await Promise.all(runs)) {
      assert.deepEqual([code, stdout], [6, ""], line);
    }
  }
});

Deno.test("every Khutulun node and policy type shows all properties, and a realistic example that compiles", async () => {
  const types = new BuiltInTypes(files);
  const profiles = [...files.values()].flatMap((each) => findProfiles(each));
  const sources = { profiles, cache: new ToscaFileCache(), entry: "example.yaml" };
  for (const { profile, kind, name } of await types.list()) {
    if (!isKhutulunType({ profile }) || kind !== "node" && kind !== "policy") continue;
    const generated = await types.show(name, kind);
    const type = withRealisticExample(generated);
    const example = type.example!;
    assert.notEqual(example, generated.example, `add ${name} to type_examples.yaml`);
    assert.ok(example.includes(name), example);
    const { problems } = await compile({
      ...sources,
      files: memoryFiles(new Map([[sources.entry, example]])),
      findArtifact: () => Promise.resolve({}),
    });
    assert.deepEqual(problems.map((each) => formatProblem(each)), [], example);
    const text = formatType(type, (_style, words) => words, false);
    for (const property of type.properties) {
      assert.ok(text.includes(`\n  ${property.name} `), `${name}.${property.name}`);
      assert.ok(property.description, `${name}.${property.name} has no description`);
    }
  }
});
