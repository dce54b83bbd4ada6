/** Tests for elastic networks: an overlay and remote DNS names that come and go while containers run. */
import assert from "node:assert/strict";
import type { JsonObject } from "../../core/base/mod.ts";
import type { Item } from "../../core/plugin/mod.ts";
import { fakeBridge, fakeNamesScript } from "../support/plugins/fake_overlay.ts";
import type { PluginHost } from "../support/plugins/plugin_host.ts";
import { item, relation } from "../support/plugins/plugin_requests.ts";
import { withPodman } from "../support/plugins/podman_host.ts";

const type = (name: string) => `org.khutulun:1.0::${name}`;
const name = "khutulun.shop.back-0";
const unit = `${name}.service`;
const namesFile = `/run/containers/networks/aardvark-dns/${name}.remote%int`;
const subnet = "10.48.32.0/19";

function back(overlay: JsonObject = {}, claims: Item["claims"] = { subnet }): Item {
  const attributes = { network_addresses: { back: "10.48.32.17" } };
  return item({
    id: "back-0",
    types: [type("Network")],
    properties: { elastic: true, overlay },
    claims,
    relations: [relation({ side: "target", other: { id: "db-0", host: "h1", attributes } })],
  });
}

/** Returns a container on the network, with the attributes that the plugin predicts for the network. */
async function db(host: PluginHost, network: Item): Promise<Item> {
  const [{ attributes }] = (await host.call("podman", "place", [network])).items;
  const other = { id: network.id, types: network.types, properties: { elastic: true }, attributes };
  return item({
    id: "db-0",
    types: [type("Container"), type("Workload")],
    properties: { image: "localhost/db:1" },
    relations: [relation({ types: [type("Uses"), type("Dependency")], other })],
    claims: { "network-address": "17" },
  });
}

function spanning(isListed: boolean): JsonObject {
  const web = { name: "khutulun.shop.web-1", part: "back-1", number: 9, isWanted: true, isListed };
  return { peers: ["10.0.0.2"], members: [{ ...web, aliases: ["web", "www", "a b\nc"] }] };
}

for (const version of ["4.3.1", "5.4.2"]) {
  Deno.test(`with podman ${version}, an elastic network grows and shrinks without a step for its containers`, async () => {
    const peers = new Set<string>();
    const commands = { bridge: fakeBridge(peers), sh: fakeNamesScript };
    await withPodman({ version, commands }, async (host, podman) => {
      const container = await db(host, back());
      const texts = () => host.machine.disk.texts();
      const apply = async (overlay: JsonObject) => {
        const { steps } = await host.apply("podman", "reconcile", [back(overlay), container]);
        assert.deepEqual(steps.filter(({ item }) => item !== "back-0"), []);
        return steps.map(({ key }) => key);
      };
      await host.apply("podman", "reconcile", [back(), container]);
      assert.equal(
        podman.lines.find((line) => line.startsWith("podman network create")),
        `podman network create --opt=isolate=false --opt=mtu=1430 --subnet=${subnet} --ip-range=10.48.32.192/26 ` +
          `--gateway=10.48.32.1 ${name}.elastic`,
      );
      const [text] = Object.values(texts()).filter((each) => each.includes("db-0 of shop"));
      assert(text.includes(`${name}.elastic:ip=10.48.32.17,mac=02:6b:0a:30:20:11`));
      assert(text.includes(`\nAfter=${unit}\n`) && !text.includes("Requires="));
      assert.equal(texts()[`/etc/systemd/system/${unit}`], undefined);

      assert((await apply(spanning(true))).includes(`start ${unit}`));
      peers.add("10.0.0.2"); // The unit adds its peers at start.
      assert.deepEqual(await apply(spanning(false)), ["publish names of back-0"]);
      assert.doesNotMatch(texts()[namesFile], /web/);
      assert.deepEqual(await apply(spanning(true)), ["publish names of back-0"]);
      assert.deepEqual(texts()[namesFile].split("\n").slice(1), [
        "14644995/10.48.33.9 10.48.33.9  khutulun.shop.web-1,web,www",
        "14644995/10.48.32.17 10.48.32.17  db-0.shop",
        "",
      ]);
      assert.deepEqual(await apply(spanning(true)), []);

      const leaving = await apply({ leavingPeers: ["10.0.0.2"], members: [] });
      assert(!leaving.includes(`stop ${unit}`) && peers.has("10.0.0.2"));
      assert((await apply({})).includes(`stop ${unit}`));
      assert.equal(texts()[`/etc/systemd/system/${unit}`], undefined);
      assert.deepEqual(await apply({}), []);
    });
  });
}

