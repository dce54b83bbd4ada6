import { deepEqual, notDeepEqual } from "node:assert/strict";
import { fingerprintUnitFiles } from "./unit_files.ts";

Deno.test("a unit that a generator writes again changes only if its text differs", () => {
  const root = Deno.makeTempDirSync();
  try {
    Deno.mkdirSync(`${root}/generator`);
    const generate = (text, time) => {
      const path = `${root}/generator/khutulun.shop.web-0.service`;
      Deno.writeTextFileSync(path, text);
      Deno.utimeSync(path, time, time);
      return fingerprintUnitFiles([`${root}/generator`], "khutulun.");
    };
    deepEqual(generate("one", 1), generate("one", 2));
    notDeepEqual(generate("one", 3), generate("two", 3));
  } finally {
    Deno.removeSync(root, { recursive: true });
  }
});
