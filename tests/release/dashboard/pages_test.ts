/**
 * Checks every page for console output, accessibility violations and horizontal overflow. Saves screenshots in
 * `build/pictures/`.
 */
import { deepEqual, equal } from "node:assert/strict";
import {
  accessibilityViolations,
  horizontalOverflowPx,
  openPage,
  testInBrowser,
} from "../../system/dashboard/support/browser.ts";
import { factory } from "../../system/dashboard/support/factory.ts";
import { mall } from "../../system/dashboard/support/mall.ts";
import { odd } from "../../system/dashboard/support/odd.ts";
import { office } from "../../system/dashboard/support/office.ts";
import type { Scene } from "../../system/dashboard/support/scene.ts";
import { serveScene } from "../../system/dashboard/support/served_scene.ts";
import { testSize } from "../../support/test_size.ts";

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
  "right-to-left text": [odd, "/service/staging/shop"],
};

testInBrowser(
  "every page is accessible and fits the screen, on a desktop in light mode and on a phone in dark mode",
  Object.fromEntries(
    Object.entries(pages).slice(0, testSize({ sample: 4, full: Infinity })).map((
      [name, [scene, path]],
    ) => [name, async (browser) => {
      await using served = await serveScene(scene);
      await using desk = await openPage(browser, served.address + path, { colorScheme: "light" });
      await using phone = await openPage(browser, served.address + path, {
        colorScheme: "dark",
        viewport: { width: 390, height: 844 },
      });
      for (const { page, console } of [desk, phone]) {
        if (path.includes("do=")) await page.getByText(/^Apply \d+ steps$/).waitFor();
        const { width } = page.viewportSize()!;
        await page.screenshot({ path: `${pictures}${name.replaceAll(" ", "-")}-${width}.png` });
        equal((await accessibilityViolations(page)).join("\n\n"), "");
        equal(await horizontalOverflowPx(page), 0);
        deepEqual(console, []);
      }
    }]),
  ),
);
