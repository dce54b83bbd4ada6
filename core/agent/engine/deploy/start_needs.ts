import { type Problem, problem } from "../../../base/mod.ts";
import { hasType } from "../../../clout/mod.ts";
import type { Step } from "../../../plan/mod.ts";
import { hasTrait, type Item } from "../../../plugin/mod.ts";
import type { EngineContext } from "../engine_context.ts";

type Parts = Pick<EngineContext, "files" | "host" | "options" | "processes">;

const typed = (name: string) => `org.khutulun:1.0::${name}`;

/** systemd settings with which a unit creates its own user or directory, or sees a different file system. */
const making = /^(DynamicUser|\w*Directory|\w*Image|Bind\w*|TemporaryFileSystem)$/;

const commandMsMax = 5_000;

/** The exit code of `getent` for an unknown name. */
const unknownExit = 2;

/**
 * Returns a warning for each user, group or working directory that a program needs and the local host lacks, unless the
 * service may create it.
 */
export async function unmetStartNeeds(
  parts: Parts,
  items: readonly Item[],
  steps: readonly Step[],
): Promise<Problem[]> {
  const busy = new Set(steps.map(({ item }) => item));
  // Installing a package may create users, groups and directories.
  if (items.some((each) => busy.has(each.id) && hasTrait(each, "preparesHost"))) return [];
  const starting = new Set(steps.filter(({ gate }) => gate === "start").map(({ item }) => item));
  const programs = items.filter((each) => starting.has(each.id) && isOnHost(each));
  const made = items.filter((each) => hasType(each, typed("Directory")))
    .map(({ attributes, properties }) => attributes.path ?? properties.path);
  const host = new StartNeeds(parts, [parts.options.paths.data, ...made]);
  return (await Promise.all(programs.map((each) => host.unmetBy(each)))).flat();
}

/** Whether the item is a process that runs directly on the host, not inside another instance. */
function isOnHost({ types, relations }: Item): boolean {
  return hasType({ types }, typed("Process")) &&
    !relations.some((each) => each.side === "source" && hasType(each, typed("Inside")));
}

class StartNeeds {
  readonly #parts: Parts;
  readonly #made: readonly unknown[];
  readonly #unknown = new Map<string, Promise<boolean>>();

  constructor(parts: Parts, made: readonly unknown[]) {
    this.#parts = parts;
    this.#made = made;
  }

  async unmetBy({ id, properties }: Item): Promise<Problem[]> {
    const { group, settings, user, working_directory: directory } = properties;
    if (Object.keys(settings ?? {}).some((each) => making.test(each))) return [];
    const { host } = this.#parts;
    const unmet = (what: string, command: string) =>
      problem("AGENT_START_UNMET", {
        severity: "warning",
        what: `Instance "${id}" cannot start: there is no ${what}`,
        where: { host, subject: id },
        fix: `Correct the template, or run on host "${host}": ${command}`,
      });
    return [
      ...await this.#isUnknown("passwd", user)
        ? [unmet(`user "${user}"`, `useradd --system ${user}`)]
        : [],
      ...await this.#isUnknown("group", group)
        ? [unmet(`group "${group}"`, `groupadd --system ${group}`)]
        : [],
      ...await this.#isMissing(directory)
        ? [unmet(`directory "${directory}"`, `mkdir -p ${directory}`)]
        : [],
    ];
  }

  async #isUnknown(database: "passwd" | "group", name: unknown): Promise<boolean> {
    if (typeof name !== "string" || !/\D/.test(name)) return false;
    const argv = ["getent", database, name];
    const key = argv.join(" ");
    const known = this.#unknown.get(key) ??
      this.#parts.processes.run({ argv, timeoutMs: commandMsMax })
        .then(({ exit }) => exit === unknownExit);
    this.#unknown.set(key, known);
    return await known;
  }

  async #isMissing(directory: unknown): Promise<boolean> {
    if (typeof directory !== "string" || !directory.startsWith("/")) return false;
    if (this.#made.some((path) => `${directory}/`.startsWith(`${path}/`))) return false;
    const { files } = this.#parts;
    return await files.stat(directory).then((found) => found === undefined, () => false);
  }
}
