/** Tests build contexts and `--with-images` against a simulated host, with a stand-in for Docker. */
import { deepEqual, doesNotMatch, equal, match, notDeepEqual, ok } from "node:assert/strict";
import { createHash } from "node:crypto";
import { gzipSync } from "fflate";
import { packTar } from "modern-tar";
import type { AgentContext } from "../../core/agent/runtime/context/agent_context.ts";
import { pruneController } from "../../core/agent/services/packages/package_pruner.ts";
import { openStore } from "../../core/store/mod.ts";
// Loaded ahead, because virtual time would pass while the CLI loads the modules.
import "../../core/cli/folders/send_folders.ts";
import { layoutOf } from "../../core/cli/images/oci_layout.ts";
import { largeContent, readAll } from "../../core/cli/files/pack_upload.ts";
import { ComposeHost } from "../support/cli/compose_host.ts";
import type { FakeCliOptions } from "../support/cli/fake_environment.ts";

const hourMs = 3_600_000;
const encode = (text: string) => new TextEncoder().encode(text);
const hexOf = (bytes: Uint8Array) => createHash("sha256").update(bytes).digest("hex");

/** Returns the output of `docker save`: before version 25, since then, or with the containerd store. */
function saved(form: "legacy" | "oci" | "gzip", text: string, architecture = "amd64") {
  const layer = encode(text);
  const diff = `sha256:${hexOf(layer)}`;
  const config = encode(JSON.stringify({ architecture, rootfs: { diff_ids: [diff, diff] } }));
  const blob = form === "gzip" ? gzipSync(layer, { mtime: 0 }) : layer;
  const [Config, ...Layers] = form === "legacy"
    ? ["c.json", "a/layer.tar", "b/layer.tar"]
    : [config, blob, blob].map((each) => `blobs/sha256/${hexOf(each)}`);
  const file = (name: string, body: Uint8Array) => ({ header: { name, size: body.length }, body });
  const link = {
    name: "b/layer.tar",
    size: 0,
    type: "symlink",
    linkname: "../a/layer.tar",
  } as const;
  return packTar([
    file(Config, config),
    file(Layers[0], blob),
    ...form === "legacy" ? [{ header: link }] : [],
    file("manifest.json", encode(JSON.stringify([{ Config, Layers }]))),
  ]);
}

function dockerWith(archive: Uint8Array): FakeCliOptions {
  return {
    runProgram([program, verb]) {
      const stdout = verb === "save" ? archive : encode("amd64\n");
      return Promise.resolve(
        program === "docker" ? { exit: 0, ...largeContent(stdout) } : undefined,
      );
    },
  };
}

const chunksOf = ({ host }: ComposeHost) =>
  Object.keys(host.files()).filter((path) => path.includes("/chunks/")).sort();

Deno.test("the exports of all Docker versions become an OCI layout with matching digests", async () => {
  const digests: string[] = [];
  for (const form of ["legacy", "oci", "gzip"] as const) {
    const { folder } = await layoutOf("web", largeContent(await saved(form, "layer")));
    const { entries, readPart } = folder.local!;
    const blobs = entries.filter(([, path]) => path.startsWith("blobs/sha256/"));
    equal(blobs.length, 3);
    for (const [, path, size] of blobs) {
      const content = { sizeBytes: Number(size), readPart: readPart.bind(undefined, path) };
      equal(path, `blobs/sha256/${hexOf(await readAll(content))}`);
    }
    digests.push(folder.digest);
  }
  equal(digests[0], digests[1]);
});

Deno.test("a compose build uploads no secret, and only a change of its sources restarts it", async () => {
  await ComposeHost.with(async (cluster) => {
    Object.assign(cluster.files, {
      "shop/compose.yaml": `services:
  web: { build: ., secrets: [key] }
  migrate: { build: ., restart: "no" }
  worker:
    build: { context: ../worker, dockerfile: deploy/Dockerfile }
    depends_on: { migrate: { condition: service_completed_successfully } }
secrets: { key: { file: key.txt } }
`,
      "shop/Dockerfile": "FROM scratch\nCOPY . /\n",
      "shop/.dockerignore": "Dockerfile\nnotes\n",
      "shop/.env": "PASSWORD=hunter22",
      "shop/key.txt": "hunter33",
      "shop/notes": "hunter44",
      "shop/src/other.yaml": "imports: [ ../notes ]\nservice_template: {}",
      "worker/deploy/Dockerfile": "FROM scratch\n",
    });
    const deploy = async () => {
      const { stderr } = await cluster.succeed("service deploy shop shop");
      await cluster.host.clock.advance(10_000);
      return stderr;
    };
    const runs = async () =>
      JSON.parse((await cluster.succeed("job history shop migrate -o json")).stdout).length;
    match(await deploy(), /not uploaded: shop\/\.env\n.*^send shop /ms);
    deepEqual(cluster.filesWith("hunter").filter((path) => path.startsWith("/state")), []);
    ok(cluster.filesWith('["file","Dockerfile"').length > 0);
    deepEqual(
      Object.keys(cluster.host.files()).filter((it) => it.includes("khutulun.folders")),
      [],
    );

    const pids = cluster.pids();
    cluster.files["shop/compose.yaml"] += "# a comment\n";
    cluster.files["shop/notes"] = "other";
    doesNotMatch(await deploy(), /^send /m);
    deepEqual([cluster.pids(), await runs()], [pids, 1]);

    cluster.files["shop/src/main.js"] = "new";
    await deploy();
    notDeepEqual(cluster.pids()["web-0"], pids["web-0"]);
    equal(await runs(), 2);
  });
});

