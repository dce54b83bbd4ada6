/** Tests the agent's drift check with the real podman plugin, on a host whose network an administrator changes. */
import { deepEqual, doesNotMatch, equal, match, ok } from "node:assert/strict";
import type { EngineContext } from "../../core/agent/engine/engine_context.ts";
import { DriftDetector } from "../../core/agent/engine/reconcile/drift.ts";
import type { PathFault } from "../../core/agent/services/path/path_faults.ts";
import { MemoryFiles, RecordingLogger } from "../../core/sim/mod.ts";
import { aardvarkFolder, FakeNetavark, ipForwardPath } from "../support/plugins/fake_netavark.ts";
import { PluginHost } from "../support/plugins/plugin_host.ts";
import { item } from "../support/plugins/plugin_requests.ts";
import { hostCheckPlugins } from "./host_checks.ts";

const shop = "khutulun.shop.net-0";
const containers = [
  { name: "khutulun.shop.web-0", network: shop, address: "10.1.0.2", port: 80, aliases: ["web"] },
  { name: "khutulun.shop.db-0", network: shop, address: "10.1.0.3", aliases: ["db.withheld"] },
  { name: "khutulun.batch.worker-0", network: "khutulun.batch.net-0", address: "10.2.0.2" },
  { name: "khutulun.batch.worker-1", network: "khutulun.batch.net-0", address: "10.2.0.3" },
  { name: "khutulun.pod.group-0-infra", network: "podman", address: "10.88.0.2", port: 81 },
  { name: "khutulun.vault.db-0", network: "khutulun.vault.net-0", address: "10.3.0.2" },
];

const ledger = Map.groupBy(
  containers.map(({ name }) => {
    const own = name.replace("-infra", "");
    const [, service, id] = own.split(".");
    const pod = own === name ? [] : [`pod:${own}`];
    return { service, id, owned: [`unit:${own}.service`, "other:container:ran", ...pod] };
  }),
  ({ service }) => service,
);

async function withHost(driver: "nftables" | "iptables", run) {
  const netavark = new FakeNetavark(driver);
  await PluginHost.with({ commands: netavark.commands }, async (host) => {
    netavark.attach(host.machine.disk);
    netavark.internalNetworks.add("khutulun.vault.net-0");
    for (const each of containers) netavark.start(each);
    const seen = { events: [], reconciled: [], reports: [] as PathFault[][], calls: 0 };
    const time = { nowMs: 0, isSlow: false, generation: undefined };
    const context = {
      bus: { requestReconcile: ({ service }) => seen.reconciled.push(service) },
      catalog: { driftCheckers: [] },
      clock: {
        monotonicMs: () => time.nowMs,
        sleep: () => time.isSlow ? Promise.resolve() : new Promise(() => {}),
      },
      files: new MemoryFiles(host.machine.disk),
      logger: new RecordingLogger(),
      options: { hostName: "h1", paths: host.facts.paths },
      own: {
        ledger: {
          services: () => [...ledger.keys()].map((service) => ({ namespace: "default", service })),
          of: ({ service }) => new Map(ledger.get(service)!.map(({ id, owned }) => [id, owned])),
        },
      },
      pathFaults: { report: (_, faults) => void seen.reports.push(faults) },
      processes: host.processes,
      recorder: { record: ({ item, ref }) => void seen.events.push(`${ref.service}/${item}`) },
    } as unknown as EngineContext;
    const plugins = await hostCheckPlugins(context, ["podman"]);
    const call = plugins.call.bind(plugins);
    plugins.call = (...args) => (seen.calls++, call(...args));
    const detector = new DriftDetector(context, plugins, {
      rulesGeneration: () => time.generation,
    });
    /** Runs a round, and returns the reported faults with their services. */
    const round = async () => {
      time.nowMs += 10_000;
      await detector.check(new AbortController().signal);
      return seen.reports.at(-1)!.map(({ id, services }) =>
        [id, ...new Set(services.map(({ service }) => service))].join(" ")
      );
    };
    for (const _ of [1, 2]) deepEqual(await round(), []);
    const owners = [...ledger.values()].flat().map(({ owned }) => owned);
    const sweep = () =>
      host.call("podman", "checkDrift", [item({ id: "host" })], { resources: [], owners });
    await run({ netavark, round, seen, time, host, sweep, detector });
  });
}

