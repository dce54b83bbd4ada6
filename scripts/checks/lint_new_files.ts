/**
 * Runs the linters for shell scripts, Python and plugins on the files that were added since `baseCommit`. Older files
 * predate the linters, and are checked only if a command below names their folder.
 *
 *     deno task check:shell
 *     deno task check:python
 *     deno task check:plugins
 */
import { readArguments } from "../lib/read_arguments.ts";
import { type Language, newFiles } from "./new_files.ts";

const root = new URL("../..", import.meta.url).pathname;
const baseCommit = "058a37b7";

/** `.ci/install` installs ruff and mypy in this folder. */
const pythonTools = "/opt/python-checks-1/bin";

/** The rules of the rest of the repository. `deno.json` is ignored, because it excludes the plugins. */
const denoLint = [
  Deno.execPath(),
  "lint",
  "--quiet",
  "--no-config",
  "--rules-tags=recommended,jsr,workspace",
];

/** The lint rules that cannot apply to AssemblyScript. */
const inapplicableRules = [
  "verbatim-module-syntax", // The rule demands `import type`, which the compiler does not parse.
];

const checks: Record<string, { readonly about: string; commands(): string[][] }> = {
  shell: {
    about: `Checks the shell scripts that were added since ${baseCommit} with ShellCheck.`,
    commands: () => onNewFiles("shell", ["shellcheck"]),
  },
  python: {
    about:
      `Checks library/, its tests, and the Python that was added since ${baseCommit} with ruff.\n` +
      "Also checks the format and the types of library/postgres/.",
    commands: () => [
      [
        "ruff",
        "check",
        "--no-cache",
        "library",
        "tests/system/library",
        ...newFiles(root, baseCommit, "python"),
      ],
      ["ruff", "format", "--no-cache", "--check", "library/postgres"],
      ["mypy", "library/postgres"],
    ],
  },
  plugins: {
    about: `Checks the plugin and kit sources that were added since ${baseCommit} with deno lint.`,
    commands: () => [
      ...onNewFiles("assemblyscript", [
        ...denoLint,
        `--rules-exclude=${inapplicableRules.join(",")}`,
      ]),
      ...onNewFiles("javascript", denoLint),
    ],
  },
};

/** Returns the command for a language's new files, or no command if there are no such files. */
function onNewFiles(language: Language, linter: readonly string[]): string[][] {
  const files = newFiles(root, baseCommit, language);
  return files.length > 0 ? [[...linter, ...files]] : [];
}

const [name, ...rest] = Deno.args;
if (!Object.hasOwn(checks, name)) {
  console.error(`Usage: lint_new_files.ts ${Object.keys(checks).join("|")}`);
  Deno.exit(2);
}
const task = `deno task check:${name}`;
readArguments({ task, about: checks[name].about }, rest);
try {
  const env = { PATH: `${pythonTools}:${Deno.env.get("PATH")}` };
  for (const [program, ...args] of checks[name].commands()) {
    const { success } = await new Deno.Command(program, { args, cwd: root, env }).spawn().status;
    if (!success) Deno.exitCode = 1;
  }
} catch (error) {
  console.error(`${task}: ${(error as Error).message}`);
  Deno.exitCode = 1;
}
