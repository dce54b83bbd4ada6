/**
 * Proposes the build commands for a folder's lock files. Dependencies go to `install`, whose result is reused. If their
 * installation needs the project's own files, it goes to `build` instead.
 */
import { joinPath, normalPath, parentOf } from "../../base/mod.ts";
import { limits } from "../draft/mod.ts";

/** Read access to the source folder, by relative path. */
export interface Source {
  has(path: string): Promise<boolean>;
  /** Returns an empty string if the file does not exist. */
  text(path: string): Promise<string>;
}

export interface Proposal {
  readonly install: readonly string[];
  /** The files that `install` reads. Undefined if `install` needs the whole source. */
  readonly inputs: readonly string[] | undefined;
  readonly build?: string;
  /** The distribution's packages, by node name. */
  readonly packages: Readonly<Record<string, Record<"debian" | "fedora", string>>>;
  /** The variables that put the application into production mode. */
  readonly variables?: Readonly<Record<string, string>>;
  /** The files in which other tools select a version of the language. */
  readonly versionFiles: readonly string[];
}

type Propose = (source: Source) => Promise<Proposal>;

/** For each language, the first file that exists decides. Node.js is first, because other builds may use its output. */
const languages: readonly Readonly<Record<string, Propose>>[] = [
  { "package-lock.json": proposeNpm },
  { "uv.lock": proposeUv, "requirements.txt": proposePip },
  { "Gemfile.lock": proposeBundler },
  { "go.mod": proposeGo },
];

export const lockFiles: readonly string[] = languages.flatMap(Object.keys);

export async function proposeBuilds(source: Source): Promise<readonly Proposal[]> {
  const proposals: Proposal[] = [];
  for (const language of languages) {
    const [file] = await existing(source, Object.keys(language));
    if (file !== undefined) proposals.push(await language[file](source));
  }
  return proposals;
}

export async function existing(source: Source, paths: readonly string[]): Promise<string[]> {
  const found = await Promise.all(paths.map((path) => source.has(path)));
  return paths.filter((_, index) => found[index]);
}

const python = {
  packages: { python: { debian: "python3-venv", fedora: "python3" } },
  versionFiles: [".python-version", "runtime.txt"],
} as const;

async function proposePip(source: Source): Promise<Proposal> {
  return {
    ...python,
    install: ["python3 -m venv .venv && .venv/bin/pip install -r requirements.txt"],
    inputs: await requirementFiles(source),
  };
}

const includeOption = /^(?:-[rc]\s*|--(?:requirement|constraint)[\s=]+)["']?([^\s"']+)/;
/** Matches an editable project, a local folder or archive, and a local index. */
const localRequirement =
  /^(-e|--editable|\.|(-f\s*|--find-links[\s=]+)(?![\s=]|https?:))|\bfile:|^[\w-][\w.-]*(\/|\.(whl|zip|tar\.gz)\b)/;

/** Returns `requirements.txt` and the files that it includes, or `undefined` if pip reads other local files. */
async function requirementFiles(source: Source): Promise<string[] | undefined> {
  const found = new Set(["requirements.txt"]);
  for (const file of found) {
    for (const row of (await source.text(file)).split("\n")) {
      const line = row.replace(/(^|\s)#.*/, "").trim();
      if (localRequirement.test(line)) return undefined;
      const included = includeOption.exec(line)?.[1];
      if (included === undefined || included.includes("://")) continue;
      const path = normalPath(joinPath(parentOf(file), included));
      if (/^(\/|\.\.\/)/.test(path) || found.size >= limits.filesMax) return undefined;
      found.add(path);
    }
  }
  return [...found];
}

/** Debian has no package for uv. The host's interpreter is named, because a downloaded one would stay in the cache. */
async function proposeUv(source: Source): Promise<Proposal> {
  const hasLocalPackage = /^source = \{ (editable|directory|path|virtual(?! = "\."))\b/m
    .test(await source.text("uv.lock"));
  return {
    ...python,
    install: [
      "python3 -m venv --clear ~/uv && ~/uv/bin/pip install uv",
      "export UV_PYTHON=/usr/bin/python3 UV_LINK_MODE=copy",
      "~/uv/bin/uv sync --locked --no-dev --compile-bytecode",
    ],
    inputs: hasLocalPackage
      ? undefined
      : ["pyproject.toml", "uv.lock", ...await existing(source, ["uv.toml"])],
  };
}

/** The scripts of the project that `npm ci` runs. */
const installScripts = ["preinstall", "install", "postinstall", "prepublish", "prepare"];

async function proposeNpm(source: Source): Promise<Proposal> {
  const { scripts, workspaces, ...manifest } = parseManifest(await source.text("package.json"));
  const build = ["heroku-postbuild", "build"].find((name) => scripts?.[name]);
  const needsSource = workspaces !== undefined || installScripts.some((name) => scripts?.[name]) ||
    /":"(file:|\.\.?\/)/.test(JSON.stringify(
      Object.entries(manifest).filter(([key]) => /dependencies$|^overrides$/i.test(key)),
    ));
  return {
    install: ["npm ci"],
    inputs: needsSource
      ? undefined
      : ["package.json", "package-lock.json", ...await existing(source, [".npmrc"])],
    build: build && `npm run ${build}`,
    packages: { npm: { debian: "npm", fedora: "nodejs-npm" } },
    variables: { NODE_ENV: "production" },
    versionFiles: [".nvmrc", ".node-version"],
  };
}

interface Manifest {
  readonly scripts?: Readonly<Record<string, unknown>>;
  readonly workspaces?: unknown;
}

/** An invalid file counts as empty, because `npm ci` reports it with a better message. */
function parseManifest(text: string): Manifest {
  try {
    return JSON.parse(text) ?? {};
  } catch {
    return {};
  }
}

/** The settings are stored in `.bundle/config`, where `bundle exec` finds them. Many gems have C extensions. */
async function proposeBundler(source: Source): Promise<Proposal> {
  const needsSource = /^PATH$/m.test(await source.text("Gemfile.lock")) ||
    /^[^#\n]*\b(eval_gemfile|require_relative|File\.)/m.test(await source.text("Gemfile")) ||
    await source.has(".bundle/config");
  return {
    install: [
      "bundle config set --local deployment true",
      "bundle config set --local without development:test",
      "bundle install",
    ],
    inputs: needsSource
      ? undefined
      : ["Gemfile", "Gemfile.lock", ...await existing(source, [".ruby-version", "vendor/cache"])],
    packages: {
      bundler: { debian: "ruby-bundler", fedora: "rubygem-bundler" },
      headers: { debian: "ruby-dev", fedora: "ruby-devel" },
      compiler: { debian: "build-essential", fedora: "gcc-c++" },
    },
    variables: { RACK_ENV: "production" },
    versionFiles: [".ruby-version"],
  };
}

/** Go keeps its modules in the download cache. Without `-modcacherw`, their owner could not delete them. */
function proposeGo(): Promise<Proposal> {
  return Promise.resolve({
    install: [],
    inputs: [],
    build: "go build -modcacherw -o bin/ ./...",
    packages: { go: { debian: "golang-go", fedora: "golang" } },
    versionFiles: [],
  });
}
