/** The values of systemd's specifiers (systemd.unit(5), "Specifiers") that follow from a unit's name and path. */

/** Returns the home directory that contains a user's unit, or `undefined` for a system unit. */
export function homeOf(absolutePath: string): string | undefined {
  return /^(\/.*?)\/\.config\//.exec(absolutePath)?.[1];
}

/** Returns the value of each known specifier, by letter. `unit` is a full name, such as `web@blue.service`. */
export function specifiersOf(unit: string, absolutePath: string): ReadonlyMap<string, string> {
  const name = unit.replace(/\.\w+$/, "");
  const [, prefix, instance] = /^([^@]*)(?:@(.*))?$/s.exec(name)!;
  const last = prefix.slice(prefix.lastIndexOf("-") + 1);
  const home = homeOf(absolutePath);
  const isSystem = /^\/(etc|run|usr|lib)\/(?!.*\/users?\/)/.test(absolutePath);
  return new Map(Object.entries({
    "%": "%",
    p: prefix,
    P: unescapeName(prefix),
    j: last,
    J: unescapeName(last),
    n: unit,
    N: name,
    // A template has no instance name until systemd instantiates it.
    ...instance !== "" && {
      i: instance ?? "",
      I: unescapeName(instance ?? ""),
      f: `/${unescapeName(instance ?? prefix)}`,
    },
    h: home ?? "/root",
    t: "/run",
    T: "/tmp",
    V: "/var/tmp",
    C: home ? `${home}/.cache` : "/var/cache",
    D: home ? `${home}/.local/share` : "/usr/share",
    E: home ? `${home}/.config` : "/etc",
    L: home ? `${home}/.local/state/log` : "/var/log",
    S: home ? `${home}/.local/state` : "/var/lib",
    ...isSystem && { u: "root", U: "0", g: "root", G: "0" },
  }));
}

/** Reverses systemd-escape(1). */
function unescapeName(name: string): string {
  return name.replaceAll(
    /-|\\x([\da-f]{2})/gi,
    (_, code) => code ? String.fromCharCode(parseInt(code, 16)) : "/",
  );
}
