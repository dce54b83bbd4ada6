import assert from "node:assert/strict";
import { findScopedCommand } from "../../core/cli/scoped_commands.ts";
import { walkFiles } from "../lib/walk_files.ts";

const root = new URL("../..", import.meta.url).pathname;

/**
 * Matches code that searches a human-readable message: `/is lost/.test(why)`, `fix.match(/…/)`, `what.includes(id)`.
 */
const messageSearch =
  /\/[a-z]*\.(?:test|exec)\([^)]*\b(?:why|what|fix|reason|sentence)\b|\b(?:why|what|fix|reason|sentence)\)?\??\.(?:match|matchAll|search|includes|startsWith|endsWith)\(/;

/** Matches code that changes a finished message: `fix.replace(…)`, `inTerms(why).replaceAll(…)`. */
const messageRewrite = /\b(?:why|what|fix|reason|message|sentence)[)!?]*\.replace(?:All)?\(/;

/** Captures a regular expression, or the string that is searched for or replaced. */
const searchPattern =
  /(?:^|[(\[,=:!&|?]|return)\s*\/((?:\\.|[^/*\\])(?:\\.|[^/\\])*)\/[a-z]*(?=[.,;)\]]|$)|\.(?:replace|replaceAll|includes|startsWith|endsWith|split|indexOf)\(["'`]([^"'`]+)/g;

/** The operating system's errors, which the product both recognises and quotes. */
const systemError =
  /no space left|file system|too many open files|no route to host|network is unreachable/;

/** Captures the words after the program's name in a text. */
const plainCommand = /(?:(?:(?<![\w./-])|\\n)khutulun|\$\{(?:env\.)?program\}) ([a-z][a-z -]*)/g;

/** The files that may name a command as plain text, with the reason. */
const plainCommandFiles: readonly (readonly [RegExp, string])[] = [
  [/^core\/cli\/(.*routes|help\/.*)\.ts$/, "help is the same in every context"],
  [/^core\/base\/codes\//, "help is the same in every context"],
  [/^core\/demo\//, "the demo's shell selects its agent with KHUTULUN_ROOT"],
  [/^core\/agent\/features\/status\/alerts\/message\.ts$/, "an alert is not printed by a command"],
  [/^core\/api\/browser\//, "a browser shows these problems"],
  [
    /^core\/agent\/features\/tasks\/jobs\/run_records\.ts$/,
    "the command is the name of a requester",
  ],
  [/^core\/trust\/join_token\.ts$/, "the words are the input of a hash"],
];

interface SourceLine {
  readonly path: string;
  readonly at: number;
  readonly text: string;
}

/** The product's lines, without comments. */
const lines: readonly SourceLine[] = [...walkFiles(root, ["core", "dashboard", "main.ts"], ".ts")]
  .filter((path) => !path.endsWith("_test.ts"))
  .flatMap((path) =>
    Deno.readTextFileSync(root + path).split("\n").map((text, at) => ({
      path,
      at,
      text: text.trim(),
    }))
  )
  .filter(({ text }) => !/^(\/\/|\/?\*)/.test(text));

function findLines(isWrong: (line: SourceLine) => boolean): string[] {
  return lines.filter(isWrong).map(({ path, at, text }) => `${path}:${at + 1}: ${text}`);
}

/** Returns the runs of at least three words that a line searches for. */
function searchedPhrases(line: string): string[] {
  return [...line.matchAll(searchPattern)].flatMap(([, expression, text]) =>
    (expression ?? text).replaceAll("\\s+", " ").replaceAll(/\\./g, "|").match(
      /[A-Za-z]*[a-z](?: [A-Za-z]+){2,}/g,
    ) ?? []
  );
}

function hasPlainCommand(line: string): boolean {
  return [...line.matchAll(plainCommand)].some(([, words]) => findScopedCommand(words.split(" ")));
}

Deno.test("product code never branches on the text of a message, because problems and observations have codes", () => {
  assert.deepEqual(findLines(({ text }) => messageSearch.test(text)), []);
});

Deno.test("product code never rewrites a finished message, because its creator states the variable parts as data", () => {
  assert.deepEqual(findLines(({ text }) => messageRewrite.test(text)), []);
});

Deno.test("a file that replaces text searches for no phrase of the product's own messages", () => {
  const written = lines.map(({ text }) => text.replaceAll(searchPattern, "")).join("\n");
  const replacing = new Set(
    lines.filter(({ text }) => /\.replace(All)?\(/.test(text)).map(({ path }) => path),
  );
  const found = findLines(({ path, text }) =>
    replacing.has(path) &&
    searchedPhrases(text).some((each) => written.includes(each) && !systemError.test(each))
  );
  assert.deepEqual(found, []);
});

Deno.test("a message states its commands with suggest(), or with withScope() if the CLI prints it directly", () => {
  const found = findLines(({ path, text }) =>
    path.startsWith("core/") && hasPlainCommand(text) &&
    !plainCommandFiles.some(([files]) => files.test(path))
  );
  assert.deepEqual(found, []);
});

Deno.test("the checks detect rewriting, searched phrases and plain commands", () => {
  assert.match('inTerms(fix).replaceAll("the template", "the compose file")', messageRewrite);
  assert.match("found?.why?.replace(path, name)", messageRewrite);
  assert.doesNotMatch('path.replace("a", "b")', messageRewrite);
  assert.deepEqual(searchedPhrases('[/no Directory is mounted/g, "no volume is mounted"],'), [
    "no Directory is mounted",
  ]);
  assert.deepEqual(searchedPhrases("const isForOthers = /\\bask\\s+an\\s+administrator/.test("), [
    "ask an administrator",
  ]);
  assert.deepEqual(searchedPhrases('text.replace("in its arguments", "")'), ["in its arguments"]);
  assert.ok(hasPlainCommand("fix: `See: khutulun service logs ${name}`,"));
  assert.ok(hasPlainCommand("`To follow: ${env.program} cluster status`"));
  assert.ok(!hasPlainCommand('"Run journalctl -u khutulun or khutulun version"'));
});

Deno.test("the message-parsing check detects a search in a message, and ignores searches in other strings", () => {
  for (
    const line of [
      '/is lost/.test(why ?? "")',
      "fix?.match(/^Write/)",
      "what.search(/x/)",
      "what.includes(`x`)",
    ]
  ) {
    assert.match(line, messageSearch);
  }
  for (const line of ["/x/.test(path)", "error.message.match(/x/)"]) {
    assert.doesNotMatch(line, messageSearch);
  }
});
