/** Tests images that come from Folder artifacts. */
import assert from "node:assert/strict";
import type { Step } from "../../core/plan/mod.ts";
import type { Item } from "../../core/plugin/mod.ts";
import { item } from "../support/plugins/plugin_requests.ts";
import { withPodman } from "../support/plugins/podman_host.ts";

const type = (name: string) => `org.khutulun:1.0::${name}`;

function artifact(
  kind: string,
  path: string,
  digest: string,
  properties = {},
): Item["artifacts"][string] {
  const fileName = path.slice(path.lastIndexOf("/") + 1);
  return { types: [type(kind)], path, digest, fileName, hostPath: `/data/${fileName}`, properties };
}

function web(artifacts: Item["artifacts"], parts: Partial<Item> = {}): Item {
  return item({ id: "web-0", types: [type("Container")], artifacts, ...parts });
}

function commandOf(steps: readonly Step[], verb: string): readonly string[] {
  const { do: effect } = steps.find(({ key }) => key.startsWith(`${verb} `))!;
  return "exec" in effect ? effect.exec.argv : [];
}

const context = artifact("Folder", "/folders/App", "sha256:aa");
const label = "org.khutulun.build=khutulun.shop.web";

Deno.test("a context folder is built with a layer cache, which is bounded and removed with the container", async () => {
  for (const version of ["4.3.1", "5.4.2"]) {
    await withPodman({ version }, async (host, podman) => {
      podman.stages = [..."abcdefgh"];
      const { steps } = await host.apply("podman", "reconcile", [web({ context })]);
      const labels = [`--label=${label}`, ...version === "4.3.1" ? [] : [`--layer-label=${label}`]];
      assert.deepEqual(commandOf(steps, "build").slice(10), [...labels, "/folders/App"]);
      assert.deepEqual(podman.stages, [..."abcdef"]);
      await host.apply("podman", "remove", [web({ context }, { want: "absent" })]);
      assert.deepEqual([podman.stages, [...podman.images]], [[], []]);
    });
  }
});

Deno.test("only the context and the Containerfile determine a built image's name", async () => {
  await withPodman({}, async (host) => {
    const build = async (artifacts: Item["artifacts"]) =>
      commandOf((await host.call("podman", "reconcile", [web(artifacts)])).steps, "build");
    const containerfile = artifact("Containerfile", "/state/Dockerfile.dev", "sha256:bb", {
      target: "app",
    });
    const [plain, withFile] = [await build({ context }), await build({ context, containerfile })];
    assert.deepEqual(withFile.slice(-4), [
      "--file",
      "/state/Dockerfile.dev",
      "--target=app",
      "/folders/App",
    ]);
    assert.notEqual(withFile[4], plain[4]);
    assert.notEqual((await build({ context: { ...context, digest: "sha256:cc" } }))[4], plain[4]);
    assert.deepEqual(
      await build({ context, notes: artifact("File", "/state/notes", "sha256:dd") }),
      plain,
    );
  });
});

Deno.test("an image folder takes precedence over a pull and a build, and borrows no name", async () => {
  await withPodman({}, async (host, podman) => {
    host.machine.disk.makeDirectory("/folders/Web", 0o755, true);
    host.machine.disk.writeNew("/folders/Web/manifest", new TextEncoder().encode("shipped"), 0o644);
    const image = artifact("Folder", "/folders/Web", "sha256:0f3a51c09d2e77");
    await host.apply("podman", "reconcile", [
      web({ image, context }, { properties: { image: "app:1" } }),
    ]);
    assert.deepEqual([...podman.contents], [[
      "localhost/khutulun.shop.web:0f3a51c09d2e",
      "shipped",
    ]]);
  });
});
