/** Tests for a port's `open_to` property, on hosts with fake firewalls. */
import assert from "node:assert/strict";
import type { ProblemError } from "../../core/base/mod.ts";
import type { Item, PeerHost } from "../../core/plugin/mod.ts";
import type { FakeCommand } from "../../core/sim/mod.ts";
import { PluginHost, type PluginHostOptions } from "../support/plugins/plugin_host.ts";
import { item, relation } from "../support/plugins/plugin_requests.ts";

const table = "khutulun.shop.sql-0";
const unit = `/etc/systemd/system/${table}.service`;

const port = (openTo?: readonly string[], parts: Partial<Item> = {}) =>
  item({
    id: "sql-0",
    types: ["org.khutulun:1.0::Port"],
    claims: { port: "5432" },
    properties: openTo === undefined ? {} : { open_to: openTo },
    ...parts,
  });

/** A fake host with nftables and, optionally, other firewalls. */
class FirewallHost {
  /** The output of `nft list`, by table name. */
  readonly tables = new Map<string, string>();
  readonly peers: PeerHost[] = [{ id: "h2", address: "10.0.0.2" }, { id: "h3", address: "fd::3" }];
  host!: PluginHost;

  readonly nft: FakeCommand = (argv) => {
    const name = argv.at(-1)!;
    if (argv[1] === "list") {
      return { exit: this.tables.has(name) ? 0 : 1, stdout: this.tables.get(name) ?? "" };
    }
    if (argv[1] === "delete") return { exit: this.tables.delete(name) ? 0 : 1 };
    this.make(argv[1]);
    return {};
  };

  make(rules: string): void {
    this.tables.set(rules.match(/add table inet (\S+);/)![1], rules);
  }

  async with(run: (host: PluginHost) => Promise<void>, options: PluginHostOptions = {}) {
    const { commands, ...others } = options;
    await PluginHost.with({
      peers: () => this.peers,
      commands: { nft: this.nft, ...commands },
      program: ([path, rules]) => {
        if (path !== "/usr/sbin/nft") return {};
        this.make(rules);
        setTimeout(() => this.host.clock.advance(1), 0);
        return { exitsAfterMs: 1 };
      },
      ...others,
    }, (host) => {
      this.host = host;
      return run(host);
    });
  }
}

/** Formats steps as shell commands. */
const formatSteps = (steps: readonly { do: object }[]) =>
  steps.map(({ do: effect }) => {
    const { exec, write, remove } = effect as Record<string, { argv: string[]; path: string }>;
    return exec ? exec.argv.join(" ") : write ? `write ${write.path}` : `remove ${remove.path}`;
  });

const restart = [`write ${unit}`, "systemctl daemon-reload", `systemctl restart ${table}.service`];

Deno.test("clients that are not in open_to are blocked before the port's workload starts, also after a reboot", async () => {
  const firewall = new FirewallHost();
  await firewall.with(async (host) => {
    const opened = port(["cluster", "192.168.0.0/16"]);
    const { items: [placed] } = await host.call("tcp", "place", [opened]);
    assert.deepEqual(placed.data, { requires: ["open_to"] });
    const made = await host.apply("tcp", "reconcile", [opened]);
    assert.deepEqual(formatSteps(made.steps), [
      `write ${unit}`,
      `systemctl --no-reload enable ${table}.service`,
      "systemctl daemon-reload",
      `systemctl start ${table}.service`,
    ]);
    const golden = new URL("../golden/sql-0.service", import.meta.url);
    assert.equal(host.machine.disk.texts()[unit], await Deno.readTextFile(golden));
    assert.equal(made.items[0].phase, "ready");
  });
});

