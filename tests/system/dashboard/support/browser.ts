/**
 * Browser support for dashboard tests. Drives Debian's Chromium, because playwright-core includes no browser. A test file that imports
 * this module runs in its own network namespace (`scripts/test_run/private_network.ts`).
 */
import { type Browser, type BrowserContextOptions, chromium, type Page } from "playwright-core";
import axe from "axe-core";
import { chromiumPath, testWith } from "../../../support/needs.ts";

/** An open page and its console messages. A correct page logs no messages. */
export interface OpenPage extends AsyncDisposable {
  readonly page: Page;
  readonly console: readonly string[];
}

export interface PageOptions extends BrowserContextOptions {
  /** Opens the page in the same browser context as this page, so that both share storage and connections. */
  readonly sameContextAs?: Page;
}

/** Registers a test whose steps share one browser, because starting a browser takes a second or more. */
export function testInBrowser(
  name: string,
  steps: Readonly<Record<string, (browser: Browser) => Promise<void>>>,
): void {
  testWith(["chromium"], name, (context) =>
    withBrowser(async (browser) => {
      for (const [step, run] of Object.entries(steps)) await context.step(step, () => run(browser));
    }));
}

/** Starts a browser, calls `use`, and closes the browser even if `use` throws. */
export async function withBrowser(use: (browser: Browser) => Promise<void>): Promise<void> {
  const browser = await chromium.launch({ executablePath: chromiumPath, args: ["--no-sandbox"] });
  try {
    await use(browser);
  } finally {
    await browser.close();
  }
}

/** Opens a page and waits until its heading has rendered. */
export async function openPage(
  browser: Browser,
  address: string,
  { sameContextAs, ...options }: PageOptions = {},
): Promise<OpenPage> {
  const context = sameContextAs?.context() ?? await browser.newContext({
    viewport: { width: 1440, height: 900 },
    locale: "en-GB",
    timezoneId: "Europe/Zurich",
    ...options,
  });
  const page = await context.newPage();
  const messages: string[] = [];
  page.on("console", (message) => messages.push(`${message.type()}: ${message.text()}`));
  page.on("pageerror", (error) => messages.push(`error: ${error.stack}`));
  await page.goto(address);
  await page.waitForSelector("h1");
  return {
    page,
    console: messages,
    async [Symbol.asyncDispose]() {
      await (sameContextAs ? page : context).close();
    },
  };
}

/** Returns the accessibility violations that axe-core finds, each with its rule and element. */
export async function accessibilityViolations(page: Page): Promise<string[]> {
  await page.evaluate(axe.source);
  const found = await page.evaluate(async () => {
    const { violations } = await (globalThis as unknown as { axe: typeof axe }).axe.run();
    return violations.flatMap(({ id, nodes }) =>
      nodes.map(({ html, failureSummary }) => `${id}: ${html}\n${failureSummary}`)
    );
  });
  return found;
}

/** Returns the page's horizontal overflow in pixels. */
export function horizontalOverflowPx(page: Page): Promise<number> {
  return page.evaluate("document.documentElement.scrollWidth - innerWidth");
}

/** Simulates moving a tab to the background, because a headless browser treats all pages as visible. */
export async function hide(page: Page): Promise<void> {
  await page.evaluate(`
    Object.defineProperty(document, "hidden", { value: true });
    document.dispatchEvent(new Event("visibilitychange"));
  `);
}
