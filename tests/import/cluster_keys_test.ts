/** The conversion of `deploy`, `networks` and `x-khutulun`. */
import { deepEqual, equal, match } from "node:assert/strict";
import { convert } from "./convert_web.ts";

Deno.test("replicas, placement and updates become policies on an elastic network", async () => {
  const { nodes, policies, keys } = await convert(`deploy: {
    replicas: 3,
    placement: {
      constraints: [node.labels.tier == web, node.hostname==h1, node.role == manager],
      preferences: [{ spread: node.labels.zone }],
      max_replicas_per_node: 1 },
    update_config: { parallelism: 2, delay: 10s, monitor: 1m, failure_action: rollback, order: stop-first } }`);
  deepEqual(keys, []);
  deepEqual(nodes.net.properties, { elastic: true, isolated: true });
  deepEqual(nodes.web.requirements, [{ network: "net" }]);
  const policy = (type: string, properties: unknown) => ({ type, targets: ["web"], properties });
  deepEqual(policies, {
    "web-copies": policy("Redundancy", { min: 1, max: 3 }),
    "web-place": policy("Placement", { labels: { tier: ["web"] } }),
    "web-place-2": policy("Placement", { hosts: ["h1"] }),
    "web-spread": policy("Distribution", { label: "zone" }),
    "web-apart": policy("Scattering", { mode: "strict" }),
    "web-updates": policy("Update", {
      parallel: 2,
      pause: "10 s",
      min_uptime: "1 m",
      order: "stop-first",
      rollback: true,
    }),
  });
});

Deno.test("settings of deploy and networks that cannot be applied exactly are reported", async () => {
  const network = (text: string) => ["networks: [back]", `networks: { back: { ${text} } }`];
  const cases = {
    "differs deploy.update_config.parallelism": ["deploy: { update_config: { parallelism: 0 } }"],
    "differs deploy.update_config.failure_action": [
      "deploy: { update_config: { failure_action: continue } }",
    ],
    "differs deploy.endpoint_mode": ["deploy: { endpoint_mode: vip }"],
    "lost deploy.placement.constraints": [
      "deploy: { placement: { constraints: [node.hostname != h1] } }",
    ],
    "lost deploy.placement.max_replicas_per_node": [
      "deploy: { placement: { max_replicas_per_node: 2 } }",
    ],
    "lost networks.external": network("external: true"),
    "lost networks.driver": network("driver: macvlan"),
    "lost networks.enable_ipv6": network("enable_ipv6: true"),
    "lost networks.ipam.config.gateway": network(
      "ipam: { config: [{ subnet: 10.5.0.0/16, gateway: 10.5.0.254 }] }",
    ),
  };
  for (const [key, [web, rest]] of Object.entries(cases)) {
    deepEqual((await convert(web, rest)).keys, [key]);
  }
});

Deno.test("a global service stays on its network, and a job mode makes a job", async () => {
  const { nodes, policies } = await convert("deploy: { mode: global }");
  deepEqual(policies["web-everywhere"].properties, { each_host: true });
  deepEqual(nodes.web.requirements, [{ network: "net" }]);
  equal((await convert("deploy: { mode: replicated-job }")).nodes.web.properties.schedule, "once");
});

Deno.test("a network with a fixed address stays on one host", async () => {
  const { nodes, keys } = await convert(
    "hostname: shop, networks: { back: { ipv4_address: 10.5.0.9 } }",
    "networks: { back: { ipam: { config: [{ subnet: 10.5.0.0/16, gateway: 10.5.0.1 }] } } }",
  );
  deepEqual(keys, []);
  deepEqual(nodes.back.properties, { subnet: "10.5.0.0/16", isolated: true });
  deepEqual(nodes.web.properties.aliases, ["shop", "shop-web-1"]);
});

Deno.test("a GPU request selects the requested devices", async () => {
  const devices = async (web: string) => (await convert(web)).nodes.web.properties.devices;
  deepEqual(await devices("gpus: all"), ["nvidia.com/gpu=all"]);
  deepEqual(await devices("gpus: [{ count: 1 }]"), ["nvidia.com/gpu=0"]);
  deepEqual(await devices('gpus: [{ device_ids: ["3"] }]'), ["nvidia.com/gpu=3"]);
});

Deno.test("x-khutulun sets a schedule, allowed clients and backups", async () => {
  const { nodes, policies, keys } = await convert(
    `ports: ["80:80"], volumes: ["data:/data", "pages:/pages:ro"],
    x-khutulun: { open_to: [cluster], drain_timeout: 1m30s, backup: { to: /mnt/a, keep: "\${KEEP:-3}", before: [dump, $$HOME] } }`,
    `  report: { image: example.org/web:1, x-khutulun: { schedule: "*-*-* 04:00", retries: 2 } }
volumes: { data: {}, pages: { x-khutulun: { backup: { to: /mnt/b, stop: false } } } }`,
  );
  deepEqual(keys, []);
  deepEqual(nodes.http.properties.open_to, ["cluster"]);
  equal(nodes.web.properties.drain_timeout, "90 s");
  equal(nodes.report.properties.schedule, "*-*-* 04:00");
  equal(nodes.report.properties.retries, 2);
  deepEqual(policies, {
    "web-backup": {
      type: "Backup",
      targets: ["data"],
      properties: { to: "/mnt/a", keep: 3, before: ["dump", "$$HOME"], node: "web" },
    },
    "pages-backup": {
      type: "Backup",
      targets: ["pages"],
      properties: { to: "/mnt/b", stop: false },
    },
  });
});

Deno.test("a mistake in x-khutulun gives one blocking note at its line", async () => {
  const cases: Record<string, RegExp> = {
    "{ shedule: daily }": /has no key "shedule".*Did you mean "schedule"/,
    "{ retries: many }": /"retries" must be a number/,
    "{ backup: { to: /mnt } }": /no writable volume/,
    "{ open_to: [cluster] }": /protects only single ports/,
    daily: /"x-khutulun" is not supported/,
  };
  for (const [value, expected] of Object.entries(cases)) {
    const { notes } = await convert(`x-khutulun: ${value}`);
    deepEqual(notes.map(({ kind, line }) => [kind, line]), [["lost", 2]]);
    match(`${notes[0].what} ${notes[0].fix}`, expected);
  }
});

Deno.test("a volume with a share becomes a shared volume below that path", async () => {
  const withShare = (share) =>
    convert('volumes: ["files:/data"]', `volumes: { files: { x-khutulun: { share: ${share} } } }`);
  const { keys, nodes: { files: { properties: { path, ...others } } } } = await withShare(
    "/mnt/shared/",
  );
  deepEqual([keys, others], [[], { keep: true, shared_volume: true }]);
  match(path, /^\/mnt\/shared\/\w+\/files$/);
  match((await withShare("true")).keys.join(), /^lost /);
});
