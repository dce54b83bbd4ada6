import type { Step } from "../plan/mod.ts";
import { inOrder, removeStep, step, systemctl, writeStep } from "./install_steps.ts";

/** The local DNS resolvers that can forward a zone to the agent. */
export type HostResolver = "resolved" | "dnsmasq";

/** The host's DNS configuration. A missing file is an empty string. */
export interface ResolverFacts {
  readonly resolvConf: string;
  readonly nsswitch: string;
  readonly hasResolved: boolean;
  /** Whether dnsmasq's configuration directory exists. */
  readonly hasDnsmasq: boolean;
}

/** The file that makes each resolver forward the cluster's zone. */
export const dnsConfigPaths: Readonly<Record<HostResolver, string>> = {
  resolved: "/etc/systemd/system/khutulun-names.service",
  dnsmasq: "/etc/dnsmasq.d/khutulun.conf",
};

const unit = "khutulun-names.service";
const link = "khutulun0";
/** systemd-resolved ignores a link without an address. Containers also send their DNS queries to this address. */
const linkAddress = "169.254.53.53";
/** Makes systemd-resolved listen on `linkAddress`, because containers cannot reach the host's loopback address. */
const resolvedPath = "/etc/systemd/resolved.conf.d/khutulun.conf";
/** The address of the agent's DNS server. */
const agent = { host: "127.0.0.1", port: 7953 };
const environment = { mode: "system", environment: {} } as const;

/** Returns the resolver that the host uses, or `undefined` if it is unsupported or remote. */
export function chooseResolver(facts: ResolverFacts): HostResolver | undefined {
  const servers = [...facts.resolvConf.matchAll(/^\s*nameserver\s+(\S+)/gm)].map(([, it]) => it);
  const isStub = servers.some((each) => each === "127.0.0.53" || each === "127.0.0.54");
  const isByName = /^\s*hosts:.*\sresolve(\s|$)/m.test(facts.nsswitch);
  if (facts.hasResolved && (isStub || isByName)) return "resolved";
  const isLocal = servers[0] === "127.0.0.1" || servers[0] === "::1";
  return facts.hasDnsmasq && isLocal ? "dnsmasq" : undefined;
}

/** Whether a container's unit uses the host's resolver, and therefore needs the link address. */
export function usesHostResolver(unitText: string): boolean {
  return unitText.includes(`--dns=${linkAddress}`);
}

/**
 * Returns the steps that forward one DNS zone to the agent and test it. Other names resolve even if the agent is down.
 *
 * @param isOpen No known firewall blocks DNS queries from containers to the host.
 */
export function dnsSteps(
  resolver: HostResolver,
  zone: string,
  host: string,
  isOpen: boolean,
): Step[] {
  const containers = isOpen ? [`X-Containers=${linkAddress}`] : [];
  const isResolved = resolver === "resolved";
  const unitOptions = isResolved ? [`After=systemd-resolved.service`, ...containers] : containers;
  const steps = [
    ...(isResolved ? answerSteps : []),
    writeStep(
      "names",
      isResolved
        ? "write the unit that makes systemd-resolved forward to this agent"
        : "write the unit that adds a DNS address for containers",
      dnsConfigPaths.resolved,
      dnsUnit(
        `DNS names in ${zone}`,
        unitOptions,
        isResolved ? zoneCommands(zone) : addressCommands,
      ),
    ),
    ...startSteps,
    ...(isResolved ? [] : [
      writeStep(
        "dnsmasq",
        "make dnsmasq forward to this agent",
        dnsConfigPaths.dnsmasq,
        dnsmasqConfig(zone),
      ),
      step("resolver", "restart dnsmasq", systemctl(environment, ["restart", "dnsmasq"])),
    ]),
  ];
  const check = { argv: ["getent", "hosts", `${host}.${zone}`] };
  return inOrder([...steps, step("check", "resolve this host's own name", check)]);
}

