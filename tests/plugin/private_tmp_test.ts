/** Tests the repair of a program's private `/tmp` that was deleted on the host. */
import { deepEqual, equal, match } from "node:assert/strict";
import { PluginHost } from "../support/plugins/plugin_host.ts";
import { item } from "../support/plugins/plugin_requests.ts";

const name = "systemd-private-0123-khutulun.shop.web\\x2da-0.service-AbCdEf";
const creations = [`create /tmp/${name}`, `create /var/tmp/${name}`];

function web(parts = {}) {
  return item({
    id: "web-0",
    types: ["org.khutulun:1.0::Process"],
    properties: { command: ["web"], settings: { PrivateTmp: "yes" } },
    ...parts,
  });
}

/** Runs `work` with a running program. `mount` sets the suffix of the program's two mount sources. */
function withProgram(work) {
  const sh = ([, , , path], { disk }) => {
    disk.makeDirectory(`${path}/tmp`, 0o755, true);
    return {};
  };
  return PluginHost.with({ commands: { sh } }, async (host) => {
    await host.apply("process", "reconcile", [web()]);
    const { disk } = host.machine;
    const mount = (suffix) => {
      const directory = `/proc/${host.machine.running()[0].pid}`;
      const source = `${name.replace("\\", "\\134")}/tmp${suffix}`;
      const text = `1 0 8:1 / / ro - ext4 /dev/sda1 rw\n` +
        `2 1 0:40 /${source} /tmp rw - tmpfs tmpfs rw\n` +
        `3 1 8:1 /var/tmp/${source} /var/tmp rw - ext4 /dev/sda1 rw\n`;
      disk.makeDirectory(directory, 0o755, true);
      if (disk.find(`${directory}/mountinfo`)) disk.remove(`${directory}/mountinfo`);
      disk.writeNew(`${directory}/mountinfo`, new TextEncoder().encode(text), 0o444);
    };
    await work(host, mount);
  });
}

Deno.test("deleted private directories are created again without a restart, and a notice lasts until the restart", () =>
  withProgram(async (host, mount) => {
    const observe = async (attributes = {}) =>
      (await host.call("process", "observe", [web({ attributes })])).items[0];
    mount("");
    deepEqual((await host.call("process", "reconcile", [web()])).steps, []);
    equal((await observe()).attributes.notices, undefined);

    mount("//deleted");
    const { steps } = await host.apply("process", "reconcile", [web()]);
    deepEqual(steps.map(({ key }) => key), creations);
    const { attributes, phase } = await observe();
    equal(phase, "ready");
    match(attributes.notices[0], /private \/tmp .* was deleted/);

    mount("");
    deepEqual((await observe(attributes)).attributes.notices, []);
  }));

Deno.test("the unit's own commands run only after its private directories exist again", () =>
  withProgram(async (host, mount) => {
    mount("//deleted");
    const changed = { properties: { ...web().properties, command: ["web", "two"] } };
    const cases = [["reconcile", changed], ["reconcile", { want: "stopped" }], ["remove", {}]];
    for (const [verb, parts] of cases) {
      const { steps } = await host.call("process", verb, [web(parts)]);
      const { needs } = steps.find(({ key }) => /^(restart|stop) /.test(key));
      deepEqual(needs.filter((key) => creations.includes(key)), creations);
    }
  }));