Deno.test("an elastic network replaces a plain network, which is removed after its last container has left", async () => {
  await withPodman({}, async (host, podman) => {
    await host.apply("podman", "reconcile", [back({}, {})]);
    assert(podman.lines.includes(`podman network create --opt=isolate=false ${name}`));
    podman.networksInUse.add(name);
    await host.apply("podman", "reconcile", [back()]);
    assert.deepEqual([...podman.networks], [name, `${name}.elastic`]);
    podman.networksInUse.clear();
    await host.apply("podman", "reconcile", [back()]);
    assert.deepEqual([...podman.networks], [`${name}.elastic`]);
    await host.apply("podman", "remove", [item({ id: "back-0", want: "absent" })]);
    assert.deepEqual([...podman.networks], []);
  });
});

Deno.test("without a subnet claim, a rootless container joins an elastic network like a plain network", async () => {
  await withPodman({ systemd: "user" }, async (host) => {
    await host.apply("podman", "reconcile", [back({}, {}), await db(host, back({}, {}))]);
    const texts = Object.values(host.machine.disk.texts());
    assert(texts.some((text) => text.includes(`\nNetwork=${name}\n`)));
  });
});

Deno.test("a container that is leaving the host resolves remote names until it has stopped", async () => {
  const commands = { bridge: fakeBridge(new Set(["10.0.0.2"])), sh: fakeNamesScript };
  await withPodman({ version: "5.4.2", commands }, async (host) => {
    const { disk } = host.machine;
    const apply = async (network: Item) =>
      (await host.apply("podman", "reconcile", [network])).steps;
    await apply(back());
    for (const isListed of [false, true]) await apply(back(spanning(isListed)));
    const running = namesFile.replace(".remote%int", ".elastic");
    disk.writeNew(running, new TextEncoder().encode("10.48.32.1\nf2e9 10.48.32.17  db\n"), 0o644);
    const without = (isListed: boolean) => ({ ...back(spanning(isListed)), relations: [] });
    await apply(without(false));
    assert.match(disk.texts()[namesFile], /10\.48\.32\.17 {2}db-0\.shop/);
    disk.remove(running);
    assert.deepEqual(await apply(without(false)), []);
    await apply(without(true));
    assert.doesNotMatch(disk.texts()[namesFile], /db-0/);
  });
});

Deno.test("the names of a local replica are withheld after another replica is published, also for its next start", async () => {
  await withPodman({ commands: { sh: fakeNamesScript } }, async (host) => {
    const { disk } = host.machine;
    const apply = async (listed: Record<string, boolean>) => {
      const replicas = Object.entries(listed).map(([name, isListed]) => ({
        name,
        isListed,
        aliases: ["web", "www"],
      }));
      const network = { ...back(), properties: { ...back().properties, replicas } };
      const { steps } = await host.apply("podman", "reconcile", [network]);
      return steps.map(({ key, needs }) =>
        [key, ...needs].map((each) => each.split(" ")[0]).join()
      );
    };
    const marks = () => Object.keys(disk.texts()).filter((path) => path.includes(".withheld/"));
    await apply({});
    // Without podman's file, nothing proves that the names could be published later.
    assert.deepEqual(await apply({ old: true, new: false }), []);

    const file = namesFile.replace(".remote%int", ".elastic");
    disk.makeDirectory(file.slice(0, file.lastIndexOf("/")), 0o700, true);
    const text = "10.48.32.1\na 10.48.32.2  old,web\nb 10.48.32.3  new,web,www\n";
    disk.writeNew(file, new TextEncoder().encode(text), 0o600);
    const names = () => disk.texts()[file].match(/\S+,\S+/g);
    assert.deepEqual(await apply({ old: true, new: false }), ["publish", "withhold,publish"]);
    assert.deepEqual(names(), ["old,web,www", "new,web.withheld,www.withheld"]);
    assert.deepEqual(marks(), [`/run/${name}.elastic.withheld/new`]);
    assert.deepEqual(await apply({ old: true, new: false }), []);
    assert.deepEqual(await apply({}), ["publish"]);
    assert.deepEqual([names(), marks()], [["old,web,www", "new,web,www"], []]);
  });
});

