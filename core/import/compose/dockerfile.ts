/** Reads the few facts that the conversion needs from a Dockerfile's text. */

/** Returns the words of the `EXPOSE` instructions in the stage that is built, with the values of its variables. */
export function exposedWords(
  text: string,
  target: string | undefined,
  args: ReadonlyMap<string, string | undefined>,
): string[] {
  const stages = stagesOf(text);
  const stage = target &&
    stages.find((each) =>
      /^.*\sAS\s+(\S+)/i.exec(each)?.[1].toLowerCase() === target.toLowerCase()
    );
  const values = new Map<string, string | undefined>();
  const expand = (word: string): string =>
    word.replaceAll(/["']/g, "").replaceAll(
      /\$(?:(\w+)|\{(\w+)(?::-(\w*))?\})/g,
      (all, plain, braced, fallback) => values.get(plain ?? braced) || (fallback ?? all),
    );
  return instructionsOf(`${stages[0]}\n${stage || stages.at(-1)!}`).flatMap(([name, ...words]) => {
    const isOldForm = name === "ENV" && !words[0]?.includes("=");
    const pairs = isOldForm
      ? [words]
      : /^(ARG|ENV)$/.test(name)
      ? words.map((it) => it.split("="))
      : [];
    for (const [key, value] of pairs) {
      values.set(key, name === "ARG" && args.get(key) || (value ? expand(value) : values.get(key)));
    }
    return name === "EXPOSE" ? words.map(expand) : [];
  });
}

/** Returns a `WORKDIR` that Docker would create for the current user, and podman for root. */
export function rootOwnedWorkdir(text: string): string | undefined {
  for (const stage of stagesOf(text)) {
    let [isRoot, earlier] = [true, ""];
    let pending: string | undefined;
    for (const [name, ...words] of instructionsOf(stage)) {
      if (name === "USER") isRoot = /^(root|0)(:|$)/.test(words[0]);
      // A directory that an earlier instruction names probably exists.
      else if (name === "WORKDIR" && !isRoot && !earlier.includes(words[0])) pending = words[0];
      else if (name === "RUN" || words.some((it) => it.startsWith("--chown"))) pending = undefined;
      else if (pending && /^(ADD|COPY)$/.test(name)) break;
      earlier += words.join(" ");
    }
    if (pending) return pending;
  }
}

function stagesOf(text: string): string[] {
  return text.replaceAll(/^[ \t]*#.*\r?\n/gm, "").replaceAll(/\\[ \t]*\r?\n/g, " ").split(
    /^[ \t]*FROM\s/im,
  );
}

function instructionsOf(stage: string): string[][] {
  return stage.split("\n").map((line) => line.trim().split(/\s+/)).map((
    [name, ...words],
  ) => [name.toUpperCase(), ...words]);
}
