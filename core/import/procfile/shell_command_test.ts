import { deepEqual, equal, ok } from "node:assert/strict";
import { type Command, convertCommand } from "./shell_command.ts";

function converted(line: string): Command {
  const command = convertCommand(line);
  ok(!("error" in command), line);
  return command;
}

Deno.test("a simple command becomes an argument list, with a reference for PORT", () => {
  const cases: readonly (readonly [string, readonly string[]])[] = [
    ["gunicorn app:app -b :$PORT # comment", ["gunicorn", "app:app", "-b", ":{{PORT}}"]],
    ['exec bin/web "-p ${PORT:-5000}"', ["bin/web", "-p {{PORT}}"]],
    ["uv run\tflask run", ["flask", "run"]],
    [`a 'b $PORT' "c\\"\\d" e\\ f '' g#h`, ["a", "b $PORT", 'c"\\d', "e f", "", "g#h"]],
    ["a '$x' '{{PORT}}' '{{!b}}' '{{.Id}}'", ["a", "$$x", "{{!PORT}}", "{{!!b}}", "{{.Id}}"]],
  ];
  for (const [line, words] of cases) deepEqual(converted(line).words, words);
});

Deno.test("any other command gets a shell, which the last program replaces if possible", () => {
  const cases: readonly (readonly [string, string, boolean])[] = [
    ["a $PORTS", "exec a $PORTS", false],
    ["a *.py 2>&1 # b; c", "exec a *.py 2>&1", false],
    ["A=1 B='x y' a", "A=1 B='x y' exec a", false],
    ["cd src&&a $(b; c) ';'", "cd src&&exec a $(b; c) ';'", false],
    ["a; exec b", "a; exec b", false],
    ["$RUN a", "exec $RUN a", false],
    ["a | b", "a | b", true],
    ["a & b", "a & b", true],
    ["while a; do b; done", "while a; do b; done", true],
    ["trap a EXIT; b", "trap a EXIT; b", true],
    ["a $(b 'c'; d)", "a $(b 'c'; d)", true],
    ["a; exit 0", "a; exit 0", true],
  ];
  for (const [line, script, keepsShell] of cases) {
    deepEqual(converted(line), { words: ["sh", "-c", script], line, keepsShell });
  }
  for (const line of ["source env.sh && a", "a &> log", "a {b,c}", "[[ -f a ]] && b"]) {
    equal(converted(line).words[0], "bash", line);
  }
});

Deno.test("a converted command prints what Bash prints for the original line", async () => {
  const run = async ([program, ...args]: readonly string[]): Promise<string> => {
    const env = { PORT: "81", X: "a  b" };
    const { stdout } = await new Deno.Command(program, { args, env, cwd: "/" }).output();
    return new TextDecoder().decode(stdout);
  };
  const lines = [
    `printf '<%s>' :$PORT "\${PORT}x" 'a  b' "c\\"\\d\\$" e\\ f '' g#h # i`,
    `printf '<%s>' $X "$X" /et* {1,2}`,
    `Y="$X" printenv Y`,
    "cd /etc && Y=$(echo 1; echo 2) printenv Y PWD",
    "false || printf %s `echo a; echo b` 2>&1",
  ];
  for (const line of lines) {
    const words = converted(line).words.map((word) => word.replaceAll("{{PORT}}", "81"));
    const expected = await run(["bash", "-c", line]);
    ok(expected !== "", line);
    equal(await run(words), expected, line);
  }
});
