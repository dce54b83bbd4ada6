/** A real browser for the tests of pages: Debian's, driven by playwright-core, which brings none itself. */
import { type Browser, type BrowserContextOptions, chromium, type Page } from "playwright-core";
import axe from "axe-core";
import { chromiumPath, testWith } from "../../../support/needs.ts";

/** A page, with all that it said in the console. A page that is well says nothing. */
export interface OpenPage extends AsyncDisposable {
  readonly page: Page;
  readonly console: readonly string[];
}

export interface PageOptions extends BrowserContextOptions {
  /** In the same window as another page, with what that has stored and its connections. */
  readonly beside?: Page;
}

/** Tests by one browser for all steps: it takes a second to start, and more on a busy machine. */
export function testInBrowser(
  name: string,
  steps: Readonly<Record<string, (browser: Browser) => Promise<void>>>,
): void {
  testWith(["chromium"], name, (context) =>
    withBrowser(async (browser) => {
      for (const [step, run] of Object.entries(steps)) await context.step(step, () => run(browser));
    }));
}

/** Starts a browser, closes it after `use`, however that ends. */
export async function withBrowser(use: (browser: Browser) => Promise<void>): Promise<void> {
  const browser = await chromium.launch({ executablePath: chromiumPath, args: ["--no-sandbox"] });
  try {
    await use(browser);
  } finally {
    await browser.close();
  }
}

/** Opens a page and waits until it has something to say. */
export async function openPage(
  browser: Browser,
  address: string,
  { beside, ...options }: PageOptions = {},
): Promise<OpenPage> {
  const context = beside?.context() ?? await browser.newContext({
    viewport: { width: 1440, height: 900 },
    locale: "en-GB",
    timezoneId: "Europe/Zurich",
    ...options,
  });
  const page = await context.newPage();
  const said: string[] = [];
  page.on("console", (message) => said.push(`${message.type()}: ${message.text()}`));
  page.on("pageerror", (error) => said.push(`error: ${error.stack}`));
  await page.goto(address);
  await page.waitForSelector("h1");
  return {
    page,
    console: said,
    async [Symbol.asyncDispose]() {
      await (beside ? page : context).close();
    },
  };
}

/** Returns what keeps people from using a page, as axe-core finds it: a rule and where it is broken. */
export async function accessibilityFaults(page: Page): Promise<string[]> {
  await page.evaluate(axe.source);
  const found = await page.evaluate(async () => {
    const { violations } = await (globalThis as unknown as { axe: typeof axe }).axe.run();
    return violations.flatMap(({ id, nodes }) =>
      nodes.map(({ html, failureSummary }) => `${id}: ${html}\n${failureSummary}`)
    );
  });
  return found;
}

/** Returns by how many pixels a page can be scrolled sideways. */
export function sidewaysPx(page: Page): Promise<number> {
  return page.evaluate("document.documentElement.scrollWidth - innerWidth");
}

/** Does to a page what another tab in front of it does: a browser without a window has all its pages in sight. */
export async function hide(page: Page): Promise<void> {
  await page.evaluate(`
    Object.defineProperty(document, "hidden", { value: true });
    document.dispatchEvent(new Event("visibilitychange"));
  `);
}
