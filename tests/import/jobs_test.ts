import { deepEqual, equal } from "node:assert/strict";
import { imported, problemsOf, samplesIn } from "./samples.ts";

const golden = new URL("../golden/import/", import.meta.url);

for (const [name, files] of samplesIn("jobs")) {
  Deno.test(`import: the job sample ${name} matches its golden template`, async () => {
    const { template } = await imported(files);
    const file = new URL(`${name}.yaml`, golden);
    if (Deno.env.get("UPDATE_GOLDEN")) await Deno.writeTextFile(file, template);
    equal(template, await Deno.readTextFile(file));
  });

  Deno.test(`import: the job sample ${name} produces a valid template`, async () => {
    const { template } = await imported(files);
    deepEqual(await problemsOf(template, files), [], template);
  });
}
