import { equal } from "node:assert/strict";
import { LocalFiles } from "../files/local_files.ts";
import { watchTimeZone } from "./time_zone.ts";

Deno.test("each change of the zone file is reported once, for a link, a copy and a missing file", async () => {
  const directory = await Deno.makeTempDir();
  const [database, path] = [`${directory}/zoneinfo`, `${directory}/localtime`];
  try {
    await Deno.mkdir(`${database}/Asia`, { recursive: true });
    for (const zone of ["Asia/Tokyo", "Asia/Dubai", "Asia/Nowhere"]) {
      await Deno.writeTextFile(`${database}/${zone}`, `rules of ${zone}`);
    }
    await Deno.symlink("zoneinfo/Asia/Dubai", path);
    const changed = await watchTimeZone(new LocalFiles(), path, database);
    const replace = async (create) => {
      await create(`${path}.new`);
      await Deno.rename(`${path}.new`, path);
      return await changed();
    };
    equal(await changed(), undefined);
    equal(await replace((to) => Deno.symlink("zoneinfo/Asia/Tokyo", to)), "Asia/Tokyo");
    equal(await changed(), undefined);
    equal(await replace((to) => Deno.copyFile(`${database}/Asia/Dubai`, to)), "Asia/Dubai");
    equal(await replace((to) => Deno.symlink("zoneinfo/Asia/Nowhere", to)), undefined);
    await Deno.remove(path);
    equal(await changed(), "UTC");
  } finally {
    await Deno.remove(directory, { recursive: true });
  }
});
