import { deepEqual } from "node:assert/strict";
import { embeddedFiles } from "./embedded_files.ts";

Deno.test("embeddedFiles() excludes generated files in example folders and plugin digest files", async () => {
  const folder = await Deno.makeTempDir();
  try {
    for (const path of ["examples/shop", "build/plugins/tcp"]) {
      await Deno.mkdir(`${folder}/${path}`, { recursive: true });
    }
    const there = [
      "examples/shop/busybox.tar",
      "examples/shop/shop.yaml",
      "build/plugins/tcp/plugin.digest",
      "build/plugins/tcp/plugin.wasm",
    ];
    for (const path of there) await Deno.writeTextFile(`${folder}/${path}`, "");
    deepEqual([...embeddedFiles(folder, ["examples", "build/plugins"])], [there[1], there[3]]);
  } finally {
    await Deno.remove(folder, { recursive: true });
  }
});
