import { deepEqual, equal, throws } from "node:assert/strict";
import { decidingRule, hasExceptionBelow, parseIgnoreRules } from "./ignore_rules.ts";

const rulesOf = (text: string) => parseIgnoreRules(text.split("\n"), "the test");

Deno.test("ignore rules select the same paths as Docker", () => {
  const cases: [rules: string, ignored: string, kept: string][] = [
    ["node_modules", "node_modules node_modules/a/b", "web/node_modules node_modules2"],
    ["/dist/\n./a/../tmp", "dist dist/a tmp/x", "a a/dist"],
    ["*.md", "a.md .md a.md/b", "doc/a.md a.mdx"],
    ["*/temp*\ntemp?", "a/temp a/temp1/x tempa", "temp a/b/temp tempab"],
    ["**/*.go", "a.go a/b/c.go", "a.got"],
    ["a/**/z", "a/z a/b/c/z/x", "a/bz z"],
    ["a/**", "a/b a/b/c", "a"],
    ["**.log", "a.log b/c.log", "a.logs"],
    ["**/x", "x a/x", "ax"],
    ["[a-c]1\n[^a]2", "b1 b2", "d1 a2"],
    ["a\\*\n\\!b\nc+(d)", "a* !b c+(d)", "ab b ccd"],
    ["#a\n #b\n\n  c  \r", "#b c", "#a"],
    ["*.md\n!README*.md\nREADME-secret.md", "a.md README-secret.md", "README.md"],
    ["*\n! src\nsrc/tmp", "a src/tmp/x", "src src/a"],
    [".\n/", "", "a a/b"],
  ];
  for (const [text, ...lists] of cases) {
    const [ignored, kept] = lists.map((each) => each.split(" ").filter(Boolean));
    const rules = rulesOf(text);
    const found = [...ignored, ...kept]
      .filter((path) => decidingRule(rules, path)?.isException === false);
    deepEqual(found, ignored, text);
  }
});

Deno.test("an ignored directory is read only if an exception can match below it", () => {
  const isRead = (text: string) => hasExceptionBelow(rulesOf(`!lib/x\nlib\n${text}`), "lib");
  for (const text of ["!lib/keep", "!*/keep", "!**/keep"]) equal(isRead(text), true, text);
  for (const text of ["", "!keep", "!src/keep", "!*.md"]) equal(isRead(text), false, text);
});

Deno.test("an invalid pattern is reported with its line", () => {
  for (const text of ["!", "[a", "a\\", "[z-a]"]) throws(() => rulesOf(`ok\n${text}`), /line 2/);
});
