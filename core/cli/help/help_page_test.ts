import assert from "node:assert/strict";
import type { Command, RouteMap } from "@stricli/core";
import { runInMemory } from "../../../tests/support/cli/fake_environment.ts";
import type { CliContext } from "../parser/command.ts";
import { loadRoutes } from "../routes.ts";
import type { UsageParameters } from "../parser/usage.ts";

const routes = await loadRoutes();

interface Found {
  readonly words: readonly string[];
  readonly target: Command<CliContext> | RouteMap<CliContext>;
}

/** Returns every command and group, including the root. */
function all(target: Found["target"] = routes, words: readonly string[] = []): Found[] {
  const inner = "getAllEntries" in target ? target.getAllEntries() : [];
  return [
    { words, target },
    ...inner.flatMap((each) => all(each.target, [...words, each.name["convert-camel-to-kebab"]])),
  ];
}

async function helpOf(words: readonly string[], columns: number): Promise<string> {
  const env = { COLUMNS: String(columns) };
  return (await runInMemory([...words, "--help"], { env })).stdout;
}

const wordsIn = (text: string) => text.split(/\s+/).join(" ");

Deno.test("help wraps to any terminal width without breaking or losing a word", async () => {
  for (const { words } of all()) {
    const whole = wordsIn(await helpOf(words, 10_000));
    for (const columns of [60, 80, 100, 200]) {
      const text = await helpOf(words, columns);
      assert.equal(wordsIn(text), whole);
      const long = text.split("\n").find((line) => line.length > columns);
      assert.equal(long, undefined, `${words.join(" ")} at ${columns}`);
    }
  }
});

Deno.test("help paragraphs use the full line width", async () => {
  for (const { words } of all()) {
    const [, , ...blocks] = (await helpOf(words, 80)).trim().split("\n\n");
    const paragraphs = blocks.filter((each) => !/^[A-Z ]+\n/.test(each));
    for (const lines of paragraphs.map((each) => each.split("\n"))) {
      const short = lines.slice(0, -1).filter((line, at) =>
        `${line} ${lines[at + 1].split(" ")[0]}`.length <= 80
      );
      assert.deepEqual(short, [], words.join(" "));
    }
  }
});

Deno.test("wrapped option descriptions in the help are indented to their column", async () => {
  const text = await helpOf(["service", "deploy"], 60);
  assert.match(text, /\n {6}--plan FILE {15}Deploy a plan from service\n {32}plan --save; /);
});

Deno.test("help descriptions of commands and options use the imperative mood", () => {
  // Matches third-person verbs such as "Shows" and "Lists", but not "Pass" or "Address".
  const isTelling = (brief: string) => /^[A-Z][a-z]*[^s\W]s\b/.test(brief);
  for (const { words, target } of all()) {
    const { flags = {} } = "parameters" in target ? target.parameters as UsageParameters : {};
    const briefs = [target.brief, ...Object.values(flags).map(({ brief = "" }) => brief)];
    assert.deepEqual(briefs.filter(isTelling), [], words.join(" "));
  }
});
