/** Tests live updates, which use few requests and one event stream for all tabs of a browser. */
import { deepEqual, equal, ok } from "node:assert/strict";
import { eventually } from "../../support/eventually.ts";
import { hide, openPage, testInBrowser } from "../../system/dashboard/support/browser.ts";
import { office } from "../../system/dashboard/support/office.ts";
import type { Scene } from "../../system/dashboard/support/scene.ts";
import { serveScene } from "../../system/dashboard/support/served_scene.ts";

const deployed: Scene = {
  ...office,
  services: [...office.services, { name: "news", nodes: { web: { on: ["charlie"] } } }],
};

testInBrowser("the dashboard updates live", {
  async "a deploy appears in two tabs, without a reload and with few requests"(browser) {
    await using served = await serveScene(office);
    await using first = await openPage(browser, served.address);
    await using second = await openPage(browser, served.address, { sameContextAs: first.page });
    await first.page.evaluate("window.isSame = true");
    await eventually(() => served.listeners() === 1);
    served.takeRequests();
    served.setScene(deployed);
    for (let at = 0; at < 20; at++) served.emit({ namespace: "default", service: "news" });
    for (const { page } of [first, second]) {
      await page.bringToFront();
      await page.getByRole("link", { name: "news" }).waitFor();
    }
    equal(await first.page.evaluate("window.isSame"), true);
    const asked = served.takeRequests();
    ok(asked.length <= 4, asked.join());
  },

  async "another tab takes over the event stream when the first tab closes"(browser) {
    await using served = await serveScene(office);
    const first = await openPage(browser, served.address);
    await using second = await openPage(browser, served.address, { sameContextAs: first.page });
    await eventually(() => served.listeners() === 1);
    await first.page.close();
    await eventually(() => served.listeners() === 1);
    served.setScene(deployed);
    served.emit({ namespace: "default", service: "news" });
    await second.page.getByRole("link", { name: "news" }).waitFor();
  },

  async "twelve tabs can be open, because only the visible tab streams logs"(browser) {
    await using served = await serveScene(office);
    await using first = await openPage(browser, served.address);
    for (let tab = 0; tab < 11; tab++) {
      const { page } = await openPage(browser, `${served.address}/service/default/shop`, {
        sameContextAs: first.page,
      });
      await page.getByText("no such host").first().waitFor();
      await hide(page);
    }
    equal(served.listeners(), 1);
  },

  async "a page reports an unreachable agent, keeps its data and recovers"(browser) {
    await using served = await serveScene(office);
    await using open = await openPage(browser, `${served.address}/service/default/shop`);
    const { page } = open;
    await eventually(() => served.listeners() === 1);
    served.setUnreachable(true);
    await page.getByText("The agent is unreachable").waitFor();
    equal(await page.getByRole("button", { name: "Change…" }).isDisabled(), true);
    equal(await page.getByRole("heading", { name: "mailer", exact: true }).isVisible(), true);
    served.setUnreachable(false);
    await page.getByText("The agent is unreachable").waitFor({ state: "detached" });
    equal(await page.getByRole("button", { name: "Change…" }).isDisabled(), false);
  },

  async "a page reports that the dashboard server has stopped"(browser) {
    const served = await serveScene(office);
    await using open = await openPage(browser, served.address);
    await served[Symbol.asyncDispose]();
    await open.page.getByText("The dashboard server is unreachable").waitFor();
  },

  async "a page reloads after an agent upgrade, but not while a change panel is open"(browser) {
    await using served = await serveScene(office);
    await using open = await openPage(browser, `${served.address}/service/default/shop?do=delete`);
    const { page } = open;
    await eventually(() => served.listeners() === 1);
    await page.evaluate("window.isSame = true");
    served.setVersion("0.2.0");
    served.takeRequests();
    served.emit({});
    await eventually(() => served.takeRequests().includes("/v1/board"));
    equal(await page.evaluate("window.isSame"), true);
    await page.getByRole("button", { name: "Cancel" }).click();
    await eventually(async () => await page.evaluate("window.isSame").catch(() => 0) === undefined);
    deepEqual(open.console, []);
  },
});
