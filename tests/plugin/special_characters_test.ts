/** Names, paths and values with special characters, read by the simulator's model of systemd. */
import assert from "node:assert/strict";
import * as fc from "fast-check";
import type { JsonObject, ProblemError } from "../../core/base/mod.ts";
import { resourceName } from "../../core/plan/mod.ts";
import type { Item } from "../../core/plugin/mod.ts";
import { parseUnit } from "../../core/sim/unit_file.ts";
import { matchFiles, parsePath, splitPaths, splitWords } from "../../core/sim/unit_values.ts";
import { PluginHost } from "../support/plugins/plugin_host.ts";
import { item, relation } from "../support/plugins/plugin_requests.ts";
import { withPodman } from "../support/plugins/podman_host.ts";

const type = (name: string) => `org.khutulun:1.0::${name}`;
const sandboxed = {
  types: ["org.khutulun:1.1::Process", type("Process")],
  properties: { run_as: "service", user: "khutulun-70001" },
};

const fileName = fc.string({
  unit: fc.constantFrom(..."a \"'\\*?[]{}#;:=@é\u007f".split(""), "%%", "%i", "$$", "${a}"),
  minLength: 1,
  maxLength: 8,
});

function web(node: string, properties: JsonObject, parts: Partial<Item> = {}): Item {
  const id = `${node}-0`;
  return item({
    id,
    name: resourceName({ namespace: "default", service: "shop" }, id),
    types: [type("Process")],
    ...parts,
    properties: { command: ["serve"], ...parts.properties, ...properties },
  });
}

function put({ machine: { disk } }: PluginHost, path: string, text: string): void {
  disk.makeDirectory(path.slice(0, path.lastIndexOf("/")), 0o755, true);
  disk.removeAll(path);
  disk.writeNew(path, new TextEncoder().encode(text), 0o600);
}

/** Writes the file of secret values as the agent does, and returns the properties that name it. */
function withPassword(host: PluginHost, node: string): JsonObject {
  const file = `/run/khutulun/secrets/${web(node, {}).name}/values.env`;
  put(host, file, 'PASSWORD="tiger"\n');
  return { secret_values: { PASSWORD: "db" }, secret_values_file: file };
}

async function unitOf(host: PluginHost, plugin: string, wanted: Item): Promise<string> {
  const { steps } = await host.call(plugin, "reconcile", [wanted]);
  return steps.flatMap((step) => "write" in step.do ? [step.do.write] : [])
    .find(({ path }) => /\.(service|container|mount)$/.test(path))!.text!;
}

Deno.test("a process gets its variables, secret values and directory, whatever its name and paths", async () => {
  await fc.assert(
    fc.property(fileName, fileName, (node, text) =>
      PluginHost.with({}, async (host) => {
        const wanted = web(node, {
          command: ["serve", text],
          environment: { VALUE: text },
          working_directory: `/srv/${text}`,
          ...withPassword(host, node),
        });
        await host.apply("process", "reconcile", [wanted]);
        const [{ argv, env, cwd }] = host.machine.running();
        assert.deepEqual({ argv, env, cwd }, {
          argv: ["serve", text],
          env: { VALUE: text, PASSWORD: "tiger" },
          cwd: `/srv/${text}`,
        });
      })),
    { numRuns: 15, examples: [["api.v2", "a"], ["web", "a "], ["web", "a\\"]] },
  );
});

Deno.test("a program starts although systemd does not accept its path as an executable", async () => {
  for (const name of ["api\\x2ev2", "it's", 'a"b', "a$b", "a=\\b"]) {
    await PluginHost.with({}, async (host) => {
      const command = [`/opt/${name}/serve`, "x"];
      await host.apply("process", "reconcile", [web("web", { command })]);
      const { argv } = host.machine.running()[0];
      const launcher = name.includes("=") ? ["/bin/sh", "-c", 'exec "$0" "$@"'] : ["/usr/bin/env"];
      assert.deepEqual(argv, [...launcher, ...command]);
    });
  }
});