for (const driver of ["nftables", "iptables"] as const) {
  Deno.test(`flushed ${driver} rules return, with one reload for each published container or other network`, async () => {
    await withHost(driver, async ({ netavark, round, seen, sweep }) => {
      const rules = new Set(netavark.rules);
      netavark.flushRuleset();
      await sweep();
      deepEqual(await round(), []);
      deepEqual(netavark.rules, rules);
      deepEqual(netavark.reloaded, [0, 2, 4].map((index) => containers[index].name));
      deepEqual(seen.events, [
        "shop/web-0",
        "shop/db-0",
        "batch/worker-0",
        "batch/worker-1",
        "pod/group-0",
      ]);
    });
  });
}

for (const [driver, other] of [["nftables", "iptables"], ["iptables", "nftables"]] as const) {
  Deno.test(`after a change from ${driver} to ${other}, one round replaces the port rules`, async () => {
    await withHost(driver, async ({ netavark, round }) => {
      const rules = new Set(netavark.rules);
      netavark.changeDriver(other);
      deepEqual([await round(), netavark.left.size, netavark.rules], [[], 0, rules]);
      netavark.changeDriver(driver);
      netavark.reloadError = "Error: netavark";
      deepEqual([await round(), netavark.left.size], [["podman rules shop batch pod"], 2]);
    });
  });

  Deno.test(`stale ${driver} rules are deleted without a reload, and the rules of other containers stay`, async () => {
    await withHost("nftables", async ({ detector, netavark, round, sweep }) => {
      netavark.start({ name: "manual", network: shop, address: "10.1.0.200" });
      const stale = [[90, "10.1.0.2"], [80, "10.1.0.3"], [91, "10.1.0.9"], [81, "10.88.0.9"]];
      const foreign = [[92, "10.1.0.200"], [93, "10.88.0.9"], [94, "10.7.0.2"]];
      for (const [port, address] of [...stale, ...foreign]) {
        netavark.leave({ driver, port, address });
      }
      await sweep();
      detector.invalidate();
      deepEqual([await round(), netavark.reloaded], [[], []]);
      deepEqual([...netavark.left.values()].map(({ address, port }) => [port, address]), foreign);
    });
  });
}

Deno.test("rules return after a flush that has kept netavark's chains", async () => {
  await withHost("nftables", async ({ netavark, round }) => {
    const rules = new Set(netavark.rules);
    netavark.rules.clear();
    deepEqual([await round(), netavark.rules], [[], rules]);
  });
});

Deno.test("an unchanged host costs two commands for each round, and no plugin call unless a check is requested", async () => {
  await withHost("nftables", async ({ detector, host, netavark, round, seen }) => {
    seen.calls = host.processes.commandLines.length = 0;
    await round();
    deepEqual([seen.calls, host.processes.commandLines.length], [0, 2]);
    netavark.rules.delete("10.1.0.2");
    detector.invalidate();
    await round();
    deepEqual(netavark.reloaded, ["khutulun.shop.web-0"]);
  });
});

Deno.test("a container that stops during the check is not taken for a fault", async () => {
  await withHost("nftables", async ({ detector, netavark, round, seen }) => {
    netavark.onInspected = () => {
      netavark.containers.delete("khutulun.shop.web-0");
      netavark.rules.delete("10.1.0.2");
    };
    detector.invalidate();
    deepEqual([await round(), netavark.reloaded, seen.events], [[], [], []]);
  });
});

