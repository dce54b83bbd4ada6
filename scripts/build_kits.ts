/**
 * Lays out what `khutulun plugin new` copies, a folder for each language: `build/kits/go/{plugin.go,plugin.yaml,pdk/…}`.
 *
 * An author's files come from the `example/` of the language's kit and from `plugin-pdk/contract/project/`, which all languages
 * share. The kit itself has a folder of its own, so that it can be replaced.
 */
import { existsSync } from "node:fs";
import { walkFiles } from "./walk.ts";

const root = new URL("..", import.meta.url).pathname;

/** Where the files of a kit are, what they may end with, and the folder that an author gets them in. */
const kits = {
  assemblyscript: { from: "plugin-pdk/assemblyscript", ends: [".ts"], to: "pdk" },
  go: { from: "plugin-pdk/go/pdk", ends: [".go"], to: "pdk" },
  javascript: { from: "plugin-pdk/javascript", ends: [".js", ".d.ts"], to: "pdk" },
  rust: { from: "plugin-pdk/rust/khutulun", ends: [".rs"], to: "src/khutulun" },
} as const;

/** What runs plugins in JavaScript: `deno task engine` builds it. Without it there is no kit for them. */
const engine = "build/engine/quickjs.wasm";

/** What compilers leave beside an example. */
const made = /\/(?:dist|target|node_modules)\/|\.wasm$/;

/** Makes `build/kits/` anew. */
export async function buildKits(target = `${root}build/kits`): Promise<void> {
  const begun = `${target}.${crypto.randomUUID()}`;
  for (const language of Object.keys(kits) as (keyof typeof kits)[]) {
    for (const [path, name] of partsOfKit(language)) {
      const place = `${begun}/${language}/${name}`;
      await Deno.mkdir(place.slice(0, place.lastIndexOf("/")), { recursive: true });
      await Deno.copyFile(`${root}${path}`, place);
    }
  }
  await Deno.remove(target, { recursive: true }).catch(() => {});
  await Deno.rename(begun, target);
}

/** Returns the files that the kits are copied from, relative to the checkout. */
export function kitInputs(): string[] {
  const languages = Object.keys(kits) as (keyof typeof kits)[];
  return languages.flatMap((language) => partsOfKit(language).map(([path]) => path));
}

/** Returns each file that a new plugin begins with, and its path there; nothing where the language has no example. */
export function partsOfKit(language: keyof typeof kits): readonly (readonly [string, string])[] {
  const { from, ends, to } = kits[language];
  const example = `plugin-pdk/${language}/example`;
  const own = [...walkFiles(root, [example], "")].filter((path) => !made.test(path));
  if (own.length === 0) return [];
  const isScript = language === "javascript";
  if (isScript && !existsSync(`${root}${engine}`)) return [];
  return [
    ...own.map((path) => [path, path.slice(example.length + 1)] as const),
    ...shared().map((path) => [path, path.slice(path.lastIndexOf("/") + 1)] as const),
    ...ends.flatMap((end) => [...walkFiles(root, [from], end)]).filter((path) =>
      isOfKit(path, from)
    )
      .map((path) => [path, `${to}/${path.slice(from.length + 1)}`] as const),
    ...isScript ? [[engine, `${to}/engine.wasm`] as const] : [],
  ];
}

function shared(): string[] {
  return [...walkFiles(root, ["plugin-pdk/contract/project"], ".yaml")];
}

/** A kit's own tests and its example are not for authors. */
function isOfKit(path: string, from: string): boolean {
  return !path.startsWith(`${from}/example/`) && !/_test\.\w+$/.test(path);
}
