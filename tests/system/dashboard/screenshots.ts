/**
 * Takes screenshots of all pages for visual review, in light and dark mode, at desktop and phone widths.
 *
 *     deno run -A tests/system/dashboard/screenshots.ts FOLDER [NAME…]
 */
import type { Page } from "playwright-core";
import { openPage, withBrowser } from "./support/browser.ts";
import { problem } from "../../../core/base/mod.ts";
import { factory } from "./support/factory.ts";
import { mall } from "./support/mall.ts";
import { odd } from "./support/odd.ts";
import { office } from "./support/office.ts";
import { type SceneOptions, type ServedScene, serveScene } from "./support/served_scene.ts";
import type { Scene } from "./support/scene.ts";
import {
  crowdedReplicas,
  lostHost,
  manySites,
  missingFront,
  pathFault,
  servedSites,
} from "./support/site_scenes.ts";

interface Screenshot {
  readonly name: string;
  readonly scene: Scene;
  readonly path: string;
  readonly options?: SceneOptions;
  /** User actions to perform before the screenshot. */
  readonly act?: (page: Page, served: ServedScene) => Promise<unknown>;
}

const isolated = problem("STATE_UNREACHABLE", {
  what: "Shared storage is unreachable",
  fix: "Mount it again",
});
const reader = { role: "reader", name: "wall", from: "10.0.7.40" } as const;

/** Emulates deuteranopia (red-green colour blindness). */
async function emulateColourBlindness(page: Page): Promise<void> {
  const session = await page.context().newCDPSession(page);
  await session.send("Emulation.setEmulatedVisionDeficiency", { type: "deuteranopia" });
}

/** A cluster of twelve hosts, whose table columns are so narrow that status icons replace names. */
const dozen: Scene = {
  ...office,
  hosts: [
    ...office.hosts,
    ..."defghijkl".split("").map((name, at) => ({
      name: `host-${name}`,
      address: `10.0.7.${14 + at}`,
      load: { cpu: 0.1 * at, memory: 0.5, disk: 0.2 + at * 0.09 },
    })),
  ],
};

const screenshots: readonly Screenshot[] = [
  { name: "home", scene: office, path: "/" },
  { name: "sites", scene: servedSites, path: "/" },
  { name: "path", scene: pathFault, path: "/" },
  { name: "front", scene: missingFront, path: "/" },
  { name: "crowded", scene: crowdedReplicas, path: "/" },
  { name: "down", scene: lostHost, path: "/" },
  { name: "many", scene: manySites, path: "/" },
  { name: "wall", scene: office, path: "/wall" },
  { name: "service", scene: office, path: "/service/default/shop" },
  { name: "degraded", scene: pathFault, path: "/service/default/shop" },
  { name: "log", scene: office, path: "/service/default/shop?log=one" },
  { name: "change", scene: office, path: "/service/default/shop?do=change" },
  {
    name: "plan",
    scene: office,
    path: "/service/default/shop?do=change",
    async act(page) {
      await page.getByLabel("greeting").selectOption("Hello");
      await page.getByText(/^Apply \d+ steps$/).waitFor();
    },
  },
  {
    name: "work",
    scene: office,
    path: "/service/default/shop?do=restart",
    async act(page) {
      await page.getByRole("button", { name: /^Apply \d+ steps$/ }).click();
      await page.getByText("Everything is ready").waitFor();
    },
  },
  {
    name: "find",
    scene: office,
    path: "/",
    act: (page) => page.getByRole("combobox", { name: "Search" }).fill("229"),
  },
  { name: "keys", scene: office, path: "/", act: (page) => page.keyboard.press("?") },
  {
    name: "away",
    scene: office,
    path: "/",
    async act(page, served) {
      served.setUnreachable(true);
      await page.getByText("is unreachable").waitFor();
    },
  },
  { name: "restart", scene: office, path: "/?do=restart&cause=instances-1" },
  { name: "host", scene: office, path: "/host/bravo" },
  { name: "vision", scene: office, path: "/", act: emulateColourBlindness },
  { name: "colours", scene: office, path: "/service/default/shop", act: emulateColourBlindness },
  { name: "dozen", scene: dozen, path: "/" },
  { name: "mall", scene: mall, path: "/service/default/mall" },
  { name: "factory", scene: factory(), path: "/" },
  { name: "odd", scene: odd, path: "/" },
  { name: "names", scene: odd, path: "/service/staging/shop" },
  { name: "empty", scene: { ...office, services: [], causes: [] }, path: "/" },
  { name: "missing", scene: office, path: "/service/default/nothing" },
  { name: "isolated", scene: { ...office, isolated }, path: "/" },
  { name: "reader", scene: office, path: "/service/default/shop", options: { caller: reader } },
  { name: "delete", scene: office, path: "/service/default/shop?do=delete" },
  { name: "back", scene: office, path: "/service/default/shop?do=back" },
  {
    name: "menu",
    scene: office,
    path: "/service/default/shop",
    act: (page) => page.getByLabel("More").click(),
  },
  { name: "lost", scene: odd, path: "/host/gone?do=lost" },
  { name: "drain", scene: office, path: "/host/bravo?do=drain" },
];

const [folder, ...names] = Deno.args;
await Deno.mkdir(folder, { recursive: true });
await withBrowser(async (browser) => {
  for (const screenshot of screenshots) {
    const { name, scene, path, options } = screenshot;
    const shots = (["light", "dark"] as const).flatMap((colorScheme) =>
      [1440, 390].map((width) => ({ colorScheme, width, name: `${name}-${colorScheme}-${width}` }))
    ).filter((each) => names.length === 0 || names.some((start) => each.name.startsWith(start)));
    if (shots.length === 0) continue;
    await using served = await serveScene(scene, options);
    {
      for (const { colorScheme, width, name } of shots) {
        await using open = await openPage(browser, `${served.address}${path}`, {
          colorScheme,
          viewport: { width, height: width === 390 ? 844 : 900 },
        });
        await screenshot.act?.(open.page, served);
        await open.page.waitForTimeout(400);
        await open.page.screenshot({
          path: `${folder}/${name}.png`,
          fullPage: width === 390,
        });
        for (const message of open.console) console.log(name, message);
      }
    }
  }
});
Deno.exit(0);
