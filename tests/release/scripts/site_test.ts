/** Builds the manual's site, and reads it in a browser. */
import assert from "node:assert/strict";
import { cp } from "node:fs/promises";
import { buildSite } from "../../../scripts/docs/site/build.ts";
import { serveSite } from "../../../scripts/docs/site/serve.ts";
import { testWith } from "../../support/needs.ts";
import {
  horizontalOverflowPx,
  openPage,
  withBrowser,
} from "../../system/dashboard/support/browser.ts";

const root = new URL("../../..", import.meta.url).pathname;
const literalText = "Run {{ name }} on <HOST> :tada: {a: 1}";

testWith(
  ["chromium"],
  "the site shows the manual and the reference, and searches them offline",
  async () => {
    const folder = await Deno.makeTempDir({ prefix: "khutulun-site-" });
    const [docs, site] = [`${folder}/docs`, `${folder}/site`];
    const server = serveSite(site, 0);
    try {
      // The manual links to other files of the checkout.
      for (const { name } of Deno.readDirSync(root)) {
        if (name !== "docs") await Deno.symlink(root + name, `${folder}/${name}`);
      }
      await cp(`${root}docs`, docs, { recursive: true });
      await Deno.writeTextFile(
        `${docs}/syntax.md`,
        `# Syntax\n\n${literalText}\n\n\`{{ code }}\` in [an example](../examples/hello-world)\n`,
      );
      await buildSite({ docs, work: `${folder}/work`, site });
      await withBrowser(async (browser) => {
        const origin = `http://127.0.0.1:${server.addr.port}`;
        await using open = await openPage(browser, `${origin}/syntax.html`);
        const { page } = open;
        assert.deepEqual(await page.locator("main p").allInnerTexts(), [
          literalText,
          "{{ code }} in an example (examples/hello-world in the repository)",
        ]);
        assert.deepEqual(await page.locator("#VPSidebarNav h2").allInnerTexts(), [
          ...["Start", "Concepts", "How to deploy", "How to operate", "Reference"],
          ...["Reference for deploying", "Reference for operating", "Developers"],
        ]);

        await page.getByRole("button", { name: "Search" }).click();
        await page.locator("#localsearch-input").fill("AGENT_STALE_PLAN");
        await page.locator('a.result[href$="problem-codes.html#agent_stale_plan"]').click();
        await page.locator("h3#agent_stale_plan").waitFor();
        const loaded = await page.evaluate(() =>
          performance.getEntriesByType("resource").map(({ name }) => name)
        );
        assert.deepEqual(loaded.filter((url) => !url.startsWith(origin)), []);

        await page.setViewportSize({ width: 390, height: 844 });
        assert.equal(await horizontalOverflowPx(page), 0);
        assert.deepEqual(open.console, []);
      });
    } finally {
      await server.shutdown();
      await Deno.remove(folder, { recursive: true });
    }
  },
);
