/** A plugin as an author of the released version has it: its kit, and the manifest and source of that kit's README. */
import { parse } from "yaml";
import { compilePlugin } from "../../../scripts/build_plugins.ts";
import { must } from "../../lab/command.ts";
import { releasedCommit } from "../../lab/released.ts";
import { testWith } from "../../support/needs.ts";
import { loadedPlugin } from "../../support/plugins.ts";
import { playCases } from "../../plugin/golden.ts";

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

testWith(["releasedCommit"], "a plugin built with the released kit runs unchanged", async () => {
  const sources = new Map<string, string>();
  const paths = await git("ls-tree", "-r", "--name-only", releasedCommit, kit);
  for (const path of paths.trim().split("\n")) {
    sources.set(path, await git("show", `${releasedCommit}:${path}`));
  }
  const block = (language: string) =>
    sources.get(`${kit}/README.md`)!.split("```" + language + "\n")[1].split("```")[0];
  const entry = "plugins-wasm/note/plugin.ts";
  sources.set(entry, block("ts").replace("./pdk/", `../../${kit}/`));
  const plugin = await loadedPlugin(parse(block("yaml")), await compilePlugin(entry, sources));
  await playCases(plugin, [cases]);
});
