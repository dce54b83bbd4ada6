/**
 * Assembles the templates that `khutulun plugin new` copies, one folder per language:
 * `build/kits/go/{plugin.go,plugin.yaml,pdk/…}`.
 *
 * The author's files come from the kit's `example/` and from `plugin-pdk/contract/project/`, which all languages share.
 * The kit's library goes into a separate subfolder, so that it can be upgraded.
 */
import { existsSync } from "node:fs";
import { walkFiles } from "../lib/walk_files.ts";

const root = new URL("../..", import.meta.url).pathname;

/** For each kit: its source folder, its file extensions, and its folder in a new plugin project. */
const kits = {
  assemblyscript: { from: "plugin-pdk/assemblyscript", ends: [".ts"], to: "pdk" },
  go: { from: "plugin-pdk/go/pdk", ends: [".go"], to: "pdk" },
  javascript: { from: "plugin-pdk/javascript", ends: [".js", ".d.ts"], to: "pdk" },
  rust: { from: "plugin-pdk/rust/khutulun", ends: [".rs"], to: "src/khutulun" },
} as const;

/**
 * The engine for JavaScript plugins, built by `deno task engine`. If the engine is missing, the JavaScript kit is
 * omitted.
 */
const engine = "build/engine/quickjs.wasm";

/** Matches compiler output in an example's folder. */
const compilerOutput = /\/(?:dist|target|node_modules)\/|\.wasm$/;

/** Rebuilds `build/kits/` from scratch. */
export async function buildKits(target = `${root}build/kits`): Promise<void> {
  const staging = `${target}.${crypto.randomUUID()}`;
  for (const language of Object.keys(kits) as (keyof typeof kits)[]) {
    for (const [path, name] of partsOfKit(language)) {
      const place = `${staging}/${language}/${name}`;
      await Deno.mkdir(place.slice(0, place.lastIndexOf("/")), { recursive: true });
      await Deno.copyFile(`${root}${path}`, place);
    }
  }
  await Deno.remove(target, { recursive: true }).catch(() => {});
  await Deno.rename(staging, target);
}

/** Returns the files that the kits are copied from, relative to the checkout. */
export function kitInputs(): string[] {
  const languages = Object.keys(kits) as (keyof typeof kits)[];
  return languages.flatMap((language) => partsOfKit(language).map(([path]) => path));
}

/**
 * Returns the source and destination path of each file in a new plugin project. Returns an empty list if the language's
 * kit is unavailable.
 */
export function partsOfKit(language: keyof typeof kits): readonly (readonly [string, string])[] {
  const { from, ends, to } = kits[language];
  const example = `plugin-pdk/${language}/example`;
  const own = [...walkFiles(root, [example], "")].filter((path) => !compilerOutput.test(path));
  if (own.length === 0) return [];
  const isScript = language === "javascript";
  if (isScript && !existsSync(`${root}${engine}`)) return [];
  return [
    ...own.map((path) => [path, path.slice(example.length + 1)] as const),
    ...shared().map((path) => [path, path.slice(path.lastIndexOf("/") + 1)] as const),
    ...ends.flatMap((end) => [...walkFiles(root, [from], end)]).filter((path) =>
      isLibraryFile(path, from)
    )
      .map((path) => [path, `${to}/${path.slice(from.length + 1)}`] as const),
    ...isScript ? [[engine, `${to}/engine.wasm`] as const] : [],
  ];
}

function shared(): string[] {
  return [...walkFiles(root, ["plugin-pdk/contract/project"], ".yaml")];
}

/** Whether a file belongs to the kit's library. The kit's tests and example do not. */
function isLibraryFile(path: string, from: string): boolean {
  return !path.startsWith(`${from}/example/`) && !/_test\.\w+$/.test(path);
}
