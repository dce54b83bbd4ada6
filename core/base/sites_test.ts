import { deepEqual, equal, match, ok } from "node:assert/strict";
import { compareSites, formatSite, parseSite, type Site } from "./sites.ts";

Deno.test("parseSite() accepts a name with an optional path, and drops a trailing slash", () => {
  deepEqual(parseSite("shop.example.org"), { name: "shop.example.org", path: "/" });
  deepEqual(parseSite("xn--bcher-kva.example/"), { name: "xn--bcher-kva.example", path: "/" });
  deepEqual(parseSite("intranet/Api/v1.2/~a_b-c/"), { name: "intranet", path: "/Api/v1.2/~a_b-c" });
});

Deno.test("parseSite() refuses text that a configuration file could misread", () => {
  const names = [
    "",
    "a b.org",
    "a.org\n",
    "a..org",
    "a.org.",
    "-a.org",
    "a_b.org",
    "10.0.0.1",
    "[::1]",
    "u@a.org",
    "a.org?x",
  ];
  const paths = [
    "//",
    "/a//",
    "/a//b",
    "/..",
    "/a/../b",
    "/./a",
    "/a%2f",
    "/a b",
    '/a"',
    "/a'",
    "/a\n",
    "/a#",
    "/$A",
    "/a\\",
    "/{a}",
    "/ü",
  ];
  const long = [`${"a".repeat(64)}.org`, `${"a.".repeat(126)}org`, `a.org/${"a".repeat(200)}`];
  for (const text of [...names, ...long, ...paths.map((path) => `a.org${path}`)]) {
    ok("why" in parseSite(text), JSON.stringify(text));
  }
});

Deno.test("parseSite() suggests the correct spelling", () => {
  const fixOf = (text: string) => (parseSite(text) as { fix: string }).fix;
  equal(fixOf("https://a.org/api/"), 'Write "a.org/api"');
  equal(fixOf("a.org:8443"), 'Write "a.org"');
  match(fixOf("Shop.org"), /"shop\.org"/);
  match(fixOf("bücher.example"), /"xn--bcher-kva\.example"/);
  for (const text of ["*.org", "a*.b.org", "*.*.a.org"]) match(fixOf(text), /\*.example.org/);
});

Deno.test("compareSites() puts the longest path of a name first", () => {
  const sorted = ["a.org/api/v2", "a.org/api", "a.org/web", "a.org", "b.org/long/path"];
  const sites = sorted.toReversed().map(parseSite) as Site[];
  deepEqual(sites.sort(compareSites).map(formatSite), sorted);
});
