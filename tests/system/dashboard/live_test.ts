/** Pages follow what happens, with few questions and one stream for all tabs of a browser. */
import { deepEqual, equal, ok } from "node:assert/strict";
import { eventually } from "../../support/eventually.ts";
import { hide, openPage, testInBrowser } from "./support/browser.ts";
import { office } from "./support/office.ts";
import type { Scene } from "./support/scene.ts";
import { serveScene } from "./support/served_scene.ts";

const deployed: Scene = {
  ...office,
  services: [...office.services, { name: "news", nodes: { web: { on: ["charlie"] } } }],
};

testInBrowser("pages are live", {
  async "a deploy appears in two tabs, without a reload and with few questions"(browser) {
    await using served = await serveScene(office);
    await using first = await openPage(browser, served.address);
    await using second = await openPage(browser, served.address, { beside: first.page });
    await first.page.evaluate("window.isSame = true");
    await eventually(() => served.listeners() === 1);
    served.asked();
    served.show(deployed);
    for (let at = 0; at < 20; at++) served.tell({ namespace: "default", service: "news" });
    for (const { page } of [first, second]) {
      await page.bringToFront();
      await page.getByRole("link", { name: "news" }).waitFor();
    }
    equal(await first.page.evaluate("window.isSame"), true);
    const asked = served.asked();
    ok(asked.length <= 4, asked.join());
  },

  async "another tab listens once the first is closed"(browser) {
    await using served = await serveScene(office);
    const first = await openPage(browser, served.address);
    await using second = await openPage(browser, served.address, { beside: first.page });
    await eventually(() => served.listeners() === 1);
    await first.page.close();
    await eventually(() => served.listeners() === 1);
    served.show(deployed);
    served.tell({ namespace: "default", service: "news" });
    await second.page.getByRole("link", { name: "news" }).waitFor();
  },

  async "twelve tabs work: only the one that is seen follows a log"(browser) {
    await using served = await serveScene(office);
    await using first = await openPage(browser, served.address);
    for (let tab = 0; tab < 11; tab++) {
      const { page } = await openPage(browser, `${served.address}/service/default/shop`, {
        beside: first.page,
      });
      await page.getByText("no such host").first().waitFor();
      await hide(page);
    }
    equal(served.listeners(), 1);
  },

  async "a page says when its agent is away, keeps what it shows, and continues"(browser) {
    await using served = await serveScene(office);
    await using open = await openPage(browser, `${served.address}/service/default/shop`);
    const { page } = open;
    await eventually(() => served.listeners() === 1);
    served.beAway(true);
    await page.getByText("The agent does not answer").waitFor();
    equal(await page.getByRole("button", { name: "Change…" }).isDisabled(), true);
    equal(await page.getByRole("heading", { name: "mailer", exact: true }).isVisible(), true);
    served.beAway(false);
    await page.getByText("The agent does not answer").waitFor({ state: "detached" });
    equal(await page.getByRole("button", { name: "Change…" }).isDisabled(), false);
  },

  async "a page says when the command that serves it has ended"(browser) {
    const served = await serveScene(office);
    await using open = await openPage(browser, served.address);
    await served[Symbol.asyncDispose]();
    await open.page.getByText("Nothing answers at this address").waitFor();
  },

  async "a page of another version loads itself again, but not while something is typed"(browser) {
    await using served = await serveScene(office);
    await using open = await openPage(browser, `${served.address}/service/default/shop?do=delete`);
    const { page } = open;
    await eventually(() => served.listeners() === 1);
    await page.evaluate("window.isSame = true");
    served.update("0.2.0");
    served.asked();
    served.tell({});
    await eventually(() => served.asked().includes("/v1/board"));
    equal(await page.evaluate("window.isSame"), true);
    await page.getByRole("button", { name: "Leave it" }).click();
    await eventually(async () => await page.evaluate("window.isSame").catch(() => 0) === undefined);
    deepEqual(open.console, []);
  },
});
