import { deepEqual } from "node:assert/strict";
import type { Step } from "../../../plan/mod.ts";
import { MemoryDisk, MemoryFiles } from "../../../sim/mod.ts";
import { currentFiles } from "./current_files.ts";

const paths = { units: "/units", data: "/data" };

function writing(path: string, parts: { text?: string; artifact?: object } = { text: "new\n" }) {
  const write = { path, mode: "0644", ...parts };
  return { key: path, item: "web-0", why: "", needs: [], owns: [], do: { write } } as never as Step;
}

Deno.test("currentFiles() returns only world-readable files that the service created", async () => {
  const files = new MemoryFiles(new MemoryDisk(() => 0));
  await files.makeDirectory("/etc");
  const written: readonly (readonly [string, string | Uint8Array, number])[] = [
    ["/etc/unit", "old\n", 0o644],
    ["/etc/copied", "old\n", 0o644],
    ["/etc/private", "password\n", 0o640],
    ["/etc/strange", "of another\n", 0o644],
    ["/etc/bytes", new Uint8Array([0xff, 0xfe]), 0o644],
    ["/etc/large", "x".repeat(64 * 1024 + 1), 0o644],
  ];
  for (const [path, content, mode] of written) await files.writeNew(path, content, { mode });
  const own = written.map(([path]) => path).filter((path) => path !== "/etc/strange");
  const steps = [
    ...written.map(([path]) =>
      writing(path, path === "/etc/copied" ? { artifact: {} } : undefined)
    ),
    writing("/etc/new"),
  ];
  const context = { files, stateFiles: files, options: { state: "/state", paths } };
  const owned = new Map([["web-0", [...own, "/etc/new"].map((path) => `file:${path}`)]]);
  deepEqual(await currentFiles(context as never, steps, owned), { "/etc/unit": "old\n" });
});

Deno.test("currentFiles() returns at most 1 MiB per host", async () => {
  const files = new MemoryFiles(new MemoryDisk(() => 0));
  const paths = Array.from({ length: 20 }, (_, at) => `/${at}`);
  for (const path of paths) await files.writeNew(path, "x".repeat(64 * 1024), { mode: 0o644 });
  const context = { files, stateFiles: files, options: { state: "/state", paths } };
  const owned = new Map([["web-0", paths.map((path) => `file:${path}`)]]);
  const found = await currentFiles(context as never, paths.map((path) => writing(path)), owned);
  deepEqual(Object.keys(found).length, 16);
});