Deno.test("environment_files keeps the wildcards of a host path, and an artifact's path is literal", async () => {
  await PluginHost.with({}, async (host) => {
    const hostPath = "/var/lib/khutulun/data/khutulun.shop.web-0/[a]*.env ";
    const files = ["/etc/a\\x2eb/1.env", "/etc/a\\x2eb/2.env", "/etc/[c]"];
    for (const path of [hostPath, ...files]) put(host, path, "");
    const artifact = {
      types: [],
      path: "/a",
      fileName: "a",
      digest: "sha256:0",
      size: 0,
      hostPath,
    };
    const wanted = web("web", { environment_files: ["own", "/etc/a\\x2eb/*.env", "/etc/\\[c]"] }, {
      artifacts: { own: artifact },
    });
    const values = parseUnit(await unitOf(host, "process", wanted)).service.get("EnvironmentFile")!;
    assert.deepEqual(
      values.flatMap((value) => matchFiles(host.machine.disk, value)),
      [hostPath, ...files],
    );
  });
});

Deno.test("a unit requires and mounts directories with any name", async () => {
  await PluginHost.with({}, (host) =>
    fc.assert(
      fc.property(fileName, async (text) => {
        const path = `/srv/${text}`;
        const relations = [
          relation({ other: { types: [type("Directory")], attributes: { path } } }),
        ];
        const wanted = web("web", {}, { ...sandboxed, relations, boot: { mounts: [path] } });
        const { unit, service } = parseUnit(await unitOf(host, "process", wanted));
        assert.deepEqual(unit.get("RequiresMountsFor")!.flatMap(splitPaths), [path]);
        assert.deepEqual(service.get("BindPaths")!.flatMap(splitPaths), [path]);
      }),
      { numRuns: 25, examples: [["a\u007f"]] },
    ));
});

Deno.test("a sandbox with a quote in a path is refused only if systemd cannot mount the path", async () => {
  const wanted = web("web", { visible_paths: ["/srv/it's"] }, sandboxed);
  await PluginHost.with({ systemdVersion: 252 }, async (host) => {
    assert.match(await unitOf(host, "process", wanted), /^BindReadOnlyPaths="-\/srv\/it's"$/m);
  });
  await PluginHost.with({ systemdVersion: 257 }, (host) =>
    assert.rejects(
      host.call("process", "reconcile", [wanted]),
      ({ problem }: ProblemError) => /systemd 257 cannot mount "\/srv\/it's"/.test(problem.why!),
    ));
});

Deno.test("commands beside a program name its unit and files so that systemd-run reads them unchanged", async () => {
  for (const parts of [sandboxed, {}]) {
    await PluginHost.with({}, async (host) => {
      const secret = withPassword(host, "api.v2");
      const wanted = web("api.v2", { working_directory: "/srv/100%", ...secret }, parts);
      const { items } = await host.call("process", "interact", [wanted], { argv: ["id"] });
      const valuesOf = (name: string) =>
        items[0].command!.argv.flatMap((word) =>
          word.match(new RegExp(`^--property=(?:${name})=(.*)`))?.[1] ?? []
        );
      assert.deepEqual(
        new Set(valuesOf("PartOf|StopPropagatedFrom|JoinsNamespaceOf").flatMap(splitWords)),
        new Set([`${wanted.name}.service`]),
      );
      if (parts !== sandboxed) return;
      assert.deepEqual(valuesOf("WorkingDirectory"), ["/srv/100%"]);
      const last = valuesOf("EnvironmentFile").at(-1)!;
      assert.deepEqual(matchFiles(host.machine.disk, last), [secret.secret_values_file]);
    });
  }
});

Deno.test("a line break in a node's name does not reach the description of a transient unit", async () => {
  await PluginHost.with({}, async (host) => {
    for (const parts of [sandboxed, {}]) {
      const wanted = web("a\n100%", {}, parts);
      const { items } = await host.call("process", "interact", [wanted], { argv: ["id"] });
      assert(items[0].command!.argv.includes("--description=Command in a 100%-0 of shop"));
    }
  });
});

Deno.test("a mount unit protects its values from the variable expansion of its command", async () => {
  await PluginHost.with({}, async (host) => {
    const properties = { path: "/srv/a ", source: "//nas/c$", options: "password=a$$b${c}d$e%" };
    const wanted = item({ id: "files-0", types: [type("Directory")], properties });
    const { mount } = parseUnit(await unitOf(host, "directory", wanted));
    assert.equal(parsePath(mount.get("Where")![0]), "/srv/a ");
    assert.deepEqual(mount.get("What"), ["//nas/c$"]);
    assert.deepEqual(mount.get("Options"), ["password=a$$$b$${c}d$e%%"]);
  });
});

