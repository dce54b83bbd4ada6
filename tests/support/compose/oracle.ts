/** Compares the Compose loader with `docker-compose config --format json`. */
import { formatProblem, ProblemError } from "../../../core/base/mod.ts";
import { type LoadOptions, loadProject } from "../../../core/import/compose/load/mod.ts";
import type { ImportFiles } from "../../../core/import/mod.ts";
import type { YamlNode } from "../../../core/yaml/mod.ts";
import { composePath } from "../needs.ts";

/** The arguments of one run. Paths are relative to the project's folder. */
export interface Invocation extends Omit<LoadOptions, "environment" | "allowMissing"> {
  readonly shell?: Readonly<Record<string, string>>;
  /** The files for `-f`. By default, the folder is searched. */
  readonly paths?: readonly string[];
}

export interface TestProject extends Invocation {
  readonly files: Readonly<Record<string, string>>;
}

export interface Comparison {
  /** `rejected`: both programs reject the project. */
  readonly verdict: "identical" | "rejected" | "different";
  /** The differences, or both error messages. */
  readonly details: readonly string[];
}

type Tree = null | boolean | number | string | Tree[] | { [key: string]: Tree };
type Outcome = { readonly model: Tree } | { readonly error: string };

/** Writes a project to a temporary folder named `shop`, and compares it there. */
export async function compareProject(project: TestProject): Promise<Comparison> {
  const parent = await Deno.realPath(await Deno.makeTempDir({ prefix: "khutulun-compose-" }));
  try {
    for (const [path, text] of Object.entries(project.files)) {
      await Deno.mkdir(`${parent}/shop/${path}`.replace(/\/[^/]*$/, ""), { recursive: true });
      await Deno.writeTextFile(`${parent}/shop/${path}`, text);
    }
    return await compareFolder(`${parent}/shop`, project);
  } finally {
    await Deno.remove(parent, { recursive: true });
  }
}

/** Loads the project in an absolute folder with both programs. Neither program sees this process's variables. */
export async function compareFolder(folder: string, run: Invocation = {}): Promise<Comparison> {
  // `config` needs no daemon, and the socket path keeps Compose away from this machine's daemon.
  const shell = {
    HOME: `${folder}/.no-home`,
    DOCKER_HOST: "unix:///nonexistent/docker.sock",
    ...run.shell,
  };
  const [theirs, ours] = await Promise.all([
    runCompose(folder, run, shell),
    runLoader(folder, run, shell),
  ]);
  if ("model" in theirs && "model" in ours) {
    const details = differences(theirs.model, ours.model, []);
    return { verdict: details.length === 0 ? "identical" : "different", details };
  }
  const describe = (outcome: Outcome): string => "error" in outcome ? outcome.error : "accepted";
  return {
    verdict: "error" in theirs && "error" in ours ? "rejected" : "different",
    details: [`Compose: ${describe(theirs)}`, `Khutulun: ${describe(ours)}`],
  };
}

async function runCompose(
  cwd: string,
  { paths = [], envFiles = [], profiles = [], name }: Invocation,
  env: Record<string, string>,
): Promise<Outcome> {
  const args = [
    ...paths.map((path) => `--file=${path}`),
    ...envFiles.map((path) => `--env-file=${path}`),
    ...profiles.map((profile) => `--profile=${profile}`),
    ...name ? [`--project-name=${name}`] : [],
    // The loader keeps unused resources, which the inactive services may need.
    ...["--all-resources", "config", "--format=json"],
  ];
  const output = await new Deno.Command(composePath, { args, cwd, env, clearEnv: true }).output();
  const [stdout, stderr] = [output.stdout, output.stderr].map((bytes) =>
    new TextDecoder().decode(bytes)
  );
  // Compose doubles each dollar sign, so that its output can be loaded again.
  if (output.success) return { model: JSON.parse(stdout.replaceAll("$$", "$")) };
  return { error: stderr.split("\n").filter((line) => !line.includes("level=warning"))[0] };
}

async function runLoader(
  folder: string,
  { paths = ["."], ...options }: Invocation,
  shell: Record<string, string>,
): Promise<Outcome> {
  try {
    const environment = new Map(Object.entries(shell));
    const { root } = await loadProject(diskFiles(folder), paths, { ...options, environment });
    return { model: toTree(root) };
  } catch (error) {
    if (!(error instanceof ProblemError)) throw error;
    return { error: formatProblem(error.problem) };
  }
}