for (const version of ["4.3.1", "5.4.2"]) {
  Deno.test(`with podman ${version}, the unit of an earlier version gets the alias suffix without a restart`, async () => {
    await withPodman({ version }, async (host) => {
      const { disk } = host.machine;
      const container = await db(host, back());
      await host.apply("podman", "reconcile", [back(), container]);
      const [path, text] = Object.entries(disk.texts()).find(([, each]) =>
        each.includes("db-0 of")
      );
      const earlier = text.replaceAll("${KHUTULUN_ALIAS_SUFFIX}", "")
        .replace(/^Environment.*(SUFFIX=|withheld\/.*)\n/gm, "");
      assert.notEqual(earlier, text);
      disk.remove(path);
      disk.writeNew(path, new TextEncoder().encode(earlier), 0o644);
      const { steps } = await host.apply("podman", "reconcile", [back(), container]);
      assert.deepEqual([steps.filter(({ gate }) => gate), disk.texts()[path]], [[], text]);
      const [{ attributes }] = (await host.apply("podman", "observe", [container])).items;
      assert.deepEqual(attributes.joined, [`${name}.elastic`]);
    });
  });
}

Deno.test("an existing network is isolated in place, again after a flush, and no longer once the property is gone", async () => {
  const tables = new Set();
  const commands = {
    sh: (argv) => (tables.add(argv.at(-1)), {}),
    nft([, verb, , , table]) {
      if (verb !== "list") tables.clear();
      return verb !== "list" || tables.has(table)
        ? {}
        : { exit: 1, stderr: "No such file or directory" };
    },
  };
  await withPodman({ commands }, async (host) => {
    const apply = async (isolated) => {
      const { steps } = await host.apply("podman", "reconcile", [{
        ...back(),
        properties: { ...back().properties, isolated },
      }]);
      return steps.map(({ key }) => key.split(" ")[0]).join();
    };
    assert.deepEqual([await apply(false), await apply(true), await apply(true)], [
      "make",
      "isolate",
      "",
    ]);
    tables.clear();
    assert.deepEqual([await apply(true), await apply(false), await apply(false)], [
      "isolate",
      "remove",
      "",
    ]);
  });
});

Deno.test("a host without nftables reports that a network is not isolated", async () => {
  await withPodman({}, async (host) => {
    const network = { ...back(), properties: { isolated: true } };
    await host.apply("podman", "reconcile", [network]);
    assert.match(
      (await host.apply("podman", "observe", [network])).items[0].attributes.notices[0],
      /not isolated/,
    );
  });
});

Deno.test("a container without capabilities may listen on a low port that is not published", async () => {
  await withPodman({}, async (host) => {
    const { properties, types, ...rest } = await db(host, back());
    const container = {
      ...rest,
      types: ["org.khutulun:1.1::Container", ...types],
      properties: { ...properties, run_as: "service", user_id: 70000 },
    };
    const { steps } = await host.apply("podman", "reconcile", [back(), container]);
    assert.match(JSON.stringify(steps), /ip_unprivileged_port_start=0/);
  });
});
