/** Tests keyboard shortcuts, search, large clusters and text that looks like HTML. */
import { deepEqual, equal, ok } from "node:assert/strict";
import { openPage, testInBrowser } from "./support/browser.ts";
import { factory } from "./support/factory.ts";
import { markup, odd } from "./support/odd.ts";
import { office } from "./support/office.ts";
import { serveScene } from "./support/served_scene.ts";

testInBrowser("the dashboard handles shortcuts, large clusters, untrusted text and unknown names", {
  async "every keyboard shortcut works as documented"(browser) {
    await using served = await serveScene(office);
    await using open = await openPage(browser, served.address);
    const { page } = open;
    const path = () => page.evaluate<string>("location.pathname + location.search");
    const focused = () => page.evaluate<string>("document.activeElement.textContent");
    await page.keyboard.press("j");
    equal(await focused(), "mailer of shop has failed on bravo");
    await page.keyboard.press("j");
    equal(await focused(), "shop");
    await page.keyboard.press("k");
    await page.keyboard.press("j");
    await page.keyboard.press("Enter");
    await page.getByRole("heading", { name: "shop", exact: true }).waitFor();
    await page.getByRole("heading", { name: "mailer-0" }).waitFor();
    await page.keyboard.press("c");
    equal(await path(), "/service/default/shop?do=change");
    await page.getByRole("heading", { name: "Change shop" }).waitFor();
    await page.keyboard.press("Escape");
    equal(await path(), "/service/default/shop");
    await page.getByRole("heading", { name: "mailer-0" }).waitFor();
    await page.keyboard.press("l");
    equal(await path(), "/service/default/shop?log=one&at=mailer-0");
    await page.getByLabel("Filter").fill("reading");
    await page.getByText("8 of 16 lines").waitFor();
    await page.getByLabel("Filter").blur();
    await page.keyboard.press("Escape");
    await page.keyboard.press("?");
    await page.getByText("Enable shortcuts").waitFor();
    await page.keyboard.press("Escape");
    await page.getByText("Enable shortcuts").waitFor({ state: "detached" });
    await page.keyboard.press("h");
    equal(await path(), "/");
    await page.keyboard.press("/");
    await page.keyboard.type("22958");
    await page.getByText("reserved by clock/clock-0 on bravo").waitFor();
    await page.keyboard.press("Enter");
    equal(await path(), "/service/default/clock?at=clock-0");
    await page.keyboard.press("Escape");
    equal(await path(), "/");
    deepEqual(open.console, []);
  },

  async "1,000 services on 300 hosts render few DOM elements, even with the list expanded"(
    browser,
  ) {
    const scene = factory();
    await using served = await serveScene(scene);
    await using open = await openPage(browser, served.address);
    const { page } = open;
    const count = () => page.evaluate<number>("document.querySelectorAll('*').length");
    ok(await count() < 1_000, `${await count()} elements`);
    await page.getByRole("button", { name: "982 more" }).click();
    await page.locator(".heatmap .line").nth(30).waitFor();
    ok(await count() < 2_000, `${await count()} elements`);
    await page.evaluate("scrollTo(0, document.body.scrollHeight)");
    await page.getByRole("link", { name: scene.services.at(-1)!.name }).waitFor();
    ok(await count() < 2_000, `${await count()} elements`);
  },

  async "the first load of 1,000 services on 300 hosts transfers at most 100 KB"(browser) {
    await using served = await serveScene(factory());
    await using open = await openPage(browser, served.address);
    await open.page.locator(".heatmap").first().waitFor();
    const loaded = await open.page.evaluate<{ name: string; transferSize: number }[]>(
      "performance.getEntries().filter((each) => each.transferSize).map((each) => each.toJSON())",
    );
    ok(["/app.js", "/v1/board"].every((path) => loaded.some(({ name }) => name.includes(path))));
    const bytes = loaded.reduce((sum, { transferSize }) => sum + transferSize, 0);
    ok(bytes <= 100_000, `${bytes} bytes`);
  },

  async "user text is never rendered as HTML, and javascript: URLs never become links"(browser) {
    await using served = await serveScene(odd);
    for (const path of ["/", "/service/staging/shop", "/service/staging/shop?log=one"]) {
      await using open = await openPage(browser, served.address + path);
      const { page } = open;
      await page.getByText(markup).first().waitFor();
      equal(await page.locator("img[src=x], main script").count(), 0);
      equal(await page.locator("a[href^=javascript]").count(), 0);
      ok(await page.title() !== "1");
      deepEqual(open.console, []);
    }
  },

  async "a service's page links to its first eight sites"(browser) {
    await using served = await serveScene(odd);
    await using open = await openPage(browser, `${served.address}/service/staging/shop`);
    await open.page.getByText("and 2 more").waitFor();
    const links = open.page.getByRole("link", { name: /^https:\/\/shop-/ });
    equal(await links.count(), 8);
    equal(await links.first().getAttribute("href"), "https://shop-0.example.test/api");
  },

  async "an unknown service or host shows an error page that links to the home page"(browser) {
    await using served = await serveScene(office);
    for (const path of ["/service/default/nothing", "/host/nothing"]) {
      await using open = await openPage(browser, served.address + path);
      await open.page.getByRole("heading", { name: "nothing not found" }).waitFor();
      await open.page.getByRole("link", { name: "View all services" }).click();
      await open.page.getByRole("heading", { name: "1 problem needs attention" }).waitFor();
    }
  },
});
