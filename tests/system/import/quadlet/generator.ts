/** Runs podman's quadlet generator, and returns the podman commands that systemd would run. Shares no code with the import. */
import { quadletGeneratorPath } from "../../../lab/quadlet_generator.ts";

export interface GeneratorResult {
  /** The arguments after `podman`, by the file name of the quadlet. A quadlet that the generator refuses is absent. */
  readonly commands: ReadonlyMap<string, readonly string[]>;
  readonly log: string;
}

/** `fileVariables` are the variables of the `EnvironmentFile=` in [Service], if a unit has one. */
export async function runGenerator(
  folder: string,
  fileVariables: Readonly<Record<string, string>>,
): Promise<GeneratorResult> {
  const { stdout, stderr } = await new Deno.Command(quadletGeneratorPath, {
    args: ["-dryrun"],
    env: { QUADLET_UNIT_DIRS: folder },
  }).output();
  const [, ...parts] = new TextDecoder().decode(stdout).split(/^---(.+)\.service---\n/m);
  const commands = new Map<string, readonly string[]>();
  for (let at = 0; at < parts.length; at += 2) {
    const [name, text] = parts.slice(at, at + 2);
    const service = text.split(/^(?=\[)/m).find((section) => section.startsWith("[Service]"))!;
    const valuesOf = (key: string) =>
      [...service.matchAll(new RegExp(`^${key}=(.*)$`, "gm"))].map(([, value]) => value);
    const fileName = /^SourcePath=.*\/(.*)$/m.exec(text)![1];
    const assigned = valuesOf("Environment").flatMap((line) => wordsOf(line, name))
      .map((word) => /^(.*?)=(.*)$/s.exec(word)!.slice(1));
    const variables = {
      ...Object.fromEntries(assigned),
      ...valuesOf("EnvironmentFile").length > 0 && fileVariables,
    };
    const line = valuesOf(fileName.endsWith(".pod") ? "ExecStartPre" : "ExecStart").at(-1)!;
    commands.set(fileName, wordsOf(line, name).slice(1).flatMap((word) => expand(word, variables)));
  }
  return { commands, log: new TextDecoder().decode(stderr) };
}

const controls: Readonly<Record<string, string>> = {
  a: "\x07",
  b: "\b",
  f: "\f",
  n: "\n",
  r: "\r",
  t: "\t",
  v: "\v",
};

/** Splits a generated line, in which a word is either plain or wholly in double quotes, and expands the specifiers. */
function wordsOf(line: string, unitName: string): readonly string[] {
  const [prefix, instance = ""] = unitName.split("@");
  const specifiers: Readonly<Record<string, string>> = {
    "%": "%",
    n: `${unitName}.service`,
    N: unitName,
    p: prefix,
    i: instance,
    h: "/root",
    t: "/run",
  };
  return [...line.matchAll(/"((?:[^"\\]|\\.)*)"|[^ ]+/g)].map(([plain, quoted]) =>
    (quoted?.replaceAll(
      /\\(?:x(..)|(.))/g,
      (_, hex, letter) => hex ? String.fromCharCode(parseInt(hex, 16)) : controls[letter] ?? letter,
    ) ?? plain).replaceAll(/%([%\w])/g, (specifier, letter) => specifiers[letter] ?? specifier)
  );
}

/** Expands variables as systemd.service(5) describes under "Command lines". */
function expand(word: string, variables: Readonly<Record<string, string>>): readonly string[] {
  if (word[0] === "$" && word[1] !== "{" && word[1] !== "$") {
    return variables[word.slice(1)]?.split(" ").filter((each) => each !== "") ?? [];
  }
  return [word.replaceAll(/\$(?:\$|\{(\w+)\})/g, (_, name) => name ? variables[name] ?? "" : "$")];
}
