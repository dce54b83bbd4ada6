/** Tests the home page's list of sites. `tests/agent/overview_sites_test.ts` tests the verdicts. */
import { deepEqual, equal, ok } from "node:assert/strict";
import { eventually } from "../../support/eventually.ts";
import { openPage, testInBrowser } from "./support/browser.ts";
import { serveScene } from "./support/served_scene.ts";
import { lostHost, manySites, pathFault, servedSites } from "./support/site_scenes.ts";

testInBrowser("the home page lists the sites", {
  async "sites with a fault come first, with their cause"(browser) {
    await using served = await serveScene(pathFault);
    await using open = await openPage(browser, served.address);
    const sites = open.page.getByRole("region", { name: "Sites" });
    await sites.getByText("4 sites, 2 degraded").waitFor();
    const cause = "Degraded: bravo does not forward packets to its containers";
    deepEqual((await sites.getByRole("listitem").allInnerTexts()).map((row) => row.split("\n")), [
      ["example.org/api", "shop", cause],
      ["shop.example.org", "shop", cause],
      ["*.blog.example.org", "marketing/blog", "Served"],
      ["wiki.example.org", "wiki", "Served"],
    ]);
    await open.page.getByText(/and run: sysctl --system$/).waitFor();
    equal(await sites.getByRole("link", { name: "*.blog" }).count(), 0);
    deepEqual(open.console, []);
  },

  async "hundreds of sites fit a phone, and render few rows even with the list expanded"(browser) {
    await using served = await serveScene(manySites);
    await using open = await openPage(browser, served.address, {
      viewport: { width: 390, height: 844 },
    });
    const sites = open.page.getByRole("region", { name: "Sites" });
    await sites.getByRole("button", { name: "898 more, all served" }).click();
    await sites.getByText("customer-10.pages.example.org").waitFor();
    ok(await sites.getByRole("listitem").count() <= 200);
    equal(await open.page.evaluate<number>("document.documentElement.scrollWidth"), 390);
  },

  async "each recovery command has its own copy button"(browser) {
    await using served = await serveScene(lostHost);
    await using open = await openPage(browser, served.address);
    await open.page.getByText("charlie is down", { exact: true }).waitFor();
    await open.page.getByText("Not served: no replica is ready").waitFor();
    equal(await open.page.getByRole("button", { name: /^khutulun data restore/ }).count(), 2);
  },
});

testInBrowser("the page of a service shows its status", {
  async "a path fault appears and disappears without an event or a change of the overview"(
    browser,
  ) {
    await using served = await serveScene(servedSites);
    await using open = await openPage(browser, `${served.address}/service/default/shop`);
    const { page } = open;
    await page.clock.install();
    await page.reload();
    const header = page.locator("header.head");
    await header.locator(".mark.ready").waitFor();
    const card = page.getByRole("region", { name: /bravo does not forward/ });
    const pollUntilCards = (count: number) =>
      eventually(async () => {
        await page.clock.fastForward(30_000);
        return await card.count() === count;
      });

    // The overview misses a fault that begins and ends between two of its requests.
    served.setScene({ ...pathFault, causes: servedSites.causes });
    await pollUntilCards(1);
    await card.getByText(/sysctl --system/).waitFor();
    await header.getByText("degraded, 3 processes running").locator(".mark.failed").waitFor();
    served.setScene(servedSites);
    await pollUntilCards(0);
    await header.locator(".mark.ready").waitFor();
  },
});
