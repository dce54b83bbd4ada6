import assert from "node:assert/strict";
import type { Item } from "../../core/plugin/mod.ts";
import { item, relation } from "../support/plugins/plugin_requests.ts";
import { withPodman } from "../support/plugins/podman_host.ts";

const type = (name: string) => `org.khutulun:1.0::${name}`;

function call(host: string) {
  return relation({
    requirement: "connection",
    types: [type("Connection"), type("Dependency")],
    other: { id: "server-0", host, types: [type("Process")] },
  });
}

/** Returns a Watch relation to the instance with this id, which may be the watcher itself. */
function watch(id: string) {
  const types = [type("Watch")];
  return relation({ requirement: "watch", types, other: { id, host: "h1", types } });
}

function visitor(relations: Item["relations"], properties: Item["properties"] = {}): Item {
  return item({
    id: "visitor-0",
    types: [type("Container"), type("Workload")],
    properties: { image: "localhost/visitor:1", ...properties },
    relations,
  });
}

const own = "pasta:-a,169.254.2.1";
const names = ["host.containers.internal", "host.docker.internal"]
  .map((name) => `--add-host=${name}:10.0.0.1`).join(" ");

/** Returns the units that are generated for these items on host h1. */
async function written(
  items: readonly Item[],
  options: Parameters<typeof withPodman>[0] = { systemd: "user" },
): Promise<string> {
  let texts = "";
  await withPodman(options, async (host, podman) => {
    await host.apply("podman", "reconcile", items);
    texts = Object.entries(host.machine.disk.texts())
      .filter(([path]) => path.includes("khutulun.shop.")).map(([, text]) => text).join("\n");
    podman.lines.length = 0;
    assert.deepEqual((await host.call("podman", "reconcile", items)).steps, []);
    if (texts.includes(own)) assert.deepEqual(podman.lines, []);
  });
  return texts;
}

Deno.test("a rootless container that connects to its own host gets a separate address", async () => {
  const text = await written([visitor([call("h1")])]);
  assert(text.includes(`\nNetwork=${own}\nPodmanArgs=${names}\n`), text);
});

Deno.test("a rootless container that watches another replica on its host gets a separate address", async () => {
  const text = await written([visitor([watch("visitor-0"), watch("visitor-1")])]);
  assert(text.includes(`\nNetwork=${own}\n`), text);
});

Deno.test("a rootless pod gets a separate address if one of its containers connects to its own host", async () => {
  const inPod = { types: [type("Inside"), type("Dependency")] };
  const pod = item({
    id: "front-0",
    types: [type("Pod"), type("Workload")],
    relations: [relation({
      ...inPod,
      side: "target",
      other: { id: "visitor-0", types: [type("Container")], relations: [call("h1")] },
    })],
  });
  const attributes = { unit: "khutulun.shop.front-0.service" };
  const toPod = relation({ ...inPod, other: { id: "front-0", types: [type("Pod")], attributes } });
  const text = await written([pod, visitor([toPod, call("h1")])]);
  assert.equal(text.split(own).length, 2, text);
  assert(text.includes(`.pid --network=${own} ${names}\n`), text);
});

Deno.test("containers that do not need a separate address keep podman's default address", async () => {
  const network = relation({
    types: [type("Uses"), type("Dependency")],
    other: {
      id: "back-0",
      types: [type("Network")],
      attributes: { network_name: "khutulun.shop.back-0" },
    },
  });
  const others: Parameters<typeof written>[] = [
    [[visitor([])]],
    [[visitor([call("h2")])]],
    [[visitor([watch("visitor-0")])]],
    [[visitor([call("h1"), network])]],
    [[visitor([call("h1")], { host_network: true })]],
    [[visitor([call("h1")], { podman_arguments: ["--network", "slirp4netns"] })]],
    [[visitor([call("h1")])], { systemd: "system" }],
    [[visitor([call("h1")])], { systemd: "user", version: "4.3.1" }],
    [[visitor([call("h1")])], { systemd: "user", version: "4.9.3" }],
  ];
  for (const each of others) {
    const text = await written(...each);
    assert(text.includes("visitor-0") && !text.includes("pasta"), text);
  }
});
