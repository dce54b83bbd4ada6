import { chromiumPath, lacking } from "../../tests/support/needs.ts";
import { type BenchRow, timeMs } from "../bench_row.ts";

/** How far each frame scrolls, and how many do. */
const stepPx = 120;
const frames = 180;

/** Scrolls through the page, and gives how long each frame took. */
const scroll = `(async () => {
  const times = [];
  scrollTo(0, 0);
  for (let before = await new Promise(requestAnimationFrame); times.length < ${frames};) {
    scrollBy(0, ${stepPx});
    const now = await new Promise(requestAnimationFrame);
    times.push(now - before);
    before = now;
  }
  return times;
})()`;

/** The first page in a real browser, for 300 hosts, 1,000 services and 7,000 processes. `board:` has what the agent needs for its answer. */
export const rows: readonly BenchRow[] = [{
  name: "dashboard: first view of 300 hosts and 1,000 services",
  unit: "ms",
  rounds: 9,
  floor: "the browser opens a picture of that server",
  target: { atMost: 1_000 },
  lacking: () => lacking("chromium"),
  prepare: async () => {
    const { address, browser, close } = await start();
    const loadMs = async (path: string, shown: string) => {
      await using context = await browser.newContext();
      const page = await context.newPage();
      return await timeMs(() => page.goto(address + path).then(() => page.waitForSelector(shown)));
    };
    return { sample: () => loadMs("/", ".weave"), floor: () => loadMs("/mark.svg", "svg"), close };
  },
}, {
  name: "dashboard: 19 of 20 frames, while all of them are scrolled through",
  unit: "ms",
  rounds: 3,
  // A screen has 17 ms for a frame.
  target: { atMost: 34 },
  lacking: () => lacking("chromium"),
  prepare: async () => {
    const { address, browser, close } = await start();
    const page = await browser.newPage({ viewport: { width: 1440, height: 900 } });
    await page.goto(address);
    await page.getByRole("button", { name: /^\d+ more/ }).click();
    const sample = async () =>
      (await page.evaluate<number[]>(scroll)).sort((a, b) => a - b)[Math.floor(frames * 0.95)];
    return { sample, close };
  },
}];

/** What drives a browser takes a second to load: other rows do without. */
async function start() {
  const { chromium } = await import("playwright-core");
  const { factory } = await import("../../tests/system/dashboard/support/factory.ts");
  const { serveScene } = await import("../../tests/system/dashboard/support/served_scene.ts");
  await using stack = new AsyncDisposableStack();
  const { address } = stack.use(await serveScene(factory()));
  const browser = stack.use(await chromium.launch({ executablePath: chromiumPath }));
  const started = stack.move();
  return { address, browser, close: () => started.disposeAsync() };
}
