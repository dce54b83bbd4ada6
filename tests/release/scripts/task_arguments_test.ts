import assert from "node:assert/strict";

const root = new URL("../../..", import.meta.url).pathname;
const tasks = JSON.parse(await Deno.readTextFile(`${root}deno.json`)).tasks as Record<
  string,
  string
>;
/** The tasks that run a script of this repository, each with its script and its fixed arguments. */
const scripts = Object.entries(tasks).flatMap(([name, command]) => {
  const [, script, word] = command.match(/^deno run -A (\S+\.ts)(?: (\w+))?$/) ?? [];
  return script === undefined ? [] : [{ name, script, args: word ? [word] : [] }];
});

Deno.test("every script task prints its usage with --help", async () => {
  assert.deepEqual(
    Object.keys(tasks).filter((task) => !scripts.some(({ name }) => name === task)),
    ["check"],
  );
  for (const { name, script, args } of scripts) {
    const { code, stdout, stderr } = await runScript(script, ...args, "--help");
    assert.match(stdout, new RegExp(`^Usage: deno task ${name}( |\n)`), name);
    assert.match(stdout, /--help +prints this/, name);
    assert.deepEqual({ code, stderr }, { code: 0, stderr: "" }, name);
  }
});

Deno.test("every script task rejects an unknown option before doing any work", async () => {
  for (const { name, script, args } of scripts) {
    assert.deepEqual(await runScript(script, ...args, "--hlep"), {
      code: 2,
      stdout: "",
      stderr: `deno task ${name}: unknown option "--hlep" (did you mean "--help"?); ` +
        `see deno task ${name} --help\n`,
    });
  }
});

Deno.test("tasks reject invalid arguments with a one-line error and exit code 2", async () => {
  const cases: readonly (readonly [script: string, args: string[], why: RegExp])[] = [
    [
      "scripts/bench/runner/main.ts",
      ["store:", "strore"],
      /: no benchmark has "strore" in its name \(topics: .*store/,
    ],
    [
      "scripts/release/compile.ts",
      ["sparc"],
      /: unknown architecture "sparc" \(supported: x86_64, aarch64\)/,
    ],
    ["scripts/release/package.ts", ["--key", "me"], /: option "--key" requires "--repository"/],
    [
      "scripts/release/package.ts",
      ["--repository", "x", "--format", "rpm"],
      /: APT cannot read \.rpm files/,
    ],
    ["scripts/dev/demo.ts", ["keep"], /: unexpected argument "keep"/],
    [
      "scripts/test_run/run_tests.ts",
      ["core/nowhere"],
      /: there is no test file at "core\/nowhere"/,
    ],
    ["scripts/sim/sim.ts", ["--minutes", "10"], /: option "--minutes" requires "--hosts"/],
    ["tests/lab/lab.ts", ["cluster_lots"], /: no scenario .* "cluster_lots" .*mean "cluster_loss"/],
    ["tests/lab/lab.ts", ["--debian", "11"], /: option "--debian" requires one of 12, 13, both, /],
    ["tests/lab/lab.ts", ["--boot", "12"], /lab --boot: 1 to 5 hosts can be booted, not "12"/],
    ["tests/lab/lab.ts", ["--enter", "h1"], /lab --enter: which host\? RUN\/HOST/],
    ["tests/lab/lab.ts", ["--remove", "all"], /lab --remove: a run has a number, not "all"/],
    ["tests/lab/lab.ts", ["--bench", "strore"], /lab --bench: no benchmark has "strore"/],
  ];
  for (const [script, args, why] of cases) {
    const { code, stdout, stderr } = await runScript(script, ...args);
    assert.match(stderr, why);
    assert.equal(stderr.trimEnd().split("\n").length, 1, stderr);
    assert.deepEqual({ code, stdout }, { code: 2, stdout: "" }, stderr);
  }
});

async function runScript(script: string, ...args: readonly string[]) {
  const { code, stdout, stderr } = await new Deno.Command(Deno.execPath(), {
    args: ["run", "-A", "--quiet", script, ...args],
    cwd: root,
    env: { NO_COLOR: "1" },
    stdin: "null",
  }).output();
  const text = (bytes: Uint8Array) => new TextDecoder().decode(bytes);
  return { code, stdout: text(stdout), stderr: text(stderr) };
}
