/** Builds the examples of `plugin-pdk/` if their compilers are installed, and caches the results by source hash. */
import { createHash } from "node:crypto";
import { existsSync } from "node:fs";
import { dirname } from "node:path";
import { partsOfKit } from "../../../scripts/build/kits.ts";
import { walkFiles } from "../../../scripts/lib/walk_files.ts";
import { type CompiledLanguage, toolchains } from "./toolchains.ts";

const root = new URL("../../..", import.meta.url).pathname;
const buildFolder = `${root}build/kit-examples/`;

type Built = { readonly path: string } | { readonly reason: string };

const built = new Map<CompiledLanguage, Built>();

/** Builds an example on first use. Returns the reason why it cannot be built, or `undefined` if it is available. */
export function whyNoKit(language: CompiledLanguage): string | undefined {
  const found = built.get(language) ?? build(language);
  built.set(language, found);
  return "reason" in found ? found.reason : undefined;
}

/** Returns the WebAssembly module of an example that has been built. */
export function kitExample(language: CompiledLanguage): Uint8Array {
  const found = built.get(language);
  if (found === undefined || "reason" in found) throw new Error(`${language} was not built`);
  return Deno.readFileSync(found.path);
}

function build(language: CompiledLanguage): Built {
  const sources = sourcesOf(language).map(([path, name]) =>
    [name, Deno.readFileSync(`${root}${path}`)] as const
  );
  const hash = createHash("sha256");
  for (const [name, bytes] of sources) hash.update(name).update(bytes);
  const path = `${buildFolder}${language}-${hash.digest("hex").slice(0, 16)}.wasm`;
  if (existsSync(path)) return { path };
  const toolchain = toolchains[language]();
  if (typeof toolchain === "string") return { reason: toolchain };
  const folder = `${buildFolder}${language}`;
  for (const [name, bytes] of sources) {
    Deno.mkdirSync(dirname(`${folder}/${name}`), { recursive: true });
    Deno.writeFileSync(`${folder}/${name}`, bytes);
  }
  for (const { argv, env, noLibraries } of toolchain.commands) {
    const options = { args: argv.slice(1), cwd: folder, env, stdin: "null" } as const;
    const { code, stdout, stderr } = new Deno.Command(argv[0], options).outputSync();
    if (code === 0) continue;
    const said = [stdout, stderr].map((each) => new TextDecoder().decode(each)).join("").trim();
    const lacking = noLibraries && said.match(noLibraries)?.[0];
    if (lacking) return { reason: `needs its libraries: ${lacking.trim()}` };
    throw new Error(`${argv.join(" ")}: ${said}`);
  }
  Deno.renameSync(`${folder}/${toolchain.output ?? "plugin.wasm"}`, path);
  return { path };
}

/** Returns the repository path of each source file of an example, with its path in a plugin author's project. */
function sourcesOf(language: CompiledLanguage): readonly (readonly [string, string])[] {
  if (language === "go" || language === "rust") {
    return partsOfKit(language).filter(([, name]) => !name.endsWith(".yaml"));
  }
  const folder = `plugin-pdk/${language}`;
  return [...walkFiles(root, [folder], "")].map((path) => [path, path.slice(folder.length + 1)]);
}
