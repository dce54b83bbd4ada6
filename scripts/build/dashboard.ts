/**
 * Bundles `dashboard/` into `build/dashboard/`, from which the agent serves the dashboard.
 *
 *     deno run -A scripts/build/dashboard.ts
 *
 * Asset URLs in `index.html` include a content digest, so browsers can cache the assets until they change.
 */
const root = new URL("../..", import.meta.url).pathname;

/** The assets that `index.html` references. */
const assets = ["app.js", "app.css", "mark.svg"] as const;
const digestDigits = 16;

/** Builds the dashboard of the checkout `from`. Throws with the bundler's output if bundling fails. */
export async function buildDashboard(
  target = `${root}build/dashboard`,
  from = root,
): Promise<void> {
  const files = new Map<string, Uint8Array>([
    ["app.js", await bundle(from, "src/main.tsx")],
    ["app.css", await bundle(from, "app.css")],
    ["mark.svg", await Deno.readFile(`${from}dashboard/mark.svg`)],
  ]);
  let page = await Deno.readTextFile(`${from}dashboard/index.html`);
  for (const name of assets) {
    if (!page.includes(`"/${name}"`)) throw new Error(`dashboard/index.html has no "/${name}"`);
    page = page.replaceAll(`"/${name}"`, `"/${name}?v=${await digestOf(files.get(name)!)}"`);
  }
  files.set("index.html", new TextEncoder().encode(page));
  await Deno.mkdir(target, { recursive: true });
  for (const [name, bytes] of files) await replace(`${target}/${name}`, bytes);
}

async function bundle(from: string, entry: string): Promise<Uint8Array> {
  const { success, stdout, stderr } = await new Deno.Command(Deno.execPath(), {
    args: ["bundle", "--quiet", "--platform", "browser", "--minify", `dashboard/${entry}`],
    cwd: from,
  }).output();
  if (success) return stdout;
  throw new Error(`Cannot bundle the dashboard: ${new TextDecoder().decode(stderr)}`);
}

async function digestOf(bytes: Uint8Array): Promise<string> {
  const hash = await crypto.subtle.digest("SHA-256", bytes as Uint8Array<ArrayBuffer>);
  return new Uint8Array(hash).toHex().slice(0, digestDigits);
}

async function replace(path: string, bytes: Uint8Array): Promise<void> {
  const temporary = `${path}.${crypto.randomUUID()}`;
  await Deno.writeFile(temporary, bytes);
  await Deno.rename(temporary, path);
}

if (import.meta.main) {
  await buildDashboard();
  console.log("build/dashboard");
}
