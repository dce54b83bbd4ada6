import { chromiumPath, unmetReason } from "../../tests/support/needs.ts";
import { type Benchmark, timeMs } from "./runner/benchmark.ts";

/** The scroll distance per frame, and the number of frames. */
const stepPx = 120;
const frames = 180;

/** A browser script that scrolls through the page and returns the duration of each frame. */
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

/**
 * Benchmarks the home page in a real browser, with 300 hosts, 1,000 services and 7,000 processes. `board.ts` measures
 * the agent's side.
 */
export const rows: readonly Benchmark[] = [{
  name: "dashboard: first view of 300 hosts and 1,000 services",
  unit: "ms",
  rounds: 9,
  floor: "the browser loads an image from the same server",
  target: { atMost: 1_000 },
  skipReason: () => unmetReason("chromium"),
  prepare: async () => {
    const { address, browser, close } = await start();
    const loadMs = async (path: string, shown: string) => {
      await using context = await browser.newContext();
      const page = await context.newPage();
      return await timeMs(() => page.goto(address + path).then(() => page.waitForSelector(shown)));
    };
    return {
      sample: () => loadMs("/", ".heatmap"),
      floor: () => loadMs("/mark.svg", "svg"),
      close,
    };
  },
}, {
  name: "dashboard: 95th percentile frame time while scrolling through all services",
  unit: "ms",
  rounds: 3,
  // Two frames at 60 Hz.
  target: { atMost: 34 },
  skipReason: () => unmetReason("chromium"),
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

/** Starts the server and the browser. Playwright takes a second to load, so it is imported only when needed. */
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
