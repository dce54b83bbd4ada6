import assert from "node:assert/strict";
import { formatProblem } from "../../core/base/mod.ts";
import { findProfiles, memoryFiles, type SourceFiles, validate } from "../../core/tosca/mod.ts";
import { walkFiles } from "../../scripts/lib/walk_files.ts";
import { folderFiles, readTree } from "./files.ts";

const root = new URL("../..", import.meta.url).pathname;
const profiles = [
  ...findProfiles(await readTree(`${root}/profiles`), { prefix: "profiles/" }),
  // Users of this example register its profile themselves.
  ...findProfiles(await readTree(`${root}/examples/served-plugin`), { prefix: "examples/" }),
];
/** Files that an example's script generates and that are not committed. */
const made = ["busybox.tar"];
/** Ansible runs this file in the lab scenario `three_hosts`. */
const playbook = "examples/three-hosts/three-hosts.yaml";
/** The first line of a template that is deliberately invalid. */
const mistaken = "# This template has a mistake.";

Deno.test("every example validates and includes its artifact files", async () => {
  const entries = [...walkFiles(root, ["examples"], ".yaml")]
    .filter((path) => !path.endsWith("/plugin.yaml") && path !== playbook);
  for (const path of entries) {
    const at = path.lastIndexOf("/");
    const files = folderFiles(`${root}/${path.slice(0, at)}`);
    const hasFile = async (file: string) => made.includes(file) || !!await files.read(file);
    assert.equal(await problemsOf(files, path.slice(at + 1), hasFile), "", path);
  }
  assert.ok(entries.length >= 3, "the examples were found");
});

Deno.test("every complete template in the manual validates", async () => {
  let count = 0;
  for (const page of walkFiles(root, ["README.md", "docs"], ".md")) {
    const text = await Deno.readTextFile(root + page);
    // A page may define a profile for its later templates.
    const known = [...profiles];
    for (const [, indent, block] of text.matchAll(/^( *)```yaml\n(.*?)^\1```$/gms)) {
      const template = block.replaceAll(new RegExp(`^${indent}`, "gm"), "");
      if (!/^tosca_definitions_version:/m.test(template) || template.startsWith(mistaken)) continue;
      const files = memoryFiles(new Map([["main.yaml", template]]));
      const found = await problemsOf(files, "main.yaml", () => Promise.resolve(true), known);
      assert.equal(found, "", `${page}:\n${template}`);
      const tree = new Map([["profile.yaml", new TextEncoder().encode(template)]]);
      known.push(...findProfiles(tree, { prefix: `${page}/` }));
      count++;
    }
  }
  assert.ok(count >= 3, "the templates were found");
});

async function problemsOf(
  files: SourceFiles,
  entry: string,
  hasFile: (path: string) => Promise<boolean>,
  known = profiles,
): Promise<string> {
  const findArtifact = async (path: string) => await hasFile(path) ? {} : undefined;
  const { problems } = await validate({ files, entry, profiles: known, findArtifact });
  return problems.map((each) => formatProblem(each)).join("\n");
}
