/** Tests the settings of system containers and virtual machines that some hosts cannot run. */
import { deepEqual, match, rejects } from "node:assert/strict";
import type { ProblemError } from "../../core/base/mod.ts";
import type { Item } from "../../core/plugin/mod.ts";
import { PluginHost } from "../support/plugins/plugin_host.ts";
import { item, relation } from "../support/plugins/plugin_requests.ts";

const directory = (properties = {}) =>
  relation({
    requirement: "directory",
    properties,
    other: { attributes: { path: "/mnt/share/new" } },
  });

const machine = (properties: Item["properties"], ...relations: Item["relations"]) =>
  item({
    id: "guest-0",
    properties: { image: "/srv/image", memory: "1 GiB", cpus: 1, ...properties },
    relations,
  });

const because = (pattern: RegExp) => ({ problem }: ProblemError) => pattern.test(problem.why!);

Deno.test("machines require newer software only for the settings that need it", async () => {
  for (
    const [systemd, plugin, node, requires] of [
      ["system", "nspawn", machine({ private_users: false }, directory()), ["nspawn"]],
      ["system", "nspawn", machine({}, directory()), ["nspawn", "id_mapping"]],
      ["system", "nspawn", machine({ secret_values: { KEY: "key" } }), ["nspawn", "id_mapping"]],
      ["system", "libvirt", machine({}), ["libvirt"]],
      ["system", "libvirt", machine({}, directory({ read_only: true })), [
        "libvirt",
        "cloud_init",
        "read_only",
      ]],
      ["user", "libvirt", machine({}, directory()), ["libvirt", "cloud_init", "user_directories"]],
    ] as const
  ) {
    await PluginHost.with({ systemd }, async (host) => {
      deepEqual((await host.call(plugin, "place", [node])).items[0].data, { requires });
    });
  }
});

Deno.test("a system container gets inline variables before systemd 250, and no id-mapped directory on FUSE", async () => {
  const commands = {
    "systemd-nspawn": () => ({ stdout: "systemd 249 (249.11-0ubuntu3)\n" }),
    df: (argv: readonly string[]) =>
      argv.at(-1) === "/mnt/share" ? { stdout: "Type\nfuse.glusterfs\n" } : { exit: 1 },
  };
  await PluginHost.with({ commands }, async (host) => {
    const plan = (properties: Item["properties"]) =>
      host.call("nspawn", "reconcile", [machine(properties, directory())]);
    await rejects(plan({}), because(/fuse.glusterfs, which cannot map/));
    const { steps } = await plan({ private_users: false, environment: { PORT: "80" } });
    match(JSON.stringify(steps), / --setenv=PORT=80 /);
  });
});

Deno.test("the plan refuses a compressed disk image, and warns about changed user_data", async () => {
  await PluginHost.with({ commands: { test: () => ({}) } }, async (host) => {
    const plan = (properties: Item["properties"]) =>
      host.call("libvirt", "reconcile", [machine(properties)]);
    await rejects(plan({ image: "/srv/os.qcow2.xz" }), because(/is compressed/));
    const { steps } = await plan({ user_data: "old" });
    await host.carryOut(steps.filter(({ key }) => /^write .*\.libvirt\//.test(key)));
    deepEqual((await plan({ user_data: "old" })).items[0].attributes?.notices, undefined);
    match(
      String((await plan({ user_data: "new" })).items[0].attributes?.notices),
      /^user_data has changed/,
    );
  });
});
