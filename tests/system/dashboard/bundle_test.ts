/** Size limit of the compressed dashboard. It catches an accidental import of agent code. */
import { equal, ok } from "node:assert/strict";
import { buildDashboard } from "../../../scripts/build/dashboard.ts";

const bytesMax = 45_000;

Deno.test("the dashboard bundle stays within its size limit, and its source never inserts text as HTML", async () => {
  const folder = await Deno.makeTempDir({ prefix: "khutulun-pages-" });
  try {
    await buildDashboard(folder);
    let bytes = 0;
    for (const name of ["app.js", "app.css", "index.html", "mark.svg"]) {
      const file = await Deno.open(`${folder}/${name}`);
      const packed = file.readable.pipeThrough(new CompressionStream("gzip"));
      bytes += (await new Response(packed).arrayBuffer()).byteLength;
    }
    ok(bytes < bytesMax, `${bytes} bytes`);
    const pages = new URL("../../../dashboard/src", import.meta.url).pathname;
    const grep = new Deno.Command("grep", {
      args: [
        "-rlE",
        "dangerouslySetInnerHTML|innerHTML|insertAdjacentHTML|document\\.write",
        pages,
      ],
    });
    equal(new TextDecoder().decode((await grep.output()).stdout), "");
  } finally {
    await Deno.remove(folder, { recursive: true });
  }
});