Deno.test("a port's firewall rules are updated when the template or the cluster's hosts change", async () => {
  const firewall = new FirewallHost();
  await firewall.with(async (host) => {
    const change = async (...openTo: string[]) =>
      formatSteps((await host.apply("tcp", "reconcile", [port(openTo)])).steps);
    await change("cluster");
    firewall.peers.push({ id: "h4", address: "10.0.0.4" });
    const phase = async (...openTo: string[]) =>
      (await host.call("tcp", "observe", [port(openTo)])).items[0].phase;
    assert.equal(await phase("cluster"), "pending", "changed clients are not a failure");
    assert.deepEqual(await change("cluster"), restart);
    assert.match(firewall.tables.get(table)!, /ip saddr { 10\.0\.0\.2, 10\.0\.0\.4 } accept/);
    assert.deepEqual(await change("10.0.0.2"), restart);
    // Simulate a flush of all rules.
    firewall.tables.clear();
    assert.equal(await phase("10.0.0.2"), "failed");
    assert.deepEqual(await change("10.0.0.2"), restart.slice(-1));
    // The table's unit stops together with nftables.service, which flushes the rules.
    host.machine.systemd!.run(["systemctl", "stop", `${table}.service`]);
    assert.deepEqual(await change("10.0.0.2"), [`systemctl start ${table}.service`]);
    const opened = await change("all");
    assert.equal(opened.at(-1), `nft delete table inet ${table}`);
    assert.deepEqual([...firewall.tables], []);
    assert.equal(host.machine.disk.texts()[unit], undefined);
  });
});

Deno.test("open_to: connections admits only the hosts that connect to the port's workload", async () => {
  const firewall = new FirewallHost();
  await firewall.with(async (host) => {
    const change = async (...callers: string[]) => {
      const properties = { open_to: ["connections", "192.168.0.0/16"], callers };
      await host.apply("tcp", "reconcile", [port([], { properties })]);
      return firewall.tables.get(table)!.match(/(?<=saddr )[^;]+(?= accept)|podman/g) ?? [];
    };
    assert.deepEqual(await change("h2"), ["192.168.0.0/16", "{ 10.0.0.2 }"]);
    assert.deepEqual(await change("h2", "h3"), ["192.168.0.0/16", "{ 10.0.0.2 }", "{ fd::3 }"]);
    assert.deepEqual(await change("h1"), ["podman", "podman", "192.168.0.0/16"]);
    assert.deepEqual(await change(), ["192.168.0.0/16"]);
  });
});

Deno.test("removing a port removes all its firewall rules, and a port without open_to gets no rules", async () => {
  const firewall = new FirewallHost();
  await firewall.with(async (host) => {
    assert.deepEqual((await host.apply("tcp", "reconcile", [port()])).steps, []);
    const before = host.machine.disk.texts();
    await host.apply("tcp", "reconcile", [port([])]);
    assert.match(firewall.tables.get(table)!, /tcp dport 5432 jump callers/);
    // Simulate an agent crash before the last step.
    const gone = port([], { want: "absent", properties: {} });
    const { steps } = await host.call("tcp", "remove", [gone]);
    for (const step of steps.slice(0, -1)) await host.carryOut([{ ...step, needs: [] }]);
    await host.apply("tcp", "remove", [gone]);
    assert.deepEqual([...firewall.tables], []);
    assert.deepEqual(host.machine.disk.texts(), before);
  });
});

Deno.test("no blocking rules are added for a port that another program holds", async () => {
  let listening = "";
  const ss: FakeCommand = () => ({ stdout: listening });
  const firewall = new FirewallHost();
  await firewall.with(async (host) => {
    const sshd = 'tcp LISTEN 0 5 0.0.0.0:5432 0.0.0.0:* users:(("sshd",pid=7,fd=3))\n';
    listening = sshd;
    const { steps, items: [held] } = await host.apply("tcp", "reconcile", [port([])]);
    assert.deepEqual([steps, held.phase], [[], "failed"]);
    listening = "";
    await host.apply("tcp", "reconcile", [port([])]);
    listening = sshd;
    await host.apply("tcp", "reconcile", [port([])]);
    assert.deepEqual([...firewall.tables.keys()], [table], "blocked clients stay blocked");
  }, { commands: { ss } });
});

