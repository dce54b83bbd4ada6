/**
 * `deno task arrows`: checks all imports against `import_rules.ts`, and rejects import cycles between files, in the plugins too.
 * Test files are exempt.
 */
import { dirname } from "node:path";
import { readArguments } from "../lib/read_arguments.ts";
import { walkFiles } from "../lib/walk_files.ts";
import { findCycles } from "./import_cycles.ts";
import { modules, packageUsers, submodules } from "./import_rules.ts";

export interface Finding {
  readonly file: string;
  readonly line: number;
  readonly message: string;
}

const rulesFile = "scripts/checks/import_rules.ts";

/** Returns the rule violations of one file. `path` is relative to the repository's root. */
export function checkFile(path: string, text: string): Finding[] {
  if (path.endsWith("_test.ts")) return [];
  const module = moduleOf(path);
  if (module !== undefined && !(module in modules)) {
    return [{ file: path, line: 1, message: `add the module "${module}" to ${rulesFile}` }];
  }
  const findings: Finding[] = [];
  for (const { specifier, line } of importsOf(text)) {
    const message = specifier.startsWith(".")
      ? checkRelativeImport(path, resolveImport(path, specifier))
      : checkPackageImport(module, specifier);
    if (message) findings.push({ file: path, line, message: `import "${specifier}": ${message}` });
  }
  return findings;
}

/** Returns `undefined` for `main.ts`, scripts and other files outside the modules. */
function moduleOf(path: string): string | undefined {
  const [top, folder] = path.split("/");
  if (top === "core") return folder;
  return top === "dashboard" ? top : undefined;
}

function resolveImport(importer: string, specifier: string): string {
  return new URL(specifier, `file:///${importer}`).pathname.slice(1);
}

function checkRelativeImport(path: string, target: string): string | undefined {
  if (target.endsWith("_test.ts")) return "the build leaves out test files; rename the file";
  const [module, targetModule] = [moduleOf(path), moduleOf(target)];
  if (module === "dashboard" && targetModule === module) return undefined;
  if (!target.startsWith("core/")) {
    const isAllowed = module === undefined || target.startsWith("profiles/");
    return isAllowed ? undefined : "a module may not import files outside core/";
  }
  if (targetModule === module) {
    return checkSubmoduleImport(path, target) ?? checkPrivateImport(path, target);
  }
  if (module !== undefined && !modules[module].includes(targetModule!)) {
    return forbidden(module, targetModule!, modules[module]);
  }
  // These two modules have no mod.ts, so that each command loads only the file that it needs.
  if (targetModule === "demo") return undefined;
  if (targetModule === "wiring") {
    return path === "main.ts" ? undefined : "only main.ts may import core/wiring/";
  }
  if (module !== undefined && module !== "wiring") {
    const entry = `core/${targetModule}/mod.ts`;
    const isEntry = target === entry || target === "core/yaml/lazy.ts";
    return isEntry ? undefined : `import "${targetModule}" through ${entry}`;
  }
  return /(\/mod|_worker)\.ts$/.test(target)
    ? undefined
    : `import "${targetModule}" through a mod.ts`;
}

/** Checks an import between two files of the same module. */
function checkSubmoduleImport(path: string, target: string): string | undefined {
  const module = moduleOf(path)!;
  const table = submodules[module];
  const root = `core/${module}`;
  if (table === undefined || dirname(path) === root) return undefined;
  const [from, to] = [path, target].map((file) =>
    Object.keys(table).find((name) => file.startsWith(`${root}/${name}/`))
  );
  if (from === undefined) return `add the folder "${dirname(path)}" to ${rulesFile}`;
  if (to === undefined) return `a subfolder may not import files directly in ${root}/`;
  if (from === to || table[from].includes(to)) return undefined;
  return forbidden(`${module}/${from}`, `${module}/${to}`, table[from]);
}

function forbidden(from: string, to: string, allowed: readonly string[]): string {
  return `"${from}" may not import "${to}" (allowed: ${allowed.join(", ") || "none"})`;
}

function checkPrivateImport(path: string, target: string): string | undefined {
  const name = target.split("/").at(-1)!;
  const isPrivate = name.startsWith("_") && dirname(path) !== dirname(target);
  return isPrivate ? `"${name}" is private to its folder` : undefined;
}

function checkPackageImport(module: string | undefined, specifier: string): string | undefined {
  if (/^(npm:|jsr:|http)/.test(specifier)) return "pin the package in deno.json";
  const name = Object.keys(packageUsers).find((each) =>
    specifier === each || specifier.startsWith(`${each}/`)
  );
  if (name === undefined || module === undefined) return undefined;
  const users = packageUsers[name];
  return users.includes(module) ? undefined : `only ${users.join(" and ")} may import "${name}"`;
}

/** Yields the specifiers of static imports, dynamic imports and re-exports, with their line numbers. */
export function* importsOf(text: string): Generator<{ specifier: string; line: number }> {
  const pattern =
    /(?:^|[;\n])\s*(?:import|export)\s[^"';]*?from\s*["']([^"']+)["']|(?:^|[;\n])\s*import\s*["']([^"']+)["']|\bimport\(\s*["']([^"']+)["']/g;
  for (const match of text.matchAll(pattern)) {
    const end = match.index + match[0].length;
    yield {
      specifier: match[1] ?? match[2] ?? match[3],
      line: text.slice(0, end).split("\n").length,
    };
  }
}

if (import.meta.main) {
  readArguments({
    task: "deno task arrows",
    about: `Checks all imports against ${rulesFile}, and rejects import cycles.`,
  });
  const root = new URL("../..", import.meta.url).pathname;
  const folders = ["core", "dashboard", "main.ts", "scripts"];
  const imports = new Map<string, string[]>();
  const errors: string[] = [];
  for (const path of [...walkFiles(root, folders, ".ts"), ...walkFiles(root, folders, ".tsx")]) {
    if (path.endsWith("_test.ts")) continue;
    const text = Deno.readTextFileSync(`${root}/${path}`);
    for (const { line, message } of checkFile(path, text)) {
      errors.push(`${path}:${line}: ${message}`);
    }
    const relative = [...importsOf(text)].filter(({ specifier }) => specifier.startsWith("."));
    imports.set(path, relative.map(({ specifier }) => resolveImport(path, specifier)));
  }
  // Plugins have no modules, and AssemblyScript omits the extension of an import.
  for (const path of walkFiles(root, ["plugins-wasm"], ".ts")) {
    const found = [...importsOf(Deno.readTextFileSync(`${root}/${path}`))];
    imports.set(path, found.map(({ specifier }) => `${resolveImport(path, specifier)}.ts`));
  }
  errors.push(...findCycles(imports).map((cycle) => `import cycle: ${cycle.join(" → ")}`));
  for (const error of errors) console.error(error);
  console.log(`arrows: ${imports.size} files, ${errors.length} errors`);
  if (errors.length > 0) Deno.exit(1);
}
