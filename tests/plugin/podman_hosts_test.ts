/** Tests how the podman plugin adapts to a host's firewall, security module and layout. */
import { deepEqual, doesNotMatch, equal, match, rejects } from "node:assert/strict";
import { parentOf, type ProblemError } from "../../core/base/mod.ts";
import type { Item } from "../../core/plugin/mod.ts";
import type { FakeCommand } from "../../core/sim/mod.ts";
import type { PluginHost } from "../support/plugins/plugin_host.ts";
import { item, relation } from "../support/plugins/plugin_requests.ts";
import { withPodman } from "../support/plugins/podman_host.ts";

const type = (name: string) => `org.khutulun:1.0::${name}`;

const web = (relations: Item["relations"], properties: Item["properties"] = {}) =>
  item({
    id: "web-0",
    types: ["org.khutulun:1.1::Container", type("Container"), type("Workload")],
    properties: { image: "localhost/web:1", run_as: "unchanged", ...properties },
    relations,
  });

const port = (properties: Item["properties"]) =>
  relation({
    types: [type("Reserves")],
    properties: { inside: 80 },
    other: { types: ["example::WebPort", type("Port")], properties },
  });

const directory = (path: string, properties: Item["properties"] = {}) =>
  relation({
    types: [type("Uses")],
    other: { types: [type("Directory")], properties, attributes: { path } },
  });

function write({ machine: { disk } }: PluginHost, path: string, text = "") {
  disk.makeDirectory(parentOf(path), 0o755, true);
  disk.writeNew(path, new TextEncoder().encode(text), 0o755);
}

const unitOf = ({ machine }: PluginHost) =>
  Object.entries(machine.disk.texts()).find(([path]) =>
    /web-0\.(container|service)$/.test(path)
  )![1];

const noticesOf = async (host: PluginHost, container: Item) =>
  (await host.call("podman", "reconcile", [container])).items[0].attributes?.notices as string[] ??
    [];

Deno.test("under a DROP policy, a running container gets rules for its opened ports only, without a restart", async () => {
  let [policy, rules] = ["ACCEPT", ""];
  const commands: Record<string, FakeCommand> = {
    iptables: () => ({ stdout: `-P FORWARD ${policy}\n${rules}` }),
    sh: (argv) => (rules = argv.slice(4).join("\n"), {}),
  };
  await withPodman({ commands }, async (host) => {
    const container = web([
      port({ port: 8080, open_to: ["all"] }),
      port({ port: 8082, open_to: ["staff"] }),
    ]);
    const apply = async () =>
      (await host.apply("podman", "reconcile", [container])).steps.map(({ key }) => key).join();
    await apply();
    doesNotMatch(unitOf(host), /iptables/);
    host.ledger.get("web-0")!.add("other:container:ran");

    policy = "DROP";
    doesNotMatch(await apply(), /start/);
    deepEqual(rules.match(/(?<=--ctorigdstport )\d+/g), ["8080"]);
    match(rules, /INPUT -i podman\+ -p udp --dport 53/);
    match(unitOf(host), /^ExecStartPre=.*8080.*\nExecStopPost=.*iptables/m);
    match((await noticesOf(host, container)).join(), /^Other hosts may not reach port 8082/);
    rules = "";
    equal(await apply(), "forward to khutulun.shop.web-0");
    policy = "ACCEPT";
    equal(await apply(), "", "the firewall may start after the agent");
  });
});

Deno.test("under SELinux, only the agent's directories are relabelled, and the plan names the other obstacles", async () => {
  const commands = { id: () => ({ stdout: "system_u:system_r:unconfined_service_t:s0\n" }) };
  await withPodman({ commands }, async (host) => {
    write(host, "/sys/fs/selinux/enforce", "1");
    const directories = [
      directory("/own"),
      directory("/named", { path: "/named" }),
      directory("/private"),
    ];
    const container = web(directories, {
      mount_options: { "/private": ["Z"] },
      mesh_directory: "/run/mesh",
      environment: { KHUTULUN_MESH: "/run/mesh/socket" },
    });
    const [label, socket] = await noticesOf(host, container);
    match(label, /access to "\/named"/);
    match(
      socket,
      /\(allow container_t unconfined_service_t \(unix_stream_socket \(connectto\)\)\)/,
    );
    await host.apply("podman", "reconcile", [container]);
    deepEqual(unitOf(host).match(/(?<=^Volume=).*/gm), [
      "own:/own:rw,z",
      "/named:/named",
      "private:/private:Z",
      "/run/mesh:/run/mesh:ro,z",
    ]);
  });
});

Deno.test("a podman in /usr/local/bin is used from a container's next restart", async () => {
  await withPodman({ version: "4.3.1" }, async (host) => {
    await host.apply("podman", "reconcile", [web([])]);
    host.ledger.get("web-0")!.add("other:container:ran");
    write(host, "/usr/local/bin/podman");
    const { steps } = await host.apply("podman", "reconcile", [web([])]);
    doesNotMatch(steps.map(({ key }) => key).join(), /start/);
    await host.apply("podman", "reconcile", [{ ...web([]), revision: 2 }]);
    match(unitOf(host), /^ExecStart=\/usr\/local\/bin\/podman run/m);
    doesNotMatch(unitOf(host), /\/usr\/bin\/podman/);
  });
});

Deno.test("the plan warns about an image name without a registry, and refuses a low port of a rootless container", async () => {
  await withPodman({ systemd: "user" }, async (host) => {
    match(
      (await noticesOf(host, web([], { image: "shop:17" })))[0],
      /"docker.io\/library\/shop:17"/,
    );
    match((await noticesOf(host, web([], { image: "a/shop" })))[0], /"docker.io\/a\/shop"/);
    write(host, "/proc/sys/net/ipv4/ip_unprivileged_port_start", "443\n");
    deepEqual(await noticesOf(host, web([port({ port: 443 })], { image: "h1:5000/shop" })), []);
    await rejects(
      noticesOf(host, web([port({ port: 80 })])),
      ({ problem }: ProblemError) => problem.fix!.includes("ip_unprivileged_port_start=80"),
    );
  });
});

Deno.test("a network takes its MTU from the host's interface when it is created", async () => {
  let mtu = 1420;
  const commands = { ip: () => ({ stdout: `5: wg0: <UP> mtu ${mtu} qdisc noqueue\n` }) };
  await withPodman({ commands }, async (host, podman) => {
    const network = item({
      id: "net-0",
      types: [type("Network")],
      claims: { subnet: "10.78.0.0/19" },
    });
    await host.apply("podman", "reconcile", [network]);
    match(podman.lines.join(), /--opt=mtu=1350 /);
    mtu = 1500;
    const { items, steps } = await host.call("podman", "reconcile", [network]);
    deepEqual([items[0].phase, steps], ["ready", []]);
  });
});

Deno.test("a container sees its limits if the host has the controllers, but is not restarted for that", async () => {
  await withPodman({}, async (host) => {
    const limited = web([], { memory_limit: "67108864 B", cpu_limit: 0.5 });
    const stepsOf = async (revision) =>
      JSON.stringify((await host.apply("podman", "reconcile", [{ ...limited, revision }])).steps);
    doesNotMatch(await stepsOf(1), /--memory|--cpus/);
    write(host, "/sys/fs/cgroup/cgroup.controllers", "cpu memory pids\n");
    equal(await stepsOf(1), "[]");
    match(await stepsOf(2), /--memory=67108864 --cpus=0\.5/);
    equal(await stepsOf(2), "[]");
  });
});