/** A fake firewalld with runtime and permanent rules. */
class Firewalld {
  readonly running = new Set(["port=22/tcp"]);
  readonly permanent = new Set(["port=22/tcp"]);

  /** The active zones besides the default zone. */
  readonly zones = new Map<string, Firewalld>();

  constructor(private readonly settings = "target: default") {}

  readonly command: FakeCommand = (argv, ...rest) => {
    if (argv[1] === "--get-active-zones") {
      return {
        stdout: ["public (default)", ...this.zones.keys(), ""].join("\n  interfaces: eth0\n"),
      };
    }
    const zone = this.zones.get(/--zone=(\w+)/.exec(argv.join(" "))?.[1] ?? "");
    if (zone) return zone.command(argv, ...rest);
    const rules = argv.includes("--permanent") ? this.permanent : this.running;
    if (argv.includes("--list-all")) {
      const listed = (kind: string) =>
        [...rules].flatMap((each) => each.startsWith(kind) ? [each.slice(kind.length)] : []);
      const rich = listed("rich-rule=").map((each) => `\n\t${each}`).join("");
      return {
        stdout: `public\n  ${this.settings}\n  ports: ${
          listed("port=").join(" ")
        }\n  rich rules: ${rich}\n`,
      };
    }
    for (const word of argv) {
      const [, verb, rule] = word.match(/^--(add|remove)-(.+)$/s) ?? [];
      if (verb === "add") rules.add(rule);
      if (verb === "remove") rules.delete(rule);
    }
    return {};
  };

  /** Starts the fake firewalld as a unit, then calls `run`. */
  with(run: (host: PluginHost, firewall: FirewallHost) => Promise<void>): Promise<void> {
    const firewall = new FirewallHost();
    const commands = { "firewall-cmd": this.command };
    return firewall.with(async (host) => {
      const path = "/etc/systemd/system/firewalld.service";
      const text = "[Service]\nExecStart=/usr/sbin/firewalld\n";
      host.machine.disk.writeNew(path, new TextEncoder().encode(text), 0o644);
      host.machine.systemd!.run(["systemctl", "start", "firewalld"]);
      await run(host, firewall);
    }, { commands });
  }
}

const accept = (family: string, address: string) =>
  `rich-rule=rule family="${family}" source address="${address}" port port="5432" protocol="tcp" accept`;

const ofFirewalld = (steps: Parameters<typeof formatSteps>[0]) =>
  formatSteps(steps).filter((each) => each.startsWith("firewall-"));

Deno.test("a port is opened in firewalld's runtime and permanent rules without a reload, and closed after its workload stops", async () => {
  const firewalld = new Firewalld();
  await firewalld.with(async (host, { peers }) => {
    const { steps } = await host.apply("tcp", "reconcile", [port(["cluster"])]);
    const rules = `--add-${accept("ipv4", "10.0.0.2")} --add-${accept("ipv6", "fd::3")}`;
    assert.deepEqual(ofFirewalld(steps), [
      `firewall-cmd ${rules}`,
      `firewall-cmd --permanent ${rules}`,
    ]);
    peers.pop();
    const { steps: next } = await host.apply("tcp", "reconcile", [port(["cluster"])]);
    assert.deepEqual(ofFirewalld(next), [
      `firewall-cmd --remove-${accept("ipv6", "fd::3")}`,
      `firewall-cmd --permanent --remove-${accept("ipv6", "fd::3")}`,
    ]);
    const gone = port([], { want: "absent", properties: {} });
    const { steps: last } = await host.apply("tcp", "remove", [gone]);
    assert(
      last.every(({ gate, do: it }) =>
        !("exec" in it) || it.exec.argv[0] !== "firewall-cmd" || gate === "stop"
      ),
    );
    assert.deepEqual([...firewalld.running, ...firewalld.permanent], [
      "port=22/tcp",
      "port=22/tcp",
    ]);
  });
});

