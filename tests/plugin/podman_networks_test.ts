import assert from "node:assert/strict";
import type { Problem, ProblemError } from "../../core/base/mod.ts";
import type { Item } from "../../core/plugin/mod.ts";
import { aardvarkFolder } from "../support/plugins/fake_netavark.ts";
import { item, relation } from "../support/plugins/plugin_requests.ts";
import { readGolden, withPodman } from "../support/plugins/podman_host.ts";

const type = (name: string) => `org.khutulun:1.0::${name}`;
const name = "khutulun.shop.back-0";
const image = "localhost/web:1";

function back(properties: Item["properties"] = {}, parts: Partial<Item> = {}): Item {
  return item({ id: "back-0", types: [type("Network")], properties, ...parts });
}

function web(properties: Item["properties"] = {}, parts: Partial<Item> = {}): Item {
  const network = relation({
    requirement: "network",
    types: [type("Uses"), type("Dependency")],
    other: { id: "back-0", types: [type("Network")], attributes: { network_name: name } },
  });
  return item({
    id: "web-0",
    types: [type("Container"), type("Workload")],
    properties: { image, ...properties },
    relations: [network],
    ...parts,
  });
}

const keys = (steps: readonly { key: string }[]) => steps.map((step) => step.key);

for (
  const [version, path, golden] of [
    ["5.4.2", "/etc/containers/systemd/khutulun.shop.web-0.container", "networked.container"],
    ["4.3.1", "/etc/systemd/system/khutulun.shop.web-0.service", "networked.service"],
  ]
) {
  Deno.test(`podman ${version} creates a network on which a container is reachable by its node name`, async () => {
    await withPodman({ version }, async (host, podman) => {
      const items = [back({ subnet: "10.78.0.0/24", internal: true }), web({ aliases: ["www"] })];
      const { steps } = await host.apply("podman", "reconcile", items);
      assert.deepEqual(
        podman.lines.filter((line) => line.startsWith("podman network create")),
        [`podman network create --opt=isolate=false --internal --subnet=10.78.0.0/24 ${name}`],
      );
      assert.equal(keys(steps).at(-1), `make network ${name}`);
      const text = host.machine.disk.texts()[path];
      assert.equal(text, await readGolden(golden, text));

      podman.lines.length = 0;
      assert.deepEqual((await host.call("podman", "reconcile", items)).steps, []);
      assert.deepEqual(podman.lines.filter((line) => line.includes("network")), []);

      const gone = ["back-0", "web-0"].map((id) => item({ id, want: "absent" }));
      const removed = await host.apply("podman", "remove", gone);
      const last = removed.steps.find(({ key }) => key === `remove network ${name}`);
      assert.deepEqual([last?.gate, last?.sole], ["stop", `network:${name}`]);
      assert.deepEqual([...podman.networks], []);
    });
  });
}

for (const file of [name, `${name}%int`]) {
  Deno.test(`the removal of a network removes the DNS file ${file} that podman has left`, async () => {
    await withPodman({}, async (host, podman) => {
      await host.apply("podman", "reconcile", [back()]);
      const { disk } = host.machine;
      const path = `${aardvarkFolder}/${file}`;
      disk.makeDirectory(aardvarkFolder, 0o700, true);
      disk.writeNew(path, new TextEncoder().encode("10.89.0.1\nid 10.89.0.2  web\n"), 0o600);
      const gone = [item({ id: "back-0", want: "absent" })];
      podman.networksInUse.add(name);
      await assert.rejects(host.carryOut((await host.call("podman", "remove", gone)).steps));
      assert(disk.find(path));
      podman.networksInUse.clear();
      await host.apply("podman", "remove", gone);
      assert.equal(disk.find(path), undefined);
    });
  });
}

Deno.test("the podman plugin recreates a network that was pruned while unused", async () => {
  await withPodman({}, async (host, podman) => {
    await host.apply("podman", "reconcile", [back(), web()]);
    await host.apply("podman", "reconcile", [back(), web({}, { want: "stopped" })]);
    podman.networks.clear();
    const { steps } = await host.apply("podman", "reconcile", [back(), web()]);
    assert(keys(steps).includes(`make network ${name}`));
  });
});

Deno.test("the podman plugin keeps a pre-existing network, and reports that a network's options cannot be changed", async () => {
  await withPodman({}, async (host, podman) => {
    podman.networks.add(name);
    await host.apply("podman", "reconcile", [back()]);
    await host.apply("podman", "remove", [item({ id: "back-0", want: "absent" })]);
    assert.deepEqual([...podman.networks], [name]);
    podman.networks.clear();
    await host.apply("podman", "reconcile", [back()]);
    const { items, steps } = await host.call("podman", "reconcile", [back({ internal: true })]);
    assert.deepEqual([items[0].phase, steps], ["failed", []]);
    assert.match(items[0].fix!, /Rename the network/);
  });
});

Deno.test("removing a network that another container uses fails with advice on finding that container", async () => {
  await withPodman({}, async (host, podman) => {
    await host.apply("podman", "reconcile", [back()]);
    const gone = [item({ id: "back-0", want: "absent" })];
    podman.networksInUse.add(name);
    const { steps } = await host.call("podman", "remove", gone);
    await assert.rejects(
      host.carryOut(steps),
      ({ actual: [{ fix }] }: { actual: Problem[] }) => /--filter network=khutulun/.test(fix!),
    );
    podman.networksInUse.clear();
    podman.networks.clear();
    await host.apply("podman", "remove", gone);
  });
});

Deno.test("the podman plugin rejects aliases for a container that is on no network", async () => {
  await withPodman({}, async (host) => {
    const refused = async (asked: Item, why: RegExp) => {
      await assert.rejects(
        host.call("podman", "place", [asked]),
        ({ problem }: ProblemError) => why.test(problem.why!),
      );
    };
    await refused(web({ aliases: ["www"] }, { relations: [] }), /the node requires no Network/);
    await refused(web({ host_network: true }), /host_network cannot be combined with a Network/);
  });
});
