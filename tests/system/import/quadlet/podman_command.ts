/** A canonical form of podman commands, in which equivalent spellings are equal. */

/** The values of each option, in order. The key `arguments` holds the words after the options. */
export type Command = Record<string, readonly string[]>;

/** The options that take no separate value. */
const flags =
  /^(-d|--(replace|rm|ignore|init|env-host|read-only|read-only-tmpfs|privileged|internal))$/;

/** Parses the options and arguments of a command such as `podman run`. */
export function parseCommand(words: readonly string[]): Command {
  const command: Record<string, string[]> = {};
  let at = 0;
  for (; words[at]?.startsWith("-"); at++) {
    const [, option, attached] = /^([^=]*)(?:=(.*))?$/s.exec(words[at])!;
    const value = attached ?? (flags.test(option) ? "true" : words[++at]);
    const [name, canonical] = canonicalOption(option, value);
    (command[name] ??= []).push(canonical);
  }
  // These options form sets or maps. The generator sorts the maps.
  for (const name of ["--env", "--label", "--annotation", "--security-opt", "--publish"]) {
    command[name]?.sort();
  }
  for (const name of ["--volume", "--tmpfs", "--opt", "--network-alias"]) command[name]?.sort();
  return { ...command, arguments: words.slice(at) };
}

function canonicalOption(option: string, value: string): readonly [string, string] {
  switch (option) {
    case "-v":
    case "--volume": {
      const parts = value.split(":");
      const [source, target, options = ""] = parts.length === 1 ? ["", value] : parts;
      return ["--volume", mountText(source, target, options.split(","))];
    }
    case "--mount":
      return canonicalMount(value);
    case "--publish":
      return [option, value.replace(/\/tcp$/, "")];
    case "--cap-add":
    case "--cap-drop":
      return [option, value.toLowerCase()];
    case "--device": {
      const [source, ...rest] = value.split(":");
      const target = rest[0]?.startsWith("/") ? rest.shift() : source;
      return [option, `${source}:${target}:${rest[0] ?? "rwm"}`];
    }
    case "--entrypoint":
      return [option, JSON.stringify(value.startsWith("[") ? JSON.parse(value) : [value])];
    case "--health-cmd":
      return [option, JSON.stringify(healthTest(value))];
    case "--health-on-failure":
      return [option, value === "none" ? value : "restart"];
    default:
      return [option, value];
  }
}

function canonicalMount(value: string): readonly [string, string] {
  const options = value.split(",").map((option) =>
    option.replace(/^src=/, "source=").replace(/^(dst|destination)=/, "target=")
      .replace(/^(ro|readonly)(=true)?$/, "ro").replace(/^relabel=private$/, "Z").replace(
        /^U=true$/,
        "U",
      ).replace(/^bind-nonrecursive$/, "bind")
  );
  const take = (name: string) => {
    const at = options.findIndex((option) => option.startsWith(`${name}=`));
    return at < 0 ? "" : options.splice(at, 1)[0].slice(name.length + 1);
  };
  const type = take("type");
  const text = mountText(take("source"), take("target"), options);
  return type === "bind" || type === "volume" ? ["--volume", text] : ["--mount", `${type}:${text}`];
}

function mountText(source: string, target: string, options: readonly string[]): string {
  return `${source}:${target}:${options.filter((each) => each !== "" && each !== "rw").sort()}`;
}

/** The test that podman derives from `--health-cmd` (podman-run(1)). */
function healthTest(value: string): readonly string[] {
  if (value === "none") return ["NONE"];
  if (!value.startsWith("[")) return ["CMD-SHELL", value.replace(/^CMD-SHELL /, "")];
  const words: string[] = JSON.parse(value);
  if (/^(CMD|CMD-SHELL|NONE)$/.test(words[0])) return words;
  return [words.length > 1 ? "CMD" : "CMD-SHELL", ...words];
}
