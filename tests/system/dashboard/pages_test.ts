/** What every page keeps: it says nothing in the console, anybody can use it, and it fits a phone. Pictures of all are left in `build/pictures/`. */
import { deepEqual, equal } from "node:assert/strict";
import { accessibilityFaults, openPage, sidewaysPx, testInBrowser } from "./support/browser.ts";
import { factory } from "./support/factory.ts";
import { mall } from "./support/mall.ts";
import { odd } from "./support/odd.ts";
import { office } from "./support/office.ts";
import type { Scene } from "./support/scene.ts";
import { serveScene } from "./support/served_scene.ts";

const pictures = new URL("../../../build/pictures/", import.meta.url).pathname;
const small = factory({ services: 40 });
const pages: Readonly<Record<string, readonly [Scene, string]>> = {
  "home": [office, "/"],
  "a service": [office, "/service/default/shop"],
  "a plan": [office, "/service/default/shop?do=restart"],
  "a host": [office, "/host/alpha"],
  "a log": [office, "/service/default/shop?log=all"],
  "hundreds of hosts": [small, "/"],
  "22 nodes": [mall, "/service/default/mall"],
  "long names": [odd, "/"],
  "other ways to write": [odd, "/service/staging/shop"],
};

testInBrowser(
  "every page can be used by anybody, light on a desk and dark on a phone",
  Object.fromEntries(
    Object.entries(pages).map(([name, [scene, path]]) => [name, async (browser) => {
      await using served = await serveScene(scene);
      await using desk = await openPage(browser, served.address + path, { colorScheme: "light" });
      await using phone = await openPage(browser, served.address + path, {
        colorScheme: "dark",
        viewport: { width: 390, height: 844 },
      });
      for (const { page, console } of [desk, phone]) {
        if (path.includes("do=")) await page.getByText("Make these").waitFor();
        const { width } = page.viewportSize()!;
        await page.screenshot({ path: `${pictures}${name.replaceAll(" ", "-")}-${width}.png` });
        equal((await accessibilityFaults(page)).join("\n\n"), "");
        equal(await sidewaysPx(page), 0);
        deepEqual(console, []);
      }
    }]),
  ),
);
