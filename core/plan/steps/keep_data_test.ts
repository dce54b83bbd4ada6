import { deepEqual } from "node:assert/strict";
import { type DirectoryDisposal, keepData, removedDirectories } from "./keep_data.ts";
import type { Effect, Step } from "./step.ts";

function step(key: string, effect: Effect, needs: readonly string[] = []): Step {
  return { key, item: "data-0", why: `do ${key}`, needs, owns: [], timeoutMs: 1, do: effect };
}

const rm = (...words: string[]): Effect => ({ exec: { argv: ["rm", ...words] } });

Deno.test("removedDirectories() recognises every recursive form of rm(1)", () => {
  const removed = (effect: Effect) => removedDirectories(step("x", effect));
  for (
    const words of [
      ["-rf", "--one-file-system", "--", "/srv/db"],
      ["-Rf", "/srv/db/"],
      ["--recursive", "/srv/db"],
      ["--rec", "--force", "/srv/db"],
      ["/srv/db", "-fr"],
    ]
  ) deepEqual(removed(rm(...words)), ["/srv/db"], words.join(" "));
  deepEqual(removed({ exec: { argv: ["/usr/bin/rm", "-r", "--", "/a", "-b"] } }), ["/a", "-b"]);
  const unshared = ["podman", "unshare", "rm", "-rf", "--", "/srv/db"];
  deepEqual(removed({ exec: { argv: unshared } }), ["/srv/db"]);
  deepEqual(removed({ exec: { argv: ["podman", "unshare"] } }), []);
  deepEqual(removed({ remove: { path: "/srv/db", recursive: true } }), ["/srv/db"]);
  deepEqual(removed({ remove: { path: "/srv/db" } }), []);
  deepEqual(removed(rm("-f", "--", "/srv/db")), []);
  deepEqual(removed(rm("--preserve-root", "--force", "/srv/db")), []);
  deepEqual(removed({ exec: { argv: ["rmdir", "-r", "/srv/db"] } }), []);
});

function check(steps: readonly Step[], ends: Record<string, DirectoryDisposal>) {
  return keepData(steps, new Map(Object.entries(ends)));
}

Deno.test("keepData() sets aside a directory with data, and leaves other steps unchanged", () => {
  const stop = step("stop", { exec: { argv: ["systemctl", "stop", "x"] } });
  const gone = { ...step("rm", rm("-rf", "--", "/d"), ["stop"]), gate: "stop" as const };
  const { steps, stays } = check([stop, gone], { "/d": { aside: "/d.aside-1", brought: [] } });
  deepEqual(stays, []);
  deepEqual(steps, [stop, {
    ...gone,
    why: 'set aside the directory "/d"',
    do: { remove: { path: "/d", recursive: true, aside: "/d.aside-1" } },
  }]);
});

Deno.test("keepData() drops the removal of a directory that stays, and unblocks the dependent steps", () => {
  const gone = step("rm", rm("-r", "/d"));
  const after = step("after", { remove: { path: "/x" } }, ["rm"]);
  deepEqual(check([gone, after], { "/d": { stays: "it is on a share" } }), {
    steps: [{ ...after, needs: [] }],
    stays: [{ item: "data-0", path: "/d", why: "it is on a share" }],
  });
});

Deno.test("keepData() splits a command that removes several directories into one step per directory", () => {
  const gone = step("rm", rm("-r", "/a", "/b", "/c"));
  const after = step("after", { remove: { path: "/x" } }, ["rm"]);
  const { steps } = check([gone, after], {
    "/a": { aside: "/a.aside-1", brought: ["/a/x.py"] },
    "/b": { stays: "web-1 uses it" },
  });
  deepEqual(steps.map(({ key, needs, do: effect }) => [key, needs, effect]), [
    ["rm", [], {
      remove: { path: "/a", recursive: true, aside: "/a.aside-1", brought: ["/a/x.py"] },
    }],
    ["rm /c", [], { remove: { path: "/c", recursive: true } }],
    ["after", ["rm", "rm /c"], { remove: { path: "/x" } }],
  ]);
});
