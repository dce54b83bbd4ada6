/** Runs the podman plugin's script for local DNS names while podman removes lines from the same file. */
import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { parse } from "yaml";

const manifest = new URL("../../../plugins-wasm/podman/plugin.yaml", import.meta.url);
const script = parse(Deno.readTextFileSync(manifest)).commands
  .find(({ change }) => change?.[3] === "/publish|withhold/").change[2];

const lineOf = (id, name = "web") => `${id} 10.89.0.2  ${id},${name}\n`;
const fileOf = (...lines) => `10.89.0.1\n${lines.join("")}`;

/** Like netavark's `delete_entry`, which rewrites the file in place without `aardvark.lock`. */
const podman = `
look() { text=$(grep -v "^$1 " "$FILE"); }
save() { echo "$text" > "$FILE"; grep -q " " "$FILE" || /bin/rm "$FILE"; }
stop() { look "$1"; save; }
`;

/**
 * Withholds the name of the container `a`, and returns the file's text.
 *
 * @param races The shell code that replaces the script's first calls of `mv`. `replace` runs the call.
 */
async function withhold(text, ...races) {
  const root = Deno.makeTempDirSync();
  try {
    const folder = `${root}/containers/networks/aardvark-dns`;
    const file = `${folder}/khutulun.net`;
    for (const each of [folder, `${root}/bin`]) Deno.mkdirSync(each, { recursive: true });
    Deno.writeTextFileSync(file, text);
    const mv = `#!/bin/sh\n${podman}from=$1; replace() { /bin/mv "$from" "$FILE"; }
      echo >> ${root}/calls; case $(wc -l < ${root}/calls) in
      ${races.map((each, index) => `${index + 1}) ${each};;`).join(" ")} *) replace;; esac`;
    Deno.writeTextFileSync(`${root}/bin/mv`, mv, { mode: 0o755 });
    const { code, stderr } = await new Deno.Command("sh", {
      args: ["-ec", script, "withhold", root, "khutulun.net", "a,web"],
      env: { PATH: `${root}/bin:/usr/bin:/bin`, FILE: file },
    }).output();
    assert.deepEqual([code, new TextDecoder().decode(stderr)], [0, ""]);
    return existsSync(file) ? Deno.readTextFileSync(file) : undefined;
  } finally {
    Deno.removeSync(root, { recursive: true });
  }
}

const all = fileOf(lineOf("a"), lineOf("b"), lineOf("c"), lineOf("d"));
const withheld = lineOf("a", "web.withheld");

for (
  const [when, races, expected] of [
    ["no container stops", [], fileOf(withheld, lineOf("b"), lineOf("c"), lineOf("d"))],
    [
      "a container stops during the edit",
      ["stop b; replace"],
      fileOf(withheld, lineOf("c"), lineOf("d")),
    ],
    [
      "containers stop before and after the replacement",
      ["stop b; replace; stop c"],
      fileOf(withheld, lineOf("d")),
    ],
    [
      "a container stops during the correction",
      ["stop b; replace", "stop c; replace"],
      fileOf(withheld, lineOf("d")),
    ],
    [
      "podman overwrites the correction",
      ["stop b; replace", "look c; replace; save"],
      fileOf(withheld, lineOf("d")),
    ],
    ["all containers stop", ["stop a; stop b; replace; stop c; stop d"], undefined],
  ]
) {
  Deno.test(`podman's DNS file lists exactly the running containers if ${when}`, async () => {
    assert.equal(await withhold(all, ...races), expected);
  });
}

Deno.test("an edit of podman's DNS file keeps the lines that podman has not written yet", async () => {
  const finish = `printf "${lineOf("b")}" >> "$FILE"; replace`;
  assert.equal(await withhold(fileOf(lineOf("a")), finish), fileOf(withheld, lineOf("b")));
});