Deno.test("a port is opened in firewalld's active zones, except in a blocklist, and closed there again", async () => {
  const firewalld = new Firewalld();
  firewalld.zones.set("internal", new Firewalld())
    .set("drop", new Firewalld("target: DROP\n  interfaces: \n  sources: 192.0.2.1"))
    .set("strict", new Firewalld("target: DROP\n  interfaces: eth1"));
  const opened = () =>
    [...firewalld.zones].filter(([, { running, permanent }]) => running.size + permanent.size > 2)
      .map(([name]) => name);
  await firewalld.with(async (host) => {
    await host.apply("tcp", "reconcile", [port(["all"])]);
    assert.deepEqual(opened(), ["internal", "strict"]);
    await host.apply("tcp", "remove", [port([], { want: "absent", properties: {} })]);
    assert.deepEqual(opened(), []);
  });
});

Deno.test("pre-existing firewalld rules are not changed or removed", async () => {
  const firewalld = new Firewalld();
  await firewalld.with(async (host, { tables }) => {
    const ssh = { claims: { port: "22" } };
    assert.deepEqual((await host.apply("tcp", "reconcile", [port(["all"], ssh)])).steps, []);
    assert.deepEqual([...tables], []);
    const gone = port([], { ...ssh, want: "absent", properties: {} });
    assert.deepEqual((await host.apply("tcp", "remove", [gone])).steps, []);
  });
});

/** Like the real ufw beside another ufw command, this ufw loses a change that is made without a lock, and reports success. */
function ufwCommands(ufw: FakeCommand): Record<string, FakeCommand> {
  return {
    ufw: (argv, ...rest) => argv[1] === "show" ? ufw(argv, ...rest) : {},
    flock: (argv, ...rest) => ufw(argv.slice(2), ...rest),
  };
}

Deno.test("a port is opened in ufw if ufw is enabled", async () => {
  const rules = new Set(["allow 22/tcp"]);
  const ufw: FakeCommand = (argv) => {
    const words = argv.slice(1).join(" ");
    if (words === "show added") {
      return { stdout: [...rules].map((each) => `ufw ${each}\n`).join("") };
    }
    if (words.startsWith("delete ")) rules.delete(words.slice(7));
    else rules.add(words);
    return {};
  };
  await new FirewallHost().with(async (host) => {
    host.machine.disk.makeDirectory("/etc/ufw", 0o755, true);
    const settings = new TextEncoder().encode("# /etc/ufw/ufw.conf\nENABLED=yes\n");
    host.machine.disk.writeNew("/etc/ufw/ufw.conf", settings, 0o644);
    await host.apply("tcp", "reconcile", [port(["10.0.0.0/8"])]);
    assert.deepEqual([...rules], [
      "allow 22/tcp",
      "allow from 10.0.0.0/8 to any port 5432 proto tcp",
    ]);
    await host.apply("tcp", "reconcile", [port(["all"])]);
    assert.deepEqual([...rules], ["allow 22/tcp", "allow 5432/tcp"]);
    await host.apply("tcp", "remove", [port([], { want: "absent", properties: {} })]);
    assert.deepEqual([...rules], ["allow 22/tcp"]);
  }, { commands: ufwCommands(ufw) });
});

Deno.test("an administrator's ufw rule for the same packets is neither replaced nor removed", async () => {
  for (
    const rule of ["allow 5432/tcp comment 'my rule'", "deny 5432/tcp", "limit log-all 5432/tcp"]
  ) {
    await new FirewallHost().with(async (host) => {
      host.machine.disk.makeDirectory("/etc/ufw", 0o755, true);
      host.machine.disk.writeNew(
        "/etc/ufw/ufw.conf",
        new TextEncoder().encode("ENABLED=yes\n"),
        0o644,
      );
      const opened = await host.apply("tcp", "reconcile", [port(["all"])]);
      const closed = await host.apply("tcp", "remove", [
        port([], { want: "absent", properties: {} }),
      ]);
      assert.deepEqual([opened.steps, closed.steps], [[], []], rule);
    }, { commands: ufwCommands(() => ({ stdout: `ufw ${rule}\n` })) });
  }
});

