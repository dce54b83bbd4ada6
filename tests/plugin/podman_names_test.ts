import assert from "node:assert/strict";
import type { Item } from "../../core/plugin/mod.ts";
import { withPodman } from "../support/plugins/podman_host.ts";
import { item, relation } from "../support/plugins/plugin_requests.ts";

const type = (name: string) => `org.khutulun:1.0::${name}`;
const asks = "--dns=169.254.53.53";
const unit = "/etc/systemd/system/khutulun-names.service";
const told =
  "[Unit]\nDescription=DNS names in home.khutulun.internal\nX-Containers=169.254.53.53\n";

function web(parts: Partial<Item> = {}): Item {
  const { properties, ...others } = parts;
  return item({
    id: "web-0",
    types: [type("Container"), type("Workload")],
    properties: { image: "localhost/web:1", ...properties },
    ...others,
  });
}

/** Reconciles each item in order, and returns for each whether the container's unit uses the host's DNS resolver. */
async function asked(
  items: readonly Item[],
  names: readonly (string | undefined)[],
): Promise<boolean[]> {
  const found: boolean[] = [];
  await withPodman({}, async (host) => {
    const { disk } = host.machine;
    for (const [at, each] of items.entries()) {
      const text = names[at];
      if (disk.find(unit)) disk.remove(unit);
      if (text) disk.writeNew(unit, new TextEncoder().encode(text), 0o644);
      await host.apply("podman", "reconcile", [each]);
      found.push(Object.values(disk.texts()).some((each) => each.includes(asks)));
    }
  });
  return found;
}

Deno.test("a container switches to the host's DNS resolver at its next restart, and is not restarted for that change", async () => {
  const again = web({ revision: 2 });
  const later = web({ revision: 3 });
  assert.deepEqual(
    await asked([web(), web(), again, again, later], [undefined, told, told, undefined, undefined]),
    [false, false, true, true, false],
  );
});

Deno.test("the host's DNS resolver is not set for containers that already resolve service names or set their own DNS", async () => {
  const network = relation({
    requirement: "network",
    types: [type("Uses")],
    other: {
      id: "back-0",
      types: [type("Network")],
      attributes: { network_name: "khutulun.shop.back-0" },
    },
  });
  for (
    const each of [
      web({ properties: { host_network: true } }),
      web({ properties: { podman_arguments: ["--dns=10.0.0.1"] } }),
      web({ relations: [network] }),
    ]
  ) {
    assert.deepEqual(await asked([each], [told]), [false]);
  }
  assert.deepEqual(await asked([web()], [told.replace("X-Containers", "After")]), [false]);
});