Deno.test("no line of a quadlet ends with a blank that the generator would remove", async () => {
  await withPodman({ version: "5.4.2" }, async (host, podman) => {
    podman.images.add("localhost/web:one");
    for (const blank of ["\u00a0", "\u3000", "\u0085"]) {
      const text = `a${blank}`;
      const properties = { image: "localhost/web:one", command: [text], labels: { note: text } };
      const unit = await unitOf(
        host,
        "podman",
        web("web", properties, { types: [type("Container")] }),
      );
      assert.equal(unit.split(text).length, 3, unit);
      assert(!unit.includes(`${blank}\n`), unit);
    }
  });
});

Deno.test("a container with an escaped name loads the options for its image's volumes", async () => {
  await withPodman({ version: "5.4.2" }, async (host, podman) => {
    podman.images.add("localhost/web:one");
    const relations = [relation({
      types: [type("Uses")],
      properties: { inside: "/data" },
      other: { id: "data-0", types: [type("Directory")], attributes: { path: "/srv/data" } },
    })];
    const wanted = web("store.db", { image: "localhost/web:one" }, {
      types: [type("Container")],
      relations,
    });
    const text = (await unitOf(host, "podman", wanted)).replaceAll("%t/", "/run/")
      .replaceAll("%N", wanted.name);
    const written = text.match(/ image-volumes (\S+)/)![1];
    put(host, written, "");
    const [value] = parseUnit(text).service.get("EnvironmentFile")!;
    assert.deepEqual(matchFiles(host.machine.disk, value.replace(/^-/, "")), [written]);
  });
});

Deno.test("a value that its directive cannot express is refused, with the item and the reason", async () => {
  const container = (command: string[]) =>
    web("web", { image: "localhost/web:one", command }, { types: [type("Container")] });
  const mounted = { path: "/srv/${a}", source: "nas:/a" };
  const cases: [string, Item, RegExp][] = [
    ["process", web("web", { environment_files: ["/etc/../a.env"] }), /"\.\."/],
    ["process", web("web", { working_directory: "/srv/../a" }), /"\.\."/],
    ["process", web("web", { visible_paths: ["/srv/a\nb"] }, sandboxed), /line break/],
    ["process", web("web", { visible_paths: ["srv"] }, sandboxed), /not absolute/],
    ["process", web("web", { command: ["serve", "a\0b"] }), /U\+0000/],
    ["process", web("web", { environment: { A: "a\uffff" } }), /U\+FFFF/],
    ["podman", container(["a\0b"]), /U\+0000/],
    ["podman", container(["a\u0080"]), /U\+0080/],
    ["directory", item({ id: "web-0", types: [type("Directory")], properties: mounted }), /\$\{/],
  ];
  await withPodman({ version: "5.4.2" }, async (host, podman) => {
    podman.images.add("localhost/web:one");
    for (const [plugin, wanted, reason] of cases) {
      await assert.rejects(
        host.call(plugin, "reconcile", [wanted]),
        ({ problem }: ProblemError) => {
          assert.match(problem.why!, reason);
          assert.match(JSON.stringify(problem), /web-0/);
          return true;
        },
        String(reason),
      );
    }
  });
});

Deno.test("an upgrade restarts a process only if its unit has missed the secret values", async () => {
  const cases = [["web", "web", false], ["web", "we*", false], [
    "api.v2",
    "api\\x2ev2",
    true,
  ]] as const;
  for (const [node, folder, isRestarted] of cases) {
    await PluginHost.with({}, async (host) => {
      const file = `/run/khutulun/secrets/${folder}/values.env`;
      put(host, file, 'PASSWORD="tiger"\n');
      const wanted = web(node, { secret_values: { PASSWORD: "db" }, secret_values_file: file });
      await host.apply("process", "reconcile", [wanted]);
      const path = `/etc/systemd/system/${wanted.name}.service`;
      const released = host.machine.disk.texts()[path]
        .replace(/^EnvironmentFile=.*\n(ExecStartPre=.*\n)?/m, () => `EnvironmentFile=-${file}\n`);
      put(host, path, released);
      const { steps } = await host.apply("process", "reconcile", [wanted]);
      assert.equal(steps.some(({ key }) => key.startsWith("restart ")), isRestarted, folder);
      assert.equal(host.machine.running()[0].env!.PASSWORD, "tiger");
    });
  }
});
