import { deepEqual, equal, match } from "node:assert/strict";
import type { ImportOptions } from "../../core/import/mod.ts";
import { convert, dockerDefaults } from "./convert.ts";

function mounted(
  volumes: string,
  files: Readonly<Record<string, string>> = {},
  options: Partial<ImportOptions> = {},
) {
  const text = `services: { web: { image: "a/b:1", volumes: [${volumes}] } }\n`;
  return convert({ "compose.yaml": text, ...files }, { project: "shop", ...options });
}

Deno.test("import: a small read-only folder is shipped, and hides the image's files", async () => {
  const files = {
    "conf/a.conf": "one",
    "conf/sub/a.conf": "two",
    "conf/b.conf": "hidden",
    "b.conf": "three",
  };
  const { node, nodes, noteKeys } = await mounted(
    '"./conf:/etc/app:ro", "./b.conf:/etc/app/b.conf:ro"',
    files,
  );
  const { properties, artifacts } = node.web;
  deepEqual(properties.podman_arguments, [
    "--tmpfs",
    "/etc/app:ro,notmpcopyup,mode=755",
    ...dockerDefaults,
  ]);
  deepEqual(properties.files, { "/etc/app/a.conf": "a", "/etc/app/b.conf": "b" });
  deepEqual(properties.inline_files, { "/etc/app/sub/a.conf": "two" });
  deepEqual(artifacts, {
    a: { type: "File", file: "conf/a.conf" },
    b: { type: "File", file: "b.conf" },
  });
  deepEqual([nodes.Directory, noteKeys], [undefined, ["differs copied-folder"]]);
});

Deno.test("import: a writable folder of configuration is shipped on top of a directory", async () => {
  const { node, noteKeys } = await mounted('"./init:/init.d"', { "init/1.sql": "select 1" });
  deepEqual(node.web.properties.files, { "/init.d/1.sql": "1" });
  deepEqual([node.init.properties.path, noteKeys], ["/srv/shop/init", ["differs copied-folder"]]);
});

Deno.test("import: existing data blocks the deploy, unless --in-place keeps its path", async () => {
  const many = Object.fromEntries(Array.from({ length: 101 }, (_, at) => [`x/${at}.txt`, ""]));
  const cases = [
    ["./x:/var/lib/app", { "x/state.json": "{}" }],
    ["./x:/app", { "x/rows.sqlite": "" }],
    ["./x:/app", { "x/image": "\0" }],
    ["./x:/app:ro", many],
    ["./x.db:/app/x.db", { "x.db": "" }],
    [".:/app:ro", {}],
    ["~/x:/data", { "ann/x/rows": "1" }],
  ] as const;
  const environment = new Map([["HOME", "/home/ann"]]);
  for (const [volume, files] of cases) {
    const { notes, noteKeys } = await mounted(`"${volume}"`, files, { environment });
    deepEqual(noteKeys, ["lost local-data"], volume);
    match(notes[0].fix!, /--in-place/);
    const kept = await mounted(`"${volume}"`, files, { environment, inPlace: true });
    deepEqual([kept.notes, kept.template.includes("/home"), kept.template.includes("/srv")], [
      [],
      true,
      false,
    ], volume);
  }
});

Deno.test("import: an empty or missing folder moves to /srv, and different folders stay apart", async () => {
  const { node, noteKeys } = await mounted('"./data:/a", "../data:/b"', { "data/.gitkeep": "" });
  const paths = Object.values(node).flatMap(({ properties }) => properties.path ?? []);
  match(paths.join(" "), /^\/srv\/shop\/data \/srv\/shop\/data-[0-9a-f]{6}$/);
  deepEqual(noteKeys, ["differs moved-folder"]);
});

Deno.test("import: an absolute path stays, also inside the project folder, and a variable names its node", async () => {
  const { node, notes } = await mounted('"/home/x:/a", "${MEDIA_DIR}:/b", "/opt/app.db:/app.db"', {
    "x/rows": "1",
    ".env": "MEDIA_DIR=/mnt/films",
  });
  deepEqual([node.x.properties.path, node.media_dir.properties.path, notes], [
    "/home/x",
    "/mnt/films",
    [],
  ]);
  deepEqual(node.web.properties.podman_arguments, [
    "--volume",
    "/opt/app.db:/app.db",
    ...dockerDefaults,
  ]);
});

Deno.test("import: mount options reach podman", async () => {
  const { node, noteKeys } = await mounted(
    `"/srv/a:/a:U,z,cached", "/srv/b:/b:idmap,fast", "/mnt:/mnt:ro,rslave",
    { type: volume, target: /c, volume: { nocopy: true, subpath: x } },
    { type: tmpfs, target: /d, tmpfs: { size: 1024, mode: 0700 } }`,
  );
  const { mount_options, podman_arguments } = node.web.properties;
  deepEqual(mount_options, { "/a": ["z", "U"], "/b": ["idmap"], "/c": ["nocopy", "subpath=x"] });
  deepEqual(podman_arguments, [
    "--volume",
    "/mnt:/mnt:ro,rslave",
    "--tmpfs",
    "/d:size=1024,mode=700",
    ...dockerDefaults,
  ]);
  deepEqual(noteKeys, ["differs volumes.options", "differs volumes.volume.subpath"]);
});

Deno.test("import: volumes_from mounts the other service's directories", async () => {
  const { node, nodes } = await convert(`services:
  backup: { image: "a/b:1", volumes_from: ["db:ro"] }
  db: { image: "a/b:1", volumes: [/rows] }`);
  const directories = (name: string) =>
    node[name].requirements!.flatMap(({ directory }) => directory ?? []);
  const uses = (properties: object) => [{ node: "db-rows", relationship: { properties } }];
  deepEqual(directories("db"), uses({ inside: "/rows" }));
  deepEqual(directories("backup"), uses({ inside: "/rows", read_only: true }));
  equal(nodes.Directory, 1);
});

Deno.test("import: replicas share named volumes and writable host folders, but no other mounts", async () => {
  const text = `services:
  web: { image: "a/b:1", volumes: ["named:/a", "/srv/written:/b", "/srv/read:/c:ro", "/own"] }
  db: { image: "a/b:1", volumes: ["/lent"] }
  dump: { image: "a/b:1", volumes_from: [db] }
volumes: { named: {} }
`;
  const { node } = await convert({ "compose.yaml": text }, { project: "shop" });
  const shared = Object.keys(node).filter((name) => node[name].properties?.single_copy);
  deepEqual(shared.sort(), ["db-lent", "named", "written"]);
});
