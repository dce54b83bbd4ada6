/**
 * The commands that reach an agent, by their group. A test compares these lists with the declarations, because loading all
 * declarations would add a third to the time of a command.
 */

const inCluster = {
  "": "seed join leave install uninstall dashboard apply audit doctor",
  "certificate": "authority",
  "cluster": "status restore move-state",
  "cluster backup": "create schedule list unschedule",
  "cluster token": "create list revoke",
  "cluster key": "list rotate",
  "cluster authority": "rotate",
  "context": "issued revoke",
  "host": "list show label cordon uncordon drain reboot remove lost",
  "namespace": "list show confine unconfine",
  "alert": "list test remove",
};

const inNamespace = {
  "": "top rehearse why adopt eject",
  "service":
    "list show plan deploy update scale move stop start restart history rollback run runs inputs output logs exec forward script delete",
  "instance": "list",
  "connection": "list",
  "job": "list run cancel history",
  "data": "list backup backups export restore purge",
  "certificate": "list renew",
  "context": "create",
  "secret": "set list show remove",
  "event": "list",
  "alert": "add",
  "template": "register list show remove",
  "profile": "register list show remove",
  "plugin": "register list show remove",
  "type": "list show",
};

function entriesOf(
  groups: Record<string, string>,
  options: readonly string[],
): [string, readonly string[]][] {
  return Object.entries(groups).flatMap(([group, names]) =>
    names.split(" ").map((
      name,
    ): [string, readonly string[]] => [`${group} ${name}`.trim(), options])
  );
}

export const scopeOptions: ReadonlyMap<string, readonly string[]> = new Map([
  ...entriesOf(inCluster, ["root"]),
  ...entriesOf(inNamespace, ["root", "namespace"]),
]);

/** The commands that act on the host on which they run, and so take no context. */
const hostCommands = new Set([
  "seed",
  "join",
  "leave",
  "install",
  "uninstall",
  "cluster restore",
  "adopt",
]);

export interface ScopedCommand {
  readonly name: string;
  readonly options: readonly string[];
  readonly actsOnHost: boolean;
}

/** Finds the command at the start of the words. Returns `undefined` if that command reaches no agent. */
export function findScopedCommand(words: readonly string[]): ScopedCommand | undefined {
  for (let count = 1; count <= words.length; count++) {
    const name = words.slice(0, count).join(" ");
    const options = scopeOptions.get(name);
    if (options) return { name, options, actsOnHost: hostCommands.has(name) };
  }
}
