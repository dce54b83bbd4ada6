/** `deno task compare-compose`. */
import { mapConcurrently } from "../../core/base/mod.ts";
import { compareFolder } from "../../tests/support/compose/oracle.ts";
import { unmetReason } from "../../tests/support/needs.ts";
import { readArguments } from "../lib/read_arguments.ts";

const { words, values } = readArguments({
  task: "deno task compare-compose",
  about:
    "Loads Compose projects with Khutulun and with Docker Compose, and lists the differences.\n" +
    "The output can contain values from the projects' env files.",
  words: { name: "PATH", about: "a project's folder, or a compose file" },
  options: { profile: { value: "NAME", about: "enable a profile, or all profiles with *" } },
});

const reason = unmetReason("compose");
if (reason || words.length === 0) {
  console.error(reason ? `This task ${reason}.` : "Name at least one folder or compose file.");
  Deno.exit(2);
}

const counts = { identical: 0, rejected: 0, different: 0 };
await mapConcurrently(words, navigator.hardwareConcurrency, async (word) => {
  const path = await Deno.realPath(word);
  const { isFile } = await Deno.stat(path);
  const { verdict, details } = await compareFolder(isFile ? path.replace(/\/[^/]*$/, "") : path, {
    ...(isFile && { paths: [path] }),
    ...(values.profile && { profiles: [values.profile] }),
  });
  counts[verdict]++;
  console.log([`${word}: ${verdict}`, ...details].join("\n").replaceAll("\n", "\n    "));
});
console.log(
  `${counts.identical} identical, ${counts.rejected} rejected by both, ${counts.different} different`,
);
if (counts.different > 0) Deno.exit(1);
