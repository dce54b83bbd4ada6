/** The container properties of the profile 1.1 for files, mounts and exits. The lab scenario `compose_mounts` runs them. */
import assert from "node:assert/strict";
import { secretNamesOf } from "../../core/agent/services/state/secrets_read.ts";
import type { Item } from "../../core/plugin/mod.ts";
import type { PluginHost } from "../support/plugins/plugin_host.ts";
import { item, relation } from "../support/plugins/plugin_requests.ts";
import { withPodman } from "../support/plugins/podman_host.ts";

const name = "khutulun.shop.web-0";
const released = ["org.khutulun:1.0::Container", "org.khutulun:1.0::Workload"];

const volume = (inside: string) =>
  relation({
    types: ["org.khutulun:1.0::Uses"],
    properties: { inside },
    other: {
      types: ["org.khutulun:1.0::Directory"],
      properties: {},
      attributes: { path: `/data${inside}` },
    },
  });

function web(
  properties: Item["properties"],
  types = ["org.khutulun:1.1::Container", ...released],
): Item {
  return item({
    id: "web-0",
    types,
    properties: {
      image: "localhost/web:1",
      run_as: "unchanged",
      restart: "no",
      stop_timeout: "10.0 s",
      restart_delay: "1.0 s",
      ...properties,
    },
    relations: [volume("/a"), volume("/b")],
  });
}

async function reconcile(host: PluginHost, asked: Item) {
  const { steps } = await host.call("podman", "reconcile", [asked]);
  await host.carryOut(steps);
  const { items: [{ owned }] } = await host.call("podman", "observe", [asked]);
  host.ledger.set(asked.id, new Set(owned));
  const texts = host.machine.disk.texts();
  return {
    keys: steps.map(({ key }) => key),
    unit: texts[`/etc/containers/systemd/${name}.container`],
    inline: Object.entries(texts).filter(([path]) => path.includes("/inline-")),
  };
}

const added = {
  may_exit: true,
  secret_files: { "/etc/key": "shop--key" },
  inline_files: { "/etc/greeting": "hello" },
  mount_options: { "/a": ["U", "z"], "/b": ["subpath=x"] },
};

Deno.test("podman mounts secret files and inline files, and applies mount options and may_exit", async () => {
  await withPodman({}, async (host) => {
    const { unit, inline } = await reconcile(host, web(added));
    assert.deepEqual(inline.map(([, text]) => text), ["hello"]);
    assert.deepEqual(unit.split("\n").filter((line) => /^(Volume|RemainAfterExit)=/.test(line)), [
      "Volume=a:/a:U,z",
      `Volume=/run/khutulun/secrets/${name}/shop--key:/etc/key:ro`,
      `Volume=${inline[0][0]}:/etc/greeting:ro`,
      "RemainAfterExit=yes",
    ]);
    assert(unit.includes("--mount=type=volume,source=b,destination=/b,subpath=x"));
    assert.deepEqual((await reconcile(host, web(added))).keys, []);
    const changed = await reconcile(
      host,
      web({ ...added, inline_files: { "/etc/greeting": "welcome" } }),
    );
    assert.deepEqual(changed.inline.map(([, text]) => text), ["welcome"]);
    assert(changed.keys.includes(`restart ${name}.service`));
  });
  assert.deepEqual(secretNamesOf(web(added)), ["shop--key"]);
});

Deno.test("podman ignores properties with these names in a type that derives from the profile 1.0", async () => {
  await withPodman({}, async (host) => {
    const plain = await reconcile(host, web({}, released));
    assert.deepEqual(await reconcile(host, web(added, released)), { ...plain, keys: [] });
  });
  assert.deepEqual(secretNamesOf(web(added, released)), []);
});

Deno.test("podman rejects mount options without a mount, and may_exit with restart always", async () => {
  const cases = [
    [{ mount_options: { "/c": ["z"] } }, "where nothing is mounted"],
    [{ mount_options: { "/a": ["z,U"] } }, "cannot contain a comma"],
    [{ may_exit: true, restart: "always" }, "may_exit conflicts"],
  ] as const;
  await withPodman({}, async (host) => {
    for (const [properties, text] of cases) {
      await assert.rejects(
        host.call("podman", "place", [web(properties as Item["properties"])]),
        (error: { problem: object }) => JSON.stringify(error.problem).includes(text),
      );
    }
  });
});

for (const version of ["4.3.1", "5.4.2"]) {
  Deno.test(`with podman ${version} and may_exit, only exit code 0 is a success, and the exit is reported`, async () => {
    await withPodman({ version }, async (host) => {
      const acceptsSigterm = () =>
        Object.values(host.machine.disk.texts()).some((text) => text.includes("SuccessExitStatus"));
      await reconcile(host, web({}));
      assert(acceptsSigterm());
      const asked = web({ may_exit: true });
      await reconcile(host, asked);
      assert(!acceptsSigterm());
      const observe = async (attributes = {}) => {
        const { items: [found] } = await host.call("podman", "observe", [{ ...asked, attributes }]);
        return [found.phase, found.attributes?.exited];
      };
      assert.deepEqual(await observe(), ["ready", undefined]);
      assert.deepEqual(await observe({ exited: true }), ["ready", false]);
      for (const process of host.machine.running()) host.machine.exit(process, 0);
      assert.deepEqual(await observe(), ["ready", true]);
    });
  });
}
