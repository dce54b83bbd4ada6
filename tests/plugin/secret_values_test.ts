import assert from "node:assert/strict";
import { PluginHost } from "../support/plugins/plugin_host.ts";
import { item } from "../support/plugins/plugin_requests.ts";

const file = "/run/khutulun/secrets/khutulun.shop.web-0/values.env";

const web = (secret: string) =>
  item({
    id: "web-0",
    types: ["org.khutulun:1.0::Process"],
    properties: {
      command: ["serve"],
      secret_values: { PASSWORD: secret },
      secret_values_file: file, // The agent adds this property.
    },
  });

Deno.test("systemd loads secret values from a file, and using another secret restarts the process", async () => {
  await PluginHost.with({}, async (host) => {
    await host.apply("process", "reconcile", [web("db")]);
    const unit = host.machine.disk.texts()["/etc/systemd/system/khutulun.shop.web-0.service"];
    assert(unit.includes(`\n# Secrets: PASSWORD is "db"\nEnvironmentFile=-${file}\n`), unit);
    const { steps } = await host.apply("process", "reconcile", [web("admin")]);
    assert.equal(steps.at(-1)?.key, "restart khutulun.shop.web-0.service");
  });
});

Deno.test("supervised processes and exec commands load secret values from the file", async () => {
  for (const systemd of ["system", "none"] as const) {
    await PluginHost.with({ systemd }, async (host) => {
      if (systemd === "none") {
        await host.apply("process", "reconcile", [web("db")]);
        assert.deepEqual(host.machine.running()[0].argv.slice(3), [file, "serve"]);
      }
      for (const check of [false, true]) {
        const options = { argv: ["ps"], check };
        const { items } = await host.call("process", "interact", [web("db")], options);
        const { argv } = items[0].command!;
        assert.deepEqual([argv[0], argv[3], argv.at(-1)], ["sh", file, "ps"]);
      }
    });
  }
});