Deno.test("a killed DNS server starts again, even if its pid is reused, and the containers keep their edited names", async () => {
  await withHost("nftables", async ({ netavark, round }) => {
    netavark.setNames("khutulun.shop.db-0", ["db"]);
    netavark.setNames("khutulun.shop.web-0", ["web.withheld"]);
    const names = () => netavark.read(`${aardvarkFolder}/${shop}`).split("\n").sort();
    const before = names();
    for (const successor of [undefined, "nginx"]) {
      netavark.killServer(successor);
      deepEqual([await round(), netavark.isServerRunning], [[], true]);
    }
    deepEqual(netavark.reloaded, ["khutulun.shop.db-0", "khutulun.shop.db-0"]);
    netavark.flushRuleset();
    await round();
    deepEqual(names(), before);
  });
});

Deno.test("ip_forward=0 is reported with its file, and no reload turns forwarding on", async () => {
  await withHost("nftables", async ({ netavark, round, seen, sweep }) => {
    netavark.write("/etc/sysctl.d/10-old.conf", "# net.ipv4.ip_forward = 0\n");
    netavark.write("/etc/sysctl.d/90-hardening.conf", "net.ipv4.ip_forward = 0\n");
    netavark.write(ipForwardPath, "0\n");
    await sweep();
    deepEqual(await round(), ["podman ip-forward shop batch pod"]);
    const [{ fix, title }] = seen.reports.at(-1);
    equal(title, 'IP forwarding is off on host "h1"');
    match(fix, / in \/etc\/sysctl.d\/90-hardening.conf, then .*sysctl -w/);
    netavark.flushRuleset();
    equal((await round())[1], "podman rules shop batch pod");
    equal(netavark.read(ipForwardPath), "0\n");
    netavark.write(ipForwardPath, "1\n");
    deepEqual(await round(), []);
  });
});

Deno.test("new name servers reach the DNS server, and a container with the old copy is reported", async () => {
  await withHost("nftables", async ({ host, netavark, round, seen }) => {
    const change = async (text: string) => {
      await host.clock.advance(1_000);
      netavark.write("/etc/resolv.conf", text);
      return await round();
    };
    deepEqual([await change("# renewed\nnameserver 192.0.2.53\n"), seen.events], [[], []]);
    deepEqual(await change("nameserver 192.0.2.54\nnameserver 192.0.2.53\n"), []);
    deepEqual(await change("nameserver 192.0.2.54\n"), ["podman copied-name-servers pod"]);
    deepEqual([netavark.resolver, netavark.reloaded], ["nameserver 192.0.2.54\n", []]);
  });
});

Deno.test("a failing repair is reported, recorded once, and retried with backoff", async () => {
  await withHost("nftables", async ({ netavark, round, seen }) => {
    netavark.reloadError = "Error: khutulun.shop.db-0: netavark failed";
    netavark.killServer();
    for (let count = 0; count < 12; count++) {
      deepEqual(await round(), ["podman dns shop batch vault"]);
    }
    match(seen.reports.at(-1)[0].why, /not running.*The repair has failed/);
    doesNotMatch(seen.reports.at(-1)[0].why, /shop/);
    deepEqual([netavark.reloaded.length, seen.events.length], [5, 5]);
  });
});

Deno.test("the firewall is listed again only if its rules have a new generation", async () => {
  await withHost("nftables", async ({ netavark, round, time }) => {
    time.generation = 1;
    await round();
    netavark.flushRuleset();
    await round();
    deepEqual(netavark.reloaded, []);
    time.generation = 2;
    await round();
    ok(netavark.reloaded.length > 0);
  });
});

Deno.test("a slow repair is reported until it ends", async () => {
  await withHost("nftables", async ({ netavark, round, seen, time }) => {
    time.isSlow = true;
    netavark.flushRuleset();
    deepEqual(await round(), []);
    equal(seen.reports.at(-2)[0].id, "podman rules");
  });
});

