/** Finds the syntax of BuildKit that only some versions of podman have. */
import type { CliEnvironment } from "../environment.ts";
import { displayPath } from "../files/import_access.ts";
import { readFile } from "../files/user_files.ts";

export interface SyntaxUse {
  readonly name: string;
  /** The first version of podman that may have the syntax. */
  readonly podman: string;
  readonly file: string;
  readonly line: number;
}

const hereDocument = /(?:^|\s)\d*<<-?(["']?)([A-Za-z_][\w.-]*)\1(?=\s|$)/g;

/** The versions come from the changelog of Buildah, which podman embeds. The patterns see an instruction with its options. */
const options: readonly (readonly [name: string, podman: string, pattern: RegExp])[] = [
  ["RUN --network", "4.5", /^RUN.* --network=/i],
  ["ADD --checksum", "4.8", /^ADD.* --checksum=/i],
  ["HEALTHCHECK --start-interval", "5.2", /^HEALTHCHECK.* --start-interval=/i],
  ["--exclude", "5.3", /^(ADD|COPY).* --exclude=/i],
  ["COPY --parents", "5.5", /^COPY.* --parents/i],
  ["--link", "5.6", /^(ADD|COPY).* --link/i],
  ["--chmod with letters", "6.0", /^(ADD|COPY).* --chmod=[ugoa+=-]/i],
  ["ADD --keep-git-dir", "6.0", /^ADD.* --keep-git-dir/i],
  ["ADD --unpack", "6.0", /^ADD.* --unpack/i],
  ["RUN --security", "6.0", /^RUN.* --security=/i],
  ["a secret mount with env", "6.0", /^RUN.* --mount=(\S*,)?env=/i],
];

/** Returns one use of each piece of syntax. Each entry of `files` has the possible paths of a build file. */
export async function readBuildSyntax(
  env: CliEnvironment,
  files: readonly string[][],
): Promise<SyntaxUse[]> {
  const uses = new Map<string, SyntaxUse>();
  for (const paths of files) {
    for (const path of paths) {
      if ((await env.files.stat(path))?.kind !== "file") continue;
      const text = new TextDecoder().decode(await readFile(env, path));
      for (const use of syntaxIn(text, displayPath(env, path))) uses.getOrInsert(use.name, use);
      break;
    }
  }
  return [...uses.values()];
}

export function* syntaxIn(text: string, file: string): Generator<SyntaxUse> {
  let [instruction, line] = ["", 0];
  const delimiters: string[] = [];
  for (const [index, each] of text.split("\n").map((it) => it.trim()).entries()) {
    if (delimiters.length > 0) {
      if (each === delimiters[0]) delimiters.shift();
      continue;
    }
    if (each === "" || each.startsWith("#")) continue;
    if (instruction === "") line = index + 1;
    instruction += `${each.replace(/\\$/, "").replaceAll("\t", " ")} `;
    if (each.endsWith("\\")) continue;
    const head = /^\S*( +--\S+)*/.exec(instruction)![0];
    for (const [name, podman, pattern] of options) {
      if (pattern.test(head)) yield { name, podman, file, line };
    }
    if (
      /^ADD/i.test(head) && /^ +(git@|\w+:\/\/\S+\.git[# ])/.test(instruction.slice(head.length))
    ) {
      yield { name: "ADD from Git", podman: "5.3", file, line };
    }
    if (/^(ADD|COPY|RUN)/i.test(head)) {
      delimiters.push(...instruction.matchAll(hereDocument).map((it) => it[2]));
    }
    if (delimiters.length > 0) yield { name: "here-documents", podman: "4.8", file, line };
    instruction = "";
  }
}
