/** Tests for cross-host networks: a unit with a bridge and a VXLAN device, whose peers change while containers run. */
import assert from "node:assert/strict";
import type { ProblemError } from "../../core/base/mod.ts";
import type { Item, SeenInstance } from "../../core/plugin/mod.ts";
import { fakeBridge } from "../support/plugins/fake_overlay.ts";
import { item, relation } from "../support/plugins/plugin_requests.ts";
import { readGolden, withPodman } from "../support/plugins/podman_host.ts";

const type = (name: string) => `org.khutulun:1.0::${name}`;
const wide = { subnet: "10.78.0.0/16", across_hosts: true };
const unit = "khutulun.shop.back-1.service";
const container = "/etc/containers/systemd/khutulun.shop.web-0.container";
const uses = [type("Uses"), type("Dependency")];

function back(properties: Item["properties"] = wide): Item {
  return item({ id: "back-1", types: [type("Network")], properties });
}

/** Returns a container on the network that requires `db`, which runs on another host. */
function web(parts: Partial<Item> = {}): Item {
  const network = {
    id: "back-1",
    types: [type("Network")],
    properties: wide,
    attributes: { network_name: "khutulun.shop.back-1", unit },
  };
  const db = { id: "db-0", attributes: { network_addresses: { back: "10.78.0.9" } } };
  return item({
    id: "web-0",
    types: [type("Container"), type("Workload")],
    properties: { image: "localhost/web:1" },
    relations: [
      relation({ requirement: "network", types: uses, other: network }),
      relation({ types: [type("Dependency")], other: db }),
    ],
    claims: { "network-address": "17" },
    ...parts,
  });
}

function part(index: number): SeenInstance {
  const address = `10.0.0.${index}`;
  const at = { service: "shop", node: "back", id: `back-${index}`, host: `h${index}`, address };
  return { ...at, want: "running", types: [], properties: {}, attributes: {} };
}

Deno.test("a cross-host network connects its hosts, and updates its VXLAN peers without a restart", async () => {
  const known = new Set<string>();
  let parts = [1, 2, 3].map(part);
  const options = { commands: { bridge: fakeBridge(known) }, seen: () => parts };
  await withPodman(options, async (host, podman) => {
    const { steps } = await host.apply("podman", "reconcile", [back(), web()]);
    const made = podman.lines.find((line) => line.startsWith("podman network create"))!;
    const text = host.machine.disk.texts()[`/etc/systemd/system/${unit}`];
    const found = `${text}\n$ ${made.replaceAll(" -", " \\\n    -")}\n`;
    assert.equal(found, await readGolden("spanning.service", found));
    const quadlet = host.machine.disk.texts()[container];
    assert.equal(quadlet, await readGolden("spanning.container", quadlet));
    const start = steps.find(({ key }) => key === `start ${unit}`)!;
    assert(start.needs.includes("make network khutulun.shop.back-1"));

    // Add the peers that the unit configures at start.
    for (const each of ["10.0.0.2", "10.0.0.3"]) known.add(each);
    assert.deepEqual((await host.call("podman", "reconcile", [back(), web()])).steps, []);
    parts = [1, 3, 4].map(part);
    const changed = await host.apply("podman", "reconcile", [back(), web()]);
    assert.deepEqual(changed.steps.map(({ key }) => key).sort(), [
      "daemon-reload",
      "forget 10.0.0.2 by vxlan-14644995",
      "reach 10.0.0.4 by vxlan-14644995",
      `write ${unit}`,
    ]);
    assert.deepEqual([...known], ["10.0.0.3", "10.0.0.4"]);

    // Linux refuses a peer of the other IP version, so only the unit's restart can replace such a device.
    known.clear();
    known.add("fd00::3");
    assert.deepEqual((await host.call("podman", "reconcile", [back(), web()])).steps, []);
    known.clear();
    for (const each of ["10.0.0.3", "10.0.0.4"]) known.add(each);

    // A manually stopped network unit is started again, because its containers require it.
    host.machine.systemd!.run(["systemctl", "stop", unit]);
    const started = await host.apply("podman", "reconcile", [back(), web()]);
    assert.deepEqual(started.steps.map(({ key }) => key), [`start ${unit}`]);

    const gone = ["back-1", "web-0"].map((id) => item({ id, want: "absent" }));
    const { steps: removal } = await host.apply("podman", "remove", gone);
    // Podman removes its firewall rules only if the VXLAN device has left the bridge.
    const release = removal.find(({ key }) => key.startsWith("release network"))!;
    assert.ok(release.needs.includes(`stop ${unit}`), release.needs.join());
    assert.ok(
      removal.some(({ key, needs }) =>
        key.startsWith("remove network") && needs.includes(release.key)
      ),
    );
    assert.deepEqual([...podman.networks], []);
    assert.equal(host.machine.disk.texts()[`/etc/systemd/system/${unit}`], undefined);
  });
});