Deno.test("--with-images sends Docker's image once, and refuses another architecture", async () => {
  await ComposeHost.with(async (cluster) => {
    cluster.files["web.yaml"] = `tosca_definitions_version: tosca_2_0
imports: [ { profile: org.khutulun:1.1 } ]
service_template:
  inputs: { image: { type: string, default: "example.org/web:1" } }
  node_templates:
    web: { type: Container, properties: { image: { $get_input: image } } }
`;
    const line = "service deploy web web.yaml --with-images";
    match((await cluster.run(line)).stderr, /podman or docker is needed/);
    const foreign = await cluster.run(line, dockerWith(await saved("oci", "one", "riscv64")));
    match(foreign.stderr, /Its image is for riscv64, but the host is x86_64/);
    deepEqual(cluster.pids(), {});

    const docker = dockerWith(await saved("oci", "one"));
    match((await cluster.succeed(line, docker)).stderr, /^send the image of web /m);
    const pids = cluster.pids();
    doesNotMatch((await cluster.succeed(line, docker)).stderr, /^send /m);
    await cluster.succeed("service update web");
    deepEqual(cluster.pids(), pids);
    const other = await cluster.succeed("service plan web -i image=example.org/web:2");
    match(other.stderr, /came with the template is not used for "web"/);
  });
});

Deno.test("chunks are removed after the history has dropped their last request", async () => {
  await ComposeHost.with(async (cluster) => {
    const { clock } = cluster.host;
    const writer = { host: "test", boot: "test" };
    const { ports } = cluster.host.ports();
    const store = await clock.run(openStore({ ...ports, root: "/state", writer }));
    // Only the pruner's clock jumps, because simulating the heartbeats of days is slow.
    let nowMs = 0;
    const membership = { list: () => [{ id: "test", liveness: "alive" }] };
    const pruner = pruneController(
      {
        clock: { monotonicMs: () => nowMs },
        host: "test",
        membership,
        store,
      } as unknown as AgentContext,
    );
    const sweep = async (hours: number) => {
      for (const endMs = nowMs + hours * hourMs; nowMs < endMs; nowMs += 6 * hourMs) {
        await clock.run(pruner.reconcile(undefined, new AbortController().signal));
      }
    };
    cluster.files["site/service.yaml"] = `tosca_definitions_version: tosca_2_0
imports: [ { profile: org.khutulun:1.1 } ]
service_template:
  node_templates:
    web:
      type: Container
      artifacts: { site: { type: Folder, file: . } }
      properties: { image: "example.org/web:1", files: { /www: site } }
`;
    const deploy = async (page: string, verb = "deploy") => {
      cluster.files["site/index.html"] = page;
      await cluster.succeed(`service ${verb} site site`);
    };
    const stored = () =>
      ["first", "second", "planned"].filter((page) =>
        cluster.filesWith(`${page} page`).some((path) => path.includes("/chunks/"))
      );
    await deploy("first page");
    await deploy("planned page", "plan");
    await deploy("second page");
    await sweep(24);
    deepEqual(stored(), ["first", "second", "planned"]);
    await sweep(24);
    deepEqual(stored(), ["first", "second"]);
    await cluster.succeed("service rollback site");
    match(cluster.filesWith("first page").join("\n"), /\/folder-[0-9a-f]{8}\/index\.html$/m);

    await cluster.succeed("service delete site");
    await deploy("second page");
    await sweep(48);
    deepEqual(stored(), ["second"]);
    equal(chunksOf(cluster).length, 3);

    await cluster.succeed("service delete site");
    await sweep(48);
    deepEqual(chunksOf(cluster), []);

    await deploy("first page");
    await cluster.succeed("template register site --name site");
    await cluster.succeed("service delete site");
    await sweep(48);
    deepEqual(stored(), ["first"]);
  });
});

const siteTemplate = `tosca_definitions_version: tosca_2_0
imports: [ { profile: org.khutulun:1.1 } ]
service_template:
  inputs: { word: { type: string, default: none } }
  node_templates:
    web:
      type: Container
      artifacts: { site: { type: Folder, file: . } }
      properties: { image: "example.org/web:1", files: { /www: site } }
`;

Deno.test("a folder omits the files that provide the inputs", async () => {
  await ComposeHost.with(async (cluster) => {
    Object.assign(cluster.files, {
      "one/service.yaml": siteTemplate,
      "one/inputs.yaml": "word: hunter22",
      "two/compose.yaml": "services: { web: { build: ., environment: { A: $A } } }",
      "two/Dockerfile": "FROM scratch\n",
      "two/inputs.yaml": "A: hunter33",
      "three/site.yaml": siteTemplate,
      "three/services.yaml":
        "{ name: home, services: { three: { template: site.yaml, inputs: { word: hunter44 } } } }",
    });
    await cluster.succeed("service deploy one one --inputs ./one/inputs.yaml");
    await cluster.succeed("service deploy two two --inputs two/inputs.yaml");
    await cluster.succeed("apply three --yes");
    deepEqual(cluster.filesWith("hunter").filter((path) => path.includes("/chunks/")), []);
  });
});

Deno.test("doctor reports lost chunks, and an unchanged deploy uploads them again", async () => {
  await ComposeHost.with(async (cluster) => {
    Object.assign(cluster.files, { "site/service.yaml": siteTemplate, "site/index.html": "page" });
    await cluster.succeed("service deploy site site");
    const chunks = chunksOf(cluster);
    const { files } = cluster.host.ports().ports;
    for (const path of chunks) await cluster.host.clock.run(files.remove(path));
    const report = /lacks files of the folders or images of site/;
    match((await cluster.run("doctor")).stdout, report);
    await cluster.succeed("service deploy site site");
    deepEqual(chunksOf(cluster), chunks);
    doesNotMatch((await cluster.run("doctor")).stdout, report);
  });
});
