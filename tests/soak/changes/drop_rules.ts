/**
 * Firewall rules that drop or reject packets, in random tables and chains. No rule matches an address, because the cluster cannot
 * observe a rule that affects only the client or only the floating address.
 */
import type { Step } from "../steps.ts";
import { type ChangeContext, pathStep } from "./change.ts";

const inbound = ["ingress", "prerouting", "input"] as const;
const outbound = ["output", "postrouting"] as const;
const allHooks = [...inbound, "forward", ...outbound] as const;
type Hook = (typeof allHooks)[number];

interface Traffic {
  readonly name: string;
  /** The hooks that the packets pass. */
  readonly hooks: readonly Hook[];
  readonly protocol?: "tcp" | "udp" | "112";
  /** A port, or a range. */
  readonly ports?: readonly number[];
  /** The host is only the server, so an outbound rule matches the source port. */
  readonly isServed?: boolean;
  readonly isOnBridges?: boolean;
  /** The health checks of processes send such packets through the loopback interface. */
  readonly isChecked?: boolean;
}

const ofHost = [...inbound, ...outbound];
const ofBridges = allHooks.filter((each) => each !== "ingress");

export const traffics: readonly Traffic[] = [
  { name: "all packets", hooks: allHooks, isChecked: true },
  { name: "the overlay", hooks: ofHost, protocol: "udp", ports: [4789] },
  { name: "HTTPS", hooks: ofHost, protocol: "tcp", ports: [443], isServed: true },
  { name: "VRRP", hooks: ofHost, protocol: "112" },
  { name: "the bridges", hooks: ofBridges, isOnBridges: true },
  { name: "TCP", hooks: allHooks, protocol: "tcp", isChecked: true },
  {
    name: "DNS",
    hooks: ["prerouting", "input", ...outbound],
    protocol: "udp",
    ports: [53],
    isServed: true,
  },
  {
    name: "the replicas' ports",
    hooks: ofHost,
    protocol: "tcp",
    ports: [20000, 29999],
    isChecked: true,
  },
  { name: "the agents' ports", hooks: ofHost, protocol: "tcp", ports: [7946, 7947] },
  { name: "UDP", hooks: ofHost, protocol: "udp" },
  { name: "HTTP to containers", hooks: ["forward"], protocol: "tcp", ports: [80] },
];

/** For nftables, the name is the chain's priority. */
const tables: readonly { readonly name: string; readonly iptablesHooks: readonly Hook[] }[] = [
  { name: "filter", iptablesHooks: ["input", "forward", "output"] },
  { name: "raw", iptablesHooks: ["prerouting", "output"] },
  { name: "mangle", iptablesHooks: ofBridges },
];

interface Rule {
  readonly traffic: Traffic;
  readonly table: string;
  readonly hook: Hook;
  readonly verdict: "drop" | "reject" | "reset";
  readonly sparesLoopback: boolean;
}

const loopbackChance = 0.25;

export function dropRule(context: ChangeContext, traffic: Traffic): Step {
  const { random, storage, victim } = context;
  const hook = random.pick(traffic.hooks);
  const usesIptables = hook !== "ingress" && random.chance(0.5);
  const table = hook === "ingress" ? "netdev" : random.pick(
    tables.filter(({ iptablesHooks }) => !usesIptables || iptablesHooks.includes(hook)),
  ).name;
  const canReject = usesIptables ? table === "filter" : hook !== "postrouting";
  const rejection = traffic.protocol === "tcp" && random.chance(0.5) ? "reset" : "reject";
  const verdict = canReject && random.chance(0.5) ? rejection : "drop";
  const seesChecks = traffic.isChecked === true && hook !== "ingress" && hook !== "forward";
  const failsChecks = seesChecks && random.chance(loopbackChance);
  const rule: Rule = { traffic, table, hook, verdict, sparesLoopback: seesChecks && !failsChecks };
  const [add, remove] = usesIptables ? iptablesCommands(rule) : nftCommands(rule);
  return pathStep(context, {
    title: `${victim} ${verdict}s ${traffic.name} in ${
      usesIptables ? "iptables" : "nftables"
    } ${table} ${hook}`,
    effects: failsChecks || storage.isOnHosts ? [`disturbs=${victim}`] : [],
    apply: [`${victim}# ${add}`],
    // The removal fails if Khutulun has removed the administrator's rule.
    undo: [`${victim}# ${remove}`],
    allowsOperation: true,
  });
}

function nftCommands(rule: Rule): [add: string, remove: string] {
  const { traffic: { isOnBridges, ports, protocol }, table, hook, verdict, sparesLoopback } = rule;
  const device = isOutbound(rule) ? "oifname" : "iifname";
  const words = [
    sparesLoopback && `${device} != "lo"`,
    isOnBridges && `${device} "podman*"`,
    protocol &&
    (ports ? `${protocol} ${portField(rule)} ${ports.join("-")}` : `meta l4proto ${protocol}`),
    verdict === "reset" ? "reject with tcp reset" : verdict,
  ];
  const [family, place] = hook === "ingress"
    ? ["netdev", "device eth0 priority 0"]
    : ["inet", `priority ${table}`];
  const name = `table ${family} admin`;
  return [
    `nft '${name} { chain ${hook} { type filter hook ${hook} ${place}; ${
      words.filter(Boolean).join(" ")
    }; }; }'`,
    `soak succeeds grep -E 'drop|reject' <<< $(nft list ${name}); nft destroy ${name}`,
  ];
}

function iptablesCommands(rule: Rule): [add: string, remove: string] {
  const { traffic: { isOnBridges, ports, protocol }, table, hook, verdict, sparesLoopback } = rule;
  const device = isOutbound(rule) ? "-o" : "-i";
  const targets = { drop: "DROP", reject: "REJECT", reset: "REJECT --reject-with tcp-reset" };
  const words = [
    hook.toUpperCase(),
    sparesLoopback && `! ${device} lo`,
    isOnBridges && `${device} podman+`,
    protocol && `-p ${protocol}`,
    ports && `--${portField(rule)} ${ports.join(":")}`,
    `-j ${targets[verdict]}`,
  ].filter(Boolean).join(" ");
  return [`iptables -t ${table} -I ${words}`, `soak succeeds iptables -t ${table} -D ${words}`];
}

function isOutbound({ hook }: Rule): boolean {
  return outbound.some((each) => each === hook);
}

function portField(rule: Rule): string {
  return rule.traffic.isServed && isOutbound(rule) ? "sport" : "dport";
}