Deno.test("a check that cannot run repairs nothing, keeps the known faults, and is reported", async () => {
  for (const command of [/^podman container/, /^podman network/, /^nft/, /^iptables/]) {
    await withHost("nftables", async ({ netavark, round, seen }) => {
      netavark.write(ipForwardPath, "0\n");
      const known = await round();
      netavark.write(ipForwardPath, "1\n");
      netavark.flushRuleset();
      netavark.timesOut = command;
      deepEqual([await round(), await round(), await round()], [known, known, [
        ...known,
        "podman",
      ]]);
      match(seen.reports.at(-1).at(-1).details, /^The error: .*timed out/);
      deepEqual(netavark.reloaded, []);
      netavark.timesOut = undefined;
      deepEqual(await round(), []);
    });
  }
});

/** The rules that the units append. Only the port of `shop` is opened. */
const ownRules = containers.flatMap(({ name, port }) =>
  [
    "FORWARD -i podman+",
    "INPUT -i podman+ -p udp -m udp --dport 53",
    ...port === 80
      ? ["FORWARD -o podman+ -p tcp -m conntrack --ctstate DNAT --ctorigdstport 80"]
      : [],
  ].map((each) => `-A ${each} -m comment --comment "${name.replace("-infra", "")} 1f" -j ACCEPT\n`)
).join("");

Deno.test("a new DROP policy reconciles the services whose containers lack their rules", async () => {
  await withHost("nftables", async ({ netavark, round, seen }) => {
    netavark.filter = `-P FORWARD DROP\n${ownRules.replaceAll(/.*FORWARD.*batch.*\n/g, "")}`;
    deepEqual([await round(), seen.reconciled], [[], ["batch"]]);
  });
});

Deno.test("a rule that denies everything is reported only for the traffic that no earlier rule may accept", async () => {
  const ufw = (chain: string) => [
    `-A ${chain} -j ufw-before`,
    `-A ${chain} -j ufw-reject-${chain.toLowerCase()}`,
    "-A ufw-before -i lo -j ACCEPT",
    "-A ufw-before -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT",
    "-A ufw-before -p icmp -m icmp --icmp-type 8 -j ACCEPT",
    `-A ufw-reject-${chain.toLowerCase()} -j REJECT --reject-with icmp-port-unreachable`,
  ];
  const last = '-A FORWARD -m comment --comment "deny -s all" -j DROP';
  const cases: [string[], string[], RegExp?][] = [
    [ufw("INPUT"), ["podman deny-incoming shop batch vault"], /ufw default deny incoming$/],
    [ufw("FORWARD"), ["podman deny-routed shop batch pod"], /ufw default deny routed$/],
    [["-A INPUT -p udp -m multiport --dports 22,50:60 -j ACCEPT", ...ufw("INPUT")], []],
    [["-A INPUT -p udp -m udp --dport 68 -j ACCEPT", "-A INPUT -j DROP"], [
      "podman deny-incoming shop batch vault",
    ]],
    [
      ["-A FORWARD -o docker0 -j ACCEPT", last],
      ["podman deny-routed shop batch pod"],
      /-P FORWARD DROP && iptables -D FORWARD -m/,
    ],
    [["-A FORWARD -i podman+ -j ACCEPT", last], ["podman deny-routed shop"]],
    [["-A FORWARD -j NETAVARK_FORWARD", "-A NETAVARK_FORWARD -s 10.1.0.0/24 -j ACCEPT", last], [
      "podman deny-routed shop",
    ]],
    [["-A FORWARD -s 10.0.0.0/8 -j ACCEPT", last], []],
    [["-A FORWARD -s 192.0.2.1/32 -j DROP"], []],
    [["-A FORWARD -j own", "-A own -s 10.0.0.0/8 -j RETURN", "-A own -j DROP"], []],
  ];
  await withHost("nftables", async ({ netavark, round, seen }) => {
    for (const [rules, faults, fix] of cases) {
      netavark.filter = `${rules.join("\n")}\n${ownRules}`;
      deepEqual(await round(), faults, rules.join("\n"));
      if (fix) match(seen.reports.at(-1)[0].fix, fix);
    }
    ok(seen.reconciled.length === 0 && netavark.reloaded.length === 0);
  });
});