Deno.test("client addresses are normalized to ufw's format, so that existing rules are recognized", async () => {
  // Each pair has an address from a template and the form in which ufw 0.36 lists it.
  const listed = [
    ["10.1.2.3/8", "10.0.0.0/8"],
    ["10.1.2.3/13", "10.0.0.0/13"],
    ["10.1.2.3/32", "10.1.2.3"],
    ["2001:DB8:0:0:1::1", "2001:db8::1:0:0:1"],
    ["2001:db8:0:0:ffff::1/67", "2001:db8:0:0:e000::/67"],
    ["fd::0:3/128", "fd::3"],
    ["0:0::1", "::1"],
  ];
  const added: string[] = [];
  const ufw: FakeCommand = (argv) => {
    if (argv[1] === "allow") added.push(argv.slice(2).join(" "));
    return { stdout: added.map((each) => `ufw allow ${each}\n`).join("") };
  };
  await new FirewallHost().with(async (host) => {
    host.machine.disk.makeDirectory("/etc/ufw", 0o755, true);
    const settings = new TextEncoder().encode("ENABLED=yes\n");
    host.machine.disk.writeNew("/etc/ufw/ufw.conf", settings, 0o644);
    await host.apply("tcp", "reconcile", [port(listed.map(([given]) => given))]);
    const rules = listed.map(([, shown]) => `from ${shown} to any port 5432 proto tcp`);
    assert.deepEqual(added, rules);
    const { steps } = await host.call("tcp", "reconcile", [port(["0.0.0.0/0"])]);
    assert(
      formatSteps(steps).includes("flock /etc/ufw/before.rules ufw allow 5432/tcp"),
      "the rule matches ufw's format",
    );
  }, { commands: ufwCommands(ufw) });
});

Deno.test("the rules for a port bound to one address do not affect the host's other addresses", async () => {
  const bound = (address: string, openTo: readonly string[]) =>
    port([], { properties: { address, open_to: openTo } });
  const callers = ["10.0.0.0/8", "fd::/64"];
  const firewalld = new Firewalld();
  await firewalld.with(async (host, { tables }) => {
    const rulesFor = async (address: string, openTo: readonly string[]) => {
      await host.apply("tcp", "reconcile", [bound(address, openTo)]);
      const { steps } = await host.call("tcp", "reconcile", [bound(address, openTo)]);
      assert.deepEqual(steps, [], "the rules match firewalld's format");
      return [...firewalld.running].filter((each) => each !== "port=22/tcp");
    };
    assert.deepEqual(await rulesFor("10.0.0.1", callers), [
      'rich-rule=rule family="ipv4" source address="10.0.0.0/8" destination address="10.0.0.1" ' +
      'port port="5432" protocol="tcp" accept',
    ]);
    assert.match(tables.get(table)!, / priority -150; ip daddr 10\.0\.0\.1 tcp dport 5432 jump /);
    assert.deepEqual(await rulesFor("FD::1", ["all"]), [
      'rich-rule=rule family="ipv6" destination address="fd::1" port port="5432" protocol="tcp" accept',
    ]);
    assert.deepEqual(await rulesFor("0.0.0.0", ["all"]), ["port=5432/tcp"]);
    await host.apply("tcp", "reconcile", [bound("::", [])]);
    assert.match(tables.get(table)!, / priority -150; tcp dport 5432 jump /);
  });
  const added = new Set<string>();
  const ufw: FakeCommand = (argv) => {
    if (argv[1] === "allow") added.add(argv.slice(1).join(" "));
    if (argv[1] === "delete") added.delete(argv.slice(2).join(" "));
    return { stdout: [...added].map((each) => `ufw ${each}\n`).join("") };
  };
  await new FirewallHost().with(async (host) => {
    host.machine.disk.makeDirectory("/etc/ufw", 0o755, true);
    const settings = new TextEncoder().encode("ENABLED=yes\n");
    host.machine.disk.writeNew("/etc/ufw/ufw.conf", settings, 0o644);
    await host.apply("tcp", "reconcile", [bound("10.0.0.1", callers)]);
    assert.deepEqual([...added], ["allow from 10.0.0.0/8 to 10.0.0.1 port 5432 proto tcp"]);
    await host.apply("tcp", "reconcile", [bound("10.0.0.1", ["all"])]);
    assert.deepEqual([...added], ["allow to 10.0.0.1 port 5432 proto tcp"]);
  }, { commands: ufwCommands(ufw) });
});

