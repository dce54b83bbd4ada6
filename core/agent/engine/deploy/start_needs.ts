import { message, type Problem, problem, shellQuote, theTemplate } from "../../../base/mod.ts";
import { hasType } from "../../../clout/mod.ts";
import type { Step } from "../../../plan/mod.ts";
import { hasTrait, type Item } from "../../../plugin/mod.ts";
import type { CommandResult } from "../../../ports/mod.ts";
import { runAsOf } from "../../services/users/run_as.ts";
import type { EngineContext } from "../engine_context.ts";

const typed = (name: string) => `org.khutulun:1.0::${name}`;

/** systemd settings with which a unit creates its own user or directory, or sees a different file system. */
const selfProvisioningSettings =
  /^(DynamicUser|\w*Directory|\w*Image|Bind\w*|TemporaryFileSystem)$/;

const commandMsMax = 5_000;

/** The exit code of `getent` for an unknown name. */
const unknownExit = 2;

/**
 * Returns a warning for each user, group or working directory that a program needs and the local host lacks, unless the
 * service may create it.
 */
export async function unmetStartNeeds(
  { files, host, options, processes }: EngineContext,
  items: readonly Item[],
  steps: readonly Step[],
): Promise<Problem[]> {
  const busy = new Set(steps.map(({ item }) => item));
  // Installing a package may create users, groups and directories.
  if (items.some((each) => busy.has(each.id) && hasTrait(each, "preparesHost"))) return [];
  const starting = new Set(steps.filter(({ gate }) => gate === "start").map(({ item }) => item));
  const programs = items.filter((each) => starting.has(each.id) && isOnHost(each));
  const directories = items.filter((each) => hasType(each, typed("Directory")))
    .map(({ attributes, properties }) => attributes.path ?? properties.path);
  const created = [options.paths.data, ...directories];

  const lookups = new Map<string, Promise<CommandResult>>();
  const isUnknown = async (database: "passwd" | "group", name: unknown): Promise<boolean> => {
    if (typeof name !== "string" || !/\D/.test(name)) return false; // numeric ids need no entry
    const argv = ["getent", database, name];
    const key = argv.join(" ");
    if (!lookups.has(key)) lookups.set(key, processes.run({ argv, timeoutMs: commandMsMax }));
    return (await lookups.get(key)!).exit === unknownExit;
  };
  const isMissing = async (directory: unknown): Promise<boolean> => {
    if (typeof directory !== "string" || !directory.startsWith("/")) return false;
    if (created.some((path) => `${directory}/`.startsWith(`${path}/`))) return false;
    return await files.stat(directory).then((found) => found === undefined, () => false);
  };
  const check = async ({ id, properties, types }: Item): Promise<Problem[]> => {
    const { group, settings, user, working_directory: path } = properties;
    if (Object.keys(settings ?? {}).some((each) => selfProvisioningSettings.test(each))) return [];
    const unmet: [what: string, command: string][] = [];
    const isCreated = runAsOf({ types, properties }) === "service";
    if (!isCreated && await isUnknown("passwd", user)) {
      unmet.push([`user "${user}"`, `useradd --system ${user}`]);
    }
    if (await isUnknown("group", group)) {
      unmet.push([`group "${group}"`, `groupadd --system ${group}`]);
    }
    if (await isMissing(path)) {
      unmet.push([`directory "${path}"`, `mkdir -p ${shellQuote(String(path))}`]);
    }
    return unmet.map(([what, command]) =>
      problem("AGENT_START_UNMET", {
        severity: "warning",
        what: `Instance "${id}" cannot start: there is no ${what}`,
        where: { host, subject: id },
        fix: message("Correct ", theTemplate, `, or run on host "${host}": ${command}`),
      })
    );
  };
  return (await Promise.all(programs.map(check))).flat();
}

/** Whether the item is a process that runs directly on the host, not inside another instance. */
function isOnHost({ types, relations }: Item): boolean {
  return hasType({ types }, typed("Process")) &&
    !relations.some((each) => each.side === "source" && hasType(each, typed("Inside")));
}
