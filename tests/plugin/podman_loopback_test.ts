/** Tests for the rule that keeps a port on a loopback address local to its host. */
import { deepEqual, doesNotMatch, equal, match } from "node:assert/strict";
import { fakeLoopbackRules } from "../support/plugins/fake_loopback_rules.ts";
import { item, relation } from "../support/plugins/plugin_requests.ts";
import { withPodman } from "../support/plugins/podman_host.ts";

const type = (name) => `org.khutulun:1.0::${name}`;
const name = "khutulun.shop.web-0.loopback";
const local = ["--publish", "127.0.0.1:5432:5432"];

function web(podman_arguments, more = {}) {
  return item({
    id: "web-0",
    types: [type("Container"), type("Workload")],
    ...more,
    properties: { image: "localhost/web:1", podman_arguments, ...more.properties },
  });
}

function unitOf(host) {
  return Object.entries(host.machine.disk.texts())
    .find(([path]) => /web-0\.(container|service)$/.test(path))[1];
}

for (const [tool, version] of [["nftables", "5.4.2"], ["iptables", "4.3.1"]]) {
  Deno.test(`the rule is loaded before each start, restored without a restart, and removed after the port (${tool})`, async () => {
    const { rules, commands } = fakeLoopbackRules(tool);
    await withPodman({ commands, version }, async (host) => {
      const rule = `rule:${tool}:${name}`;
      // As in the agent, a step that removes the rule also releases it from the ledger.
      const carryOut = host.carryOut.bind(host);
      host.carryOut = (steps) => {
        for (const { sole } of steps) host.ledger.get("web-0")?.delete(sole);
        return carryOut(steps);
      };
      const apply = async (container, verb = "reconcile") =>
        (await host.apply("podman", verb, [container])).steps;
      await apply(web(local));
      deepEqual([...rules], [name]);
      match(unitOf(host), /^ExecStartPre=sh .*127\.0\.0\.0\/8/m);
      deepEqual([...host.ledger.get("web-0")].filter((it) => it.startsWith("rule:")), [rule]);
      rules.clear();
      deepEqual((await apply(web(local))).map(({ key }) => key), [`load ${rule}`]);

      const steps = await apply(web(["--publish", "5432:5432"]));
      match(steps.find(({ sole }) => sole === rule).needs.join(), /restart/);
      equal(rules.size, 0);
      await apply(web(local));
      await apply(web(local, { want: "stopped" }));
      equal(rules.size, 0);
      await apply(web(local));
      await apply(web(local, { want: "absent" }), "remove");
      equal(rules.size, 0);
    });
  });
}

Deno.test("every way to publish a port on a loopback address gets the rule, and no other port does", async () => {
  const port = (address) =>
    relation({
      types: [type("Reserves")],
      other: { id: "db-0", types: [type("Port")], properties: { port: 5432, address } },
    });
  const guarded = [
    ...[
      ["--publish=127.9.9.9::53/udp"],
      ["-p", "127.0.0.1:80-89:80-89"],
      ["-p127.0.0.1:80:80"],
      ["-p=8080:80,127.0.0.1:81:81"],
      ["-itp", "127.0.0.1:80:80"],
      ["-p", "[::ffff:127.0.0.1]:80:80"],
      ["-p", "[0::FFFF:7f00:1]:80:80"],
    ].map((words) => web(words)),
    web([], { relations: [port("127.0.0.1")] }),
    web(local, { types: [type("Pod")] }),
    web(local, { properties: { job: {} } }),
  ];
  const others = [
    web(["-p", "127:127", "-p", "192.0.2.1:80:80", "-p", "[::1]:80:80"]),
    web(["--dns", "127.0.0.1", "--publish-all"]),
    web([], { relations: [port("")] }),
  ];
  await withPodman(fakeLoopbackRules("nftables"), async (host) => {
    for (const container of [...guarded, ...others]) {
      const { steps } = await host.call("podman", "reconcile", [container]);
      const check = guarded.includes(container) ? match : doesNotMatch;
      const message = JSON.stringify(container.properties);
      check(JSON.stringify(steps), /ExecStartPre=sh[^=]*iifname/, message);
    }
  });
});

Deno.test("a one-off container has no rule, so it publishes no port in any spelling", async () => {
  await withPodman(fakeLoopbackRules("nftables"), async (host) => {
    const container = web([...local, "-p127.0.0.1:80:80", "-ip", "127.0.0.1:81:81", "--init"]);
    await host.apply("podman", "reconcile", [container]);
    const options = { oneOff: "1", argv: ["true"] };
    const { items: [{ command }] } = await host.call("podman", "interact", [container], options);
    match(command.env.SCRIPT, /'--init'/);
    doesNotMatch(command.env.SCRIPT, /127\.0\.0\.1/);
  });
});