Deno.test("the missing nftables rule is reported if the administrator's rules drop a port's traffic", async () => {
  const rulesWith = (rule: string) =>
    [
      "table inet filter {",
      "\tchain input {",
      "\t\ttype filter hook input priority filter; policy drop;",
      ...["ct state established,related accept", 'iif "lo" accept', rule].map((each) =>
        `\t\t${each}`
      ),
      "\t}",
      "}",
    ].join("\n");
  let rules = "";
  const firewall = new FirewallHost();
  const nft: FakeCommand = (argv, ...rest) =>
    argv[2] === "chains" || argv.at(-1) === "filter"
      ? { stdout: rules }
      : firewall.nft(argv, ...rest);
  await firewall.with(async (host) => {
    const look = async (rule: string, parts: Partial<Item> = {}) => {
      rules = rulesWith(rule);
      return (await host.call("tcp", "reconcile", [port(["all"], parts)])).items[0];
    };
    for (const rule of ["tcp dport 22 accept", "tcp dport { 22, 6000-7000 } accept", ""]) {
      const { phase, fix } = await look(rule);
      assert.equal(phase, "degraded", rule);
      assert.match(fix!, /: nft insert rule inet filter input tcp dport 5432 accept$/);
    }
    const open = [
      "tcp dport { 22, 5000-6000 } accept",
      "ip saddr 10.0.0.0/8 accept",
      "tcp dport @open accept",
    ];
    for (const rule of open) assert.equal((await look(rule)).phase, "ready", rule);
    const other = { types: ["org.khutulun:1.0::Container"] };
    const relations = [relation({ side: "target", other })];
    assert.equal(
      (await look("", { relations })).phase,
      "ready",
      "podman's redirect bypasses the input chain",
    );
    rules = rules.replaceAll("input", "forward").replace('iif "lo" accept', "");
    const { items: [{ fix }] } = await host.call("tcp", "reconcile", [
      port(["all"], { relations }),
    ]);
    assert.match(fix!, /: nft insert rule inet filter forward ct status dnat accept$/);

    const phaseWith = async (hook: string, last: string) => {
      rules = rulesWith(last).replace("policy drop", "policy accept").replaceAll("input", hook)
        .replace('iif "lo" accept', "");
      const parts = hook === "forward" ? { relations } : {};
      return (await host.call("tcp", "reconcile", [port(["all"], parts)])).items[0].phase;
    };
    for (const hook of ["input", "forward"]) {
      for (const last of ["drop", "counter packets 0 bytes 0 reject with icmpx no-route"]) {
        assert.equal(await phaseWith(hook, last), "degraded", `${hook} ${last}`);
      }
      assert.equal(await phaseWith(hook, "ip saddr 192.0.2.1 drop"), "ready");
    }
  }, { commands: { nft } });
});

Deno.test("open_to also blocks clients on a host without systemd", async () => {
  const firewall = new FirewallHost();
  await firewall.with(async (host) => {
    const udp = port(["cluster"], { properties: { open_to: ["cluster"], protocol: "udp" } });
    const { steps } = await host.apply("tcp", "reconcile", [udp]);
    assert.equal(steps.length, 1);
    assert.match(
      formatSteps(steps)[0],
      /^nft add table .* udp dport 5432 jump callers; .* reject comment/,
    );
    await host.apply("tcp", "remove", [port([], { want: "absent", properties: {} })]);
    assert.deepEqual([...firewall.tables], []);
  }, { systemd: "none" });
});

