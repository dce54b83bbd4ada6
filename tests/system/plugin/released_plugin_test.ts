/** A plugin built with the kit of a released commit, from the example in that kit's documentation, still runs. */
import { parse } from "yaml";
import { compilePlugin } from "../../../scripts/build/plugins.ts";
import { must } from "../../lab/command.ts";
import { releasedCommits, releaseName } from "../../lab/released.ts";
import { testWith } from "../../support/needs.ts";
import { loadedPlugin } from "../../support/plugins/plugins.ts";
import { runCases } from "../../plugin/golden.ts";

const kit = "plugin-pdk/assemblyscript";
const git = (...words: string[]) =>
  must(["git", "-C", new URL("../../..", import.meta.url).pathname, ...words]);

const cases = `
items: [{ id: memo-0, properties: { text: "Grüße 🦊" } }]
calls:
  - verb: reconcile
    host: {}
    answers: { memo-0: { phase: pending } }
    steps: [{ owns: ["file:{data}/{name}.txt"], do: { write: { text: "Grüße 🦊" } } }]
  - verb: reconcile
    host: { "{data}/{name}.txt": { text: "Grüße 🦊" } }
    answers: { memo-0: { phase: ready, attributes: { path: "{data}/{name}.txt" } } }
    steps: []
  - verb: remove
    host: { "{data}/{name}.txt": { text: "Grüße 🦊" } }
    answers: { memo-0: { phase: absent } }
    steps: [{ do: { remove: { path: "{data}/{name}.txt" } } }]
`;

for (const commit of releasedCommits) {
  const name = `a plugin built with the kit of ${releaseName(commit)} runs unchanged`;
  testWith(["releasedCommit"], name, async () => {
    const sources = new Map<string, string>();
    const paths = await git("ls-tree", "-r", "--name-only", commit, kit);
    for (const path of paths.trim().split("\n")) {
      sources.set(path, await git("show", `${commit}:${path}`));
    }
    // The oldest kit has the example in its README.
    const page = sources.get(`${kit}/all-verbs.md`) ?? sources.get(`${kit}/README.md`)!;
    const block = (language: string): string =>
      page.split("```" + language + "\n")[1].split("```")[0];
    const entry = "plugins-wasm/note/plugin.ts";
    sources.set(entry, block("ts").replace("./pdk/", `../../${kit}/`));
    const plugin = await loadedPlugin(parse(block("yaml")), await compilePlugin(entry, sources));
    await runCases(plugin, [cases]);
  });
}
