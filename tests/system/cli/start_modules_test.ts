import assert from "node:assert/strict";
import { fileURLToPath } from "node:url";

interface Module {
  readonly specifier: string;
  readonly dependencies?: readonly {
    readonly code?: { readonly specifier: string };
    readonly isDynamic?: boolean;
  }[];
}

const root = new URL("../../../", import.meta.url);

/** Returns the modules that are loaded before any command runs: the static imports of `main.ts`, transitively. */
async function startModules(): Promise<string[]> {
  const { stdout } = await new Deno.Command(Deno.execPath(), {
    args: ["info", "--json", "main.ts"],
    cwd: fileURLToPath(root),
  }).output();
  const { roots, modules } = JSON.parse(new TextDecoder().decode(stdout));
  const known = new Map((modules as Module[]).map((each) => [each.specifier, each]));
  const loaded = new Set<string>(roots);
  for (const specifier of loaded) {
    for (const { code, isDynamic } of known.get(specifier)?.dependencies ?? []) {
      if (code && !isDynamic) loaded.add(code.specifier);
    }
  }
  return [...loaded].map((each) => each.replace(root.href, ""));
}

Deno.test("command startup loads no module that only the agent needs", async () => {
  const modules = await startModules();
  assert.ok(modules.includes("core/cli/mod.ts"));
  const late =
    /^core\/(agent|api\/server|copy|gossip|plan|store|tosca|trust|yaml)\/|^npm:.*\b(x509|yaml|zod)\b|^node:/;
  assert.deepEqual(modules.filter((each) => late.test(each)), []);
});

Deno.test("command startup loads no help code", async () => {
  assert.deepEqual((await startModules()).filter((each) => each.startsWith("core/cli/help/")), []);
});