function diskFiles(cwd: string): ImportFiles {
  const absolute = (path: string): string => path.startsWith("/") ? path : `${cwd}/${path}`;
  return {
    absolute,
    read: (path) => Deno.readFile(absolute(path)),
    list: (path) => Array.fromAsync(Deno.readDir(absolute(path)), ({ name }) => name),
    kind: (path) =>
      Deno.stat(absolute(path)).then(({ isFile }) => isFile ? "file" : "directory", (error) => {
        if (error instanceof Deno.errors.NotFound) return undefined;
        throw error;
      }),
  };
}

/** Unlike `toJson`, rounds large integers, as `JSON.parse` does with Compose's output. */
function toTree(node: YamlNode): Tree {
  if (node.kind === "list") return node.items.map(toTree);
  if (node.kind === "map") {
    return Object.fromEntries(node.entries.map(({ key, value }) => [toTree(key), toTree(value)]));
  }
  const { value } = node;
  if (typeof value === "bigint") return Number(value);
  return typeof value === "object" && value !== null ? value.value : value;
}

/** The values that only Compose prints, because of the way that Go serialises its structures. */
const onlyInCompose: readonly (readonly [path: RegExp, json: string])[] = [
  // An absent command is printed as null.
  [/^services [^ ]+ (entrypoint|((pre_start|post_start|pre_stop) \d+ )?command)$/, "null"],
  // A structure that is not a pointer is printed even if it is absent.
  [/^(services [^ ]+ deploy (resources|placement)|networks [^ ]+ ipam)$/, "{}"],
  [/^services [^ ]+ develop watch \d+ exec$/, '{"command":null}'],
];

/** The values that only the loader has, because the converter needs them. */
const onlyInLoader: readonly (readonly [path: RegExp, json?: string])[] = [
  // Compose prints neither nested extensions nor the top-level models.
  [/^(services|networks|volumes|secrets|configs) [^ ]+ (.* )?x-[^ ]*$/],
  [/^models$/],
  // Compose omits a limit of zero.
  [/^services [^ ]+ (build )?ulimits [^ ]+ (soft|hard)$/, "0"],
  // Compose prints this flag only if it is false.
  [/^services [^ ]+ volumes \d+ bind create_host_path$/, "true"],
];

/** Lists the differences. Apart from the cases that this file explains, types, values and list order must be equal. */
function differences(theirs: Tree | undefined, ours: Tree | undefined, path: string[]): string[] {
  const place = path.join(" ");
  const isExcused = (rules: typeof onlyInLoader, value: Tree | undefined): boolean =>
    rules.some(([pattern, json]) => pattern.test(place) && (json ?? show(value)) === show(value));
  if (ours === undefined && isExcused(onlyInCompose, theirs)) return [];
  if (theirs === undefined && isExcused(onlyInLoader, ours)) return [];
  // The loader keeps the order of the file. Compose sorts hosts, and prints SSH keys as a list in random order.
  if (/^services [^ ]+ (build )?extra_hosts$/.test(place) && Array.isArray(ours)) ours.sort();
  if (/^services [^ ]+ build ssh$/.test(place) && show(ours) === '{"default":""}') {
    ours = ["default"];
  }
  // Compose prints a single limit of zero as two omitted limits.
  if (/^services [^ ]+ (build )?ulimits [^ ]+$/.test(place) && ours === 0) ours = {};
  if (isRecord(theirs) && isRecord(ours) && Array.isArray(theirs) === Array.isArray(ours)) {
    // Compose does not print the value that a secret or config takes from a variable.
    if (/^(secrets|configs) [^ ]+$/.test(place) && "environment" in ours) delete ours.content;
    // Go prints the untagged fields of these structures in upper case.
    if (/^services [^ ]+ blkio_config \w+ \d+$/.test(place)) theirs = withLowerCaseKeys(theirs);
    const [left, right] = [theirs, ours];
    return [...new Set([...Object.keys(left), ...Object.keys(right)])]
      .flatMap((key) => differences(left[key], right[key], [...path, key]));
  }
  if (theirs === ours) return [];
  return [`${path.join(".")}: Compose has ${show(theirs)}, Khutulun has ${show(ours)}`];
}

function isRecord(tree: Tree | undefined): tree is Record<string, Tree> {
  return typeof tree === "object" && tree !== null;
}

function withLowerCaseKeys(record: Record<string, Tree>): Record<string, Tree> {
  return Object.fromEntries(
    Object.entries(record).map(([key, value]) => [key.toLowerCase(), value]),
  );
}

function show(tree: Tree | undefined): string {
  return JSON.stringify(tree) ?? "nothing";
}