Deno.test("in user mode, the fix lists the firewall commands that root must run", async () => {
  await new FirewallHost().with(async (host) => {
    const { items: [{ phase, fix }], steps } = await host.call("tcp", "reconcile", [port([])]);
    assert.deepEqual([steps, phase], [[], "degraded"]);
    assert.match(fix!, /^As root: nft 'add table inet khutulun\.shop\.sql-0; [^']*'$/);
    const { items: [{ phase: opened }] } = await host.call("tcp", "reconcile", [port(["all"])]);
    assert.equal(opened, "ready");
    const active = new TextEncoder().encode("[Service]\nExecStart=/usr/sbin/firewalld\n");
    host.machine.disk.writeNew("/etc/systemd/system/firewalld.service", active, 0o644);
    host.machine.systemd!.run(["systemctl", "start", "firewalld"]);
    const { items: [closed] } = await host.call("tcp", "reconcile", [port(["all"])]);
    assert.deepEqual([closed.phase, closed.fix], [
      "degraded",
      "As root: firewall-cmd --add-port=5432/tcp; firewall-cmd --permanent --add-port=5432/tcp",
    ]);
  }, { systemd: "user" });
});

Deno.test("an invalid open_to entry is rejected, except in derived types that define their own open_to", async () => {
  await new FirewallHost().with(async (host) => {
    for (
      const wrong of ["everybody", "10.0.0.256", "10.0.0.0/33", "1.2.3", "fd::1::2", "fd::/129"]
    ) {
      await assert.rejects(
        host.call("tcp", "reconcile", [port([wrong])]),
        ({ problem }: ProblemError) => problem.why!.endsWith(`found "${wrong}"`),
      );
      const types = ["org.example:1.0::Door", "org.khutulun:1.0::Port"];
      const properties = { open_to: [{ hours: 3 }] };
      const place = host.call("tcp", "place", [port([], { types, properties })]);
      assert.equal((await place).items[0].data, undefined);
      assert.deepEqual((await host.call("tcp", "reconcile", [port([wrong], { types })])).steps, []);
    }
  });
});

Deno.test("a published port is degraded if an iptables rule or the IPv6 policy blocks its clients", async () => {
  const deny = "-A ufw-user-forward -p tcp -m tcp --dport 80 -j DROP";
  const relations = [
    relation({
      side: "target",
      properties: { inside: 80 },
      other: { types: ["org.khutulun:1.0::Container"] },
    }),
  ];
  for (
    const [client, rules, expected] of [
      ["all", deny, /^degraded .*--dport 80 -j DROP/],
      ["all", deny.replace("-p", "-s 10.9.0.0/16 -p"), /^ready/],
      ["all", `${deny.replace("DROP", "ACCEPT")}\n${deny}`, /^ready/],
      ["fd::/64", "", /^degraded .*ip6tables -A FORWARD .* 5432 -j ACCEPT/],
      ["fd::/64", "-A FORWARD -p tcp -m conntrack --ctorigdstport 5432 -j ACCEPT", /^ready/],
    ] as const
  ) {
    const firewall = new FirewallHost();
    const iptables = () => ({ stdout: `-P FORWARD DROP\n${rules}\n` });
    const nft: FakeCommand = (argv, ...rest) =>
      argv[2] === "chains"
        ? {
          stdout:
            "table ip filter {\nchain FORWARD {\ntype filter hook forward priority filter; policy drop;",
        }
        : firewall.nft(argv, ...rest);
    await firewall.with(async (host) => {
      const { items: [{ phase, why, fix }] } = await host.apply("firewall", "reconcile", [
        port([client], { relations }),
      ]);
      assert.match(`${phase} ${why} ${fix}`, expected);
    }, { commands: { iptables, ip6tables: iptables, nft } });
  }
});
