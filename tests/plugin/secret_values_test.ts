import assert from "node:assert/strict";
import { splitCommand } from "../../core/sim/unit_file.ts";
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

Deno.test("a unit does not start its program unless systemd has loaded every secret value", async () => {
  await PluginHost.with({}, async (host) => {
    /** Runs the unit's check in a real shell. Any existing file stands for the file of values. */
    const check = async (path: string, env: Record<string, string>) => {
      const wanted = item({
        id: "web-0",
        types: ["org.khutulun:1.0::Process"],
        properties: {
          command: ["serve"],
          secret_values: { PASSWORD: "db", TOKEN: "api", LITERAL: "other" },
          secret_values_file: path,
          literal_values: { file: "/run/list", names: ["LITERAL"] },
        },
      });
      const { steps } = await host.call("process", "reconcile", [wanted]);
      const text = steps.map((step) => "write" in step.do ? step.do.write.text : "").join("");
      const [program, ...args] = splitCommand(text.match(/^ExecStartPre=\+(.*)$/m)?.[1] ?? "true");
      const { code, stderr } = await new Deno.Command(program, { args, env }).output();
      return [code, new TextDecoder().decode(stderr)];
    };
    const [path, missing] = [import.meta.filename!, `${import.meta.filename}.missing`];
    const refusal = (
      path: string,
    ) => [1, `Not started: systemd did not load the secret values from ${path}\n`];
    assert.deepEqual(
      await Promise.all([
        check(path, { PASSWORD: "tiger", TOKEN: "" }),
        check(path, { PASSWORD: "tiger" }),
        check(missing, { PASSWORD: "default", TOKEN: "default" }),
      ]),
      [[0, ""], refusal(path), refusal(missing)],
    );
  });
});