const startSteps = [
  step("reload", "reload systemd", systemctl(environment, ["daemon-reload"])),
  step("enable", "start that unit at boot", systemctl(environment, ["enable", unit])),
  step("start", "start that unit", systemctl(environment, ["restart", unit])),
];

const answerSteps = [
  writeStep(
    "answer",
    "make systemd-resolved answer queries from containers",
    resolvedPath,
    `[Resolve]\nDNSStubListenerExtra=${linkAddress}\n`,
  ),
  step(
    "answering",
    "restart systemd-resolved",
    systemctl(environment, ["restart", "systemd-resolved"]),
  ),
];

/**
 * Returns the steps that undo `dnsSteps`.
 *
 * @param isAsked Containers use the host's resolver. The address then stays, or they could resolve no name until they
 * restart.
 */
export function removeDnsSteps(resolver: HostResolver, isAsked: boolean): Step[] {
  const forget = (why: string): Step => removeStep("names", why, dnsConfigPaths[resolver]);
  if (resolver === "dnsmasq") {
    // dnsmasq may be uninstalled or stopped, which is no error.
    const restart = { ...systemctl(environment, ["try-restart", "dnsmasq"]), okExit: [0, 5] };
    return inOrder([
      forget("remove the forwarding rule from dnsmasq"),
      step("resolver", "restart dnsmasq", restart),
    ]);
  }
  if (isAsked) {
    const text = dnsUnit("Address at which containers ask for names", [], addressCommands);
    const why = "keep the DNS address that running containers use";
    return inOrder([writeStep("names", why, dnsConfigPaths.resolved, text), ...startSteps]);
  }
  return inOrder([
    step("resolver", "remove the network link for the cluster's DNS zone", {
      ...systemctl(environment, ["disable", "--now", unit]),
      okExit: [0, 1, 5],
    }),
    forget("remove its unit"),
    step("forgotten", "reload systemd", systemctl(environment, ["daemon-reload"])),
    removeStep("silent", "make systemd-resolved answer only local queries", resolvedPath),
    step("restarted", "restart systemd-resolved", {
      ...systemctl(environment, ["try-restart", "systemd-resolved"]),
      okExit: [0, 5],
    }),
  ]);
}

/** `rebind-domain-ok` exempts the zone from `stop-dns-rebind`, which would drop its private addresses. */
function dnsmasqConfig(zone: string): string {
  return `server=/${zone}/${agent.host}#${agent.port}\nrebind-domain-ok=/${zone}/\n`;
}

/**
 * Uses a dummy link, because systemd-resolved sends every query to a global server but only matching ones to a link's.
 */
function zoneCommands(zone: string): string[] {
  return [
    `ExecStart=-ip link add ${link} type dummy`,
    `ExecStart=ip address replace ${linkAddress}/32 dev ${link}`,
    `ExecStart=ip link set ${link} up`,
    `ExecStart=resolvectl dns ${link} ${agent.host}:${agent.port}`,
    `ExecStart=resolvectl domain ${link} ~${zone}`,
    `ExecStart=resolvectl default-route ${link} no`,
    `ExecStart=resolvectl dnsovertls ${link} no`,
  ];
}

/** Adds the address to the loopback interface, because the kernel may not support dummy links. */
const addressCommands = [`ExecStart=ip address replace ${linkAddress}/32 dev lo`];

/** The stop commands undo every variant of the unit, because a restart runs the stop commands of the new text. */
function dnsUnit(
  description: string,
  more: readonly string[],
  commands: readonly string[],
): string {
  return [
    "[Unit]",
    `Description=${description}`,
    ...more,
    "",
    "[Service]",
    "Type=oneshot",
    "RemainAfterExit=yes",
    ...commands,
    `ExecStopPost=-ip link delete ${link}`,
    `ExecStopPost=-ip address delete ${linkAddress}/32 dev lo`,
    "",
    "[Install]",
    "WantedBy=multi-user.target",
    "",
  ].join("\n");
}
