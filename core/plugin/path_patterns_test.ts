import assert from "node:assert/strict";
import * as fc from "fast-check";
import { isPlainPath, PathPatterns, patternProblem } from "./path_patterns.ts";

const paths = {
  units: "/etc/systemd/system",
  unitsLinked: false,
  data: "/var/lib/khutulun/data",
  runtime: "/run/khutulun",
  logs: "/var/log/khutulun",
};

function check(pattern: string, path: string, expected: boolean): void {
  assert.equal(patternProblem(pattern, 2), undefined);
  const patterns = new PathPatterns([pattern], paths, ["web-0", "db-0"]);
  assert.equal(patterns.match(path) !== undefined, expected, `${pattern} ${path}`);
}

Deno.test("match() expands host directories and matches {name} only against the items' names", () => {
  check("{units}/{name}.service", "/etc/systemd/system/web-0.service", true);
  check("{units}/{name}.service", "/etc/systemd/system/sshd.service", false);
  check("{units}/{name}.service", "/etc/systemd/system/web-0xservice", false);
  check("{data}/{name}/*", "/var/lib/khutulun/data/db-0/key", true);
  check("{data}/{name}/*", "/var/lib/khutulun/data/db-0/a/b", false);
  check("{data}/{name}/**", "/var/lib/khutulun/data/db-0/a/b", true);
  check("{data}/{name}/**", "/var/lib/khutulun/data/db-0", false);
  check("/proc/*/stat", "/proc/1/stat", true);
  check("/proc/*/stat", "/proc/1/fd/stat", false);
  check("/etc/hosts", "/etc/hosts", true);
});

Deno.test("match() matches no path under a directory that the host does not have", () => {
  check("{quadlets}/{name}.container", "/web-0.container", false);
  const patterns = new PathPatterns(["{quadlets}/*"], { ...paths, quadlets: "/q" }, []);
  assert(patterns.match("/q/web-0.container") && !patterns.match("/web-0.container"));
});

Deno.test("match() rejects relative and non-normalized paths", () => {
  for (const path of ["/proc/1/../2/stat", "proc/1/stat", "/proc//stat", "/proc/./stat"]) {
    check("/proc/**", path, false);
  }
  assert(!isPlainPath("/a\0b") && !isPlainPath("/a/") && isPlainPath("/a/..b"));
});

Deno.test("match() splits the path into the literal prefix and the wildcard segments", () => {
  const patterns = new PathPatterns(["{data}/{name}/*"], paths, ["web-0"]);
  assert.deepEqual(patterns.match("/var/lib/khutulun/data/web-0/x"), {
    fixed: "/var/lib/khutulun/data",
    rest: ["web-0", "x"],
  });
});

Deno.test("match() never accepts a path outside the pattern's directory", async () => {
  const patterns = new PathPatterns(["{data}/**"], paths, []);
  const name = fc.constantFrom("..", ".", "", "a", "data", "var", "lib", "khutulun", "etc");
  await fc.assert(fc.property(fc.array(name, { maxLength: 8 }), (names) => {
    const path = `/${names.join("/")}`;
    if (patterns.match(path) === undefined) return;
    assert(new URL(`file://${path}`).pathname.startsWith("/var/lib/khutulun/data/"));
  }));
});

Deno.test("patternProblem() rejects relative, non-normalized and ambiguous patterns", () => {
  for (const pattern of ["etc/x", "{home}/x", "/a/../b", "/a//b", "/a/{units}", "/a/b**"]) {
    assert.notEqual(patternProblem(pattern, 1), undefined, pattern);
  }
});

Deno.test("{kept} needs contract 2, and matches only if the host has that directory", () => {
  assert.notEqual(patternProblem("{kept}/{name}/*", 1), undefined);
  assert.notEqual(patternProblem("{quadlets}/{name}.container", 1), undefined);
  assert.equal(patternProblem("{kept}/{name}/*", 2), undefined);
  const isMatch = (kept: string | undefined, path: string) =>
    new PathPatterns(["{kept}/{name}/*"], { ...paths, kept }, ["web-0"]).match(path) !== undefined;
  assert.equal(isMatch("/state/kept", "/state/kept/web-0/x"), true);
  assert.equal(isMatch("/state/kept", "/web-0/x"), false);
  assert.equal(isMatch(undefined, "/web-0/x"), false);
});