Deno.test("a container on a cross-host network gets an address from its host's own range", async () => {
  await withPodman({}, async (host) => {
    const placed = async (claims: Item["claims"]) =>
      (await host.call("podman", "place", [web({ claims })])).items[0];
    const { claims } = await placed({});
    const [{ name }] = claims!;
    assert.deepEqual(claims, [{ name, kind: name, want: { range: [2, 191] } }]);
    const { attributes } = await placed({ [name]: "17" });
    assert.deepEqual(attributes!.network_addresses, { back: "10.78.1.17" });
  });
});

Deno.test("a pod on a cross-host network gets host entries for the nodes that its containers require", async () => {
  await withPodman({}, async (host) => {
    const { relations: [network, db], ...rest } = web();
    const app = { id: "app-0", relations: [db] };
    const inside = relation({ side: "target", types: [type("Inside")], other: app });
    const types = [type("Pod"), type("Workload")];
    const pod = { ...rest, id: "front-0", name: "khutulun.shop.front-0", types, properties: {} };
    await host.apply("podman", "reconcile", [{ ...pod, relations: [network, inside] }]);
    const text = host.machine.disk.texts()["/etc/systemd/system/khutulun.shop.front-0.service"];
    assert.match(text, /^Requires=khutulun\.shop\.back-1\.service$/m);
    assert.match(
      text,
      / --network=khutulun\.shop\.back-1:ip=10\.78\.1\.17 --add-host=db:10\.78\.0\.9$/m,
    );
  });
});

Deno.test("on a cross-host network, a node of a substituting template also has its local name", async () => {
  await withPodman({}, async (host) => {
    const attributes = { network_addresses: { back: "10.78.0.9" } };
    const db = { id: "app.db-0", attributes, properties: { aliases: ["db"] } };
    await host.apply("podman", "reconcile", [web({
      id: "app.web-0",
      name: "khutulun.shop.web-0",
      properties: { image: "localhost/web:1", aliases: ["web"] },
      relations: [web().relations[0], relation({ types: [type("Dependency")], other: db })],
    })]);
    assert.match(
      host.machine.disk.texts()[container],
      /--add-host\W+app\.db:10\.78\.0\.9.*--add-host\W+db:10\.78\.0\.9/s,
    );
  });
});

Deno.test("an invalid or unsupported cross-host network is rejected before any change", async () => {
  const refuse = async (
    options: Parameters<typeof withPodman>[0],
    verb: "place" | "reconcile",
    asked: Item,
    why: RegExp,
  ) => {
    await withPodman(options, async (host) => {
      await assert.rejects(
        host.call("podman", verb, [asked]),
        ({ problem }: ProblemError) => why.test(problem.why!) && problem.fix !== undefined,
      );
    });
  };
  await refuse({ systemd: "user" }, "place", back(), /^a network .* needs an agent in system mode/);
  await refuse({ systemd: "none" }, "place", back(), /^networks .* need a host with systemd/);
  await withPodman({}, async (host) => {
    const { items: [{ data }] } = await host.call("podman", "place", [back()]);
    assert.deepEqual(data, { requires: ["podman", "across_hosts"] });
  });
  const subnets = {
    "": /it has none/,
    "10.78.0.0/24": /found "10.78.0.0\/24"/,
    "10.78.0/16": /found/,
    "10.78.0.256/16": /found/,
    "fd00::/64": /found/,
  };
  for (const [subnet, why] of Object.entries(subnets)) {
    const properties = { ...wide, ...(subnet ? { subnet } : { subnet: undefined }) };
    await refuse({}, "place", back(JSON.parse(JSON.stringify(properties))), why);
  }
  const third = item({ ...back({ ...wide, subnet: "10.78.0.0/23" }), id: "back-2" });
  await refuse({}, "place", third, /addresses for 2 hosts only/);
  await refuse({}, "place", web({ properties: { image: "a", aliases: ["www"] } }), /aliases/);
});

Deno.test("the container of an interrupted firewall clean-up does not block the removal of a network without a unit", async () => {
  await withPodman({}, async (host, podman) => {
    await host.apply("podman", "reconcile", [back({})]);
    podman.containers.set("khutulun.shop.back-1.release", "");
    await host.apply("podman", "remove", [item({ id: "back-1", want: "absent" })]);
    assert.deepEqual([...podman.networks, ...podman.containers], []);
  });
});
