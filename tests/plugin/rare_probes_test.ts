/** Leads the plugins to the probes that no other test reaches, so that the probe sweep covers them. */
import { match } from "node:assert/strict";
import { parentOf } from "../../core/base/mod.ts";
import type { Item, Verb } from "../../core/plugin/mod.ts";
import type { PluginHost, PluginHostOptions } from "../support/plugins/plugin_host.ts";
import { hostFacts, item, relation } from "../support/plugins/plugin_requests.ts";
import { withPodman } from "../support/plugins/podman_host.ts";

interface Case extends PluginHostOptions {
  readonly call: readonly [plugin: string, verb: Verb, item?: Partial<Item>];
  readonly files?: Record<string, string>;
  readonly owned?: string[];
  /** The file in which the plugin's script records the last argument of its step. */
  readonly mark?: string;
  readonly runs: RegExp;
}

const type = (name: string) => [`org.khutulun:1.0::${name}`];
const prints = (stdout: string) => () => ({ stdout });
const folder = `${hostFacts.paths.data}/khutulun.shop.it-0`;
const restarts = { restart: "always", restart_delay: "1.0 s", stop_timeout: "10.0 s" };
const info = prints(
  JSON.stringify({
    version: { Version: "5.4.2" },
    host: { idMappings: {} },
    store: { graphDriverName: "overlay", graphRoot: "/s" },
  }),
);
const heldPort = {
  call: ["tcp", "reconcile", {
    types: type("Port"),
    claims: { port: "80" },
    relations: [
      relation({
        side: "target",
        other: {
          types: type("Process"),
          properties: { replaces: "old.service" },
          attributes: { unit: "new.service" },
        },
      }),
    ],
  }],
  commands: { ss: prints('tcp LISTEN 0 5 0.0.0.0:80 0.0.0.0:* users:(("nginx",pid=7,fd=3))\n') },
  files: { "/proc/7/stat": "7 (nginx) S 1 7 7", "/proc/7/cgroup": "0::/other.service" },
  runs: /ControlGroup.*is-active/,
} as const;

const cases: readonly Case[] = [
  heldPort,
  { ...heldPort, systemd: "user" },
  {
    call: ["directory", "reconcile", {
      properties: { path: "/srv/a", source: "/dev/sdb", filesystem: "ext4" },
    }],
    owned: ["directory:/srv/a"],
    runs: /find .* -empty/,
  },
  {
    call: ["directory", "remove"],
    ...{
      systemd: "user",
      facts: { uid: 0 },
      owned: [`directory:${folder}`],
      files: { [`${folder}/a`]: "" },
    },
    runs: /find .* -uid/,
  },
  {
    call: ["distrobox", "reconcile", {
      types: type("Box"),
      properties: { image: "example.org/f:1", ...restarts },
    }],
    ...{ systemd: "user", mark: `${folder}.box/made` },
    runs: /run exists/,
  },
  {
    call: ["firewall", "remove", { claims: { port: "80" } }],
    owned: ["rule:firewalld, permanent:port=80/tcp"],
    runs: /offline-cmd --version/,
  },
  { call: ["libvirt", "doctor"], commands: { virsh: prints("11.0") }, runs: /uri.*--version/ },
  { call: ["podman", "doctor"], systemd: "user", commands: { podman: info }, runs: /subuid.*df/ },
  {
    call: ["podman", "doctor"],
    commands: { podman: info, ip: prints("vxlan-1"), systemctl: prints("active\n") },
    runs: /--list-all-zones/,
  },
  {
    call: ["podman", "reconcile", {
      types: type("Container"),
      properties: { image: "example.org/web:1", replaces: "old", ...restarts },
    }],
    systemd: "user",
    runs: /--user is-active/,
  },
  {
    call: ["process", "remove"],
    files: Object.fromEntries(
      ["/a", ".folder", ".unpacked"].map((end) => [`${folder}/app-0123abcd${end}`, ""]),
    ),
    owned: [
      `directory:${folder}`,
      `file:${folder}/app-0123abcd.folder`,
      `file:${folder}/app-0123abcd.unpacked`,
    ],
    runs: /-cnewer \S+ -print/,
  },
  {
    call: ["process", "reconcile", {
      properties: { command: ["true"], job: {}, schedule: "daily" },
    }],
    ...{ systemd: "user", commands: { "systemd-path": prints("/home/ann/.local/share\n") } },
    runs: /systemd-path/,
  },
  {
    call: ["tofu", "reconcile", {
      types: type("Module"),
      properties: { state_key: "key", preview: {} },
    }],
    mark: `${folder}.module/applied`,
    runs: /preview.*run outputs/s,
  },
  {
    call: ["unit", "findContainer"],
    commands: { podman: () => ({ exit: 125, stderr: "no such container" }) },
    runs: /inspect -- old/,
  },
];

function write({ machine: { disk } }: PluginHost, path: string, text: string): void {
  disk.makeDirectory(parentOf(path), 0o755, true);
  disk.writeNew(path, new TextEncoder().encode(text), 0o644);
}

for (const { call: [plugin, verb, parts], files = {}, mark, owned, runs, ...options } of cases) {
  Deno.test(`${plugin} ${verb} (${options.systemd ?? "system"}) runs the probe ${runs}`, async () => {
    const commands = { sh: prints("{}"), find: prints(""), ...options.commands };
    await withPodman({ ...options, commands }, async (host, podman) => {
      const given = item({ id: parts || verb === "remove" ? "it-0" : "host", ...parts });
      const extra = given.id === "host"
        ? { name: "old", programs: { ip: "/ip", newuidmap: "/newuidmap" } }
        : undefined;
      podman.containers.set("old", "false||old.service\n");
      host.ledger.set(given.id, new Set(owned));
      for (const [path, text] of Object.entries(files)) write(host, path, text);
      const { steps } = await host.call(plugin, verb, [given], extra);
      if (mark) {
        const [argv] = steps.flatMap(({ do: effect }) =>
          "exec" in effect && effect.exec.lasting ? [effect.exec.argv] : []
        );
        write(host, mark, argv.at(-1)!);
        await host.call(plugin, verb, [given]);
      }
      match(host.processes.commandLines.join("; "), runs);
    });
  });
}
