import type { Step } from "../../../../plan/mod.ts";
import { inOrder, step, systemctl, writing } from "./install_steps.ts";

/** The programs of a host that resolve names for all others, and can be told of one more zone. */
export type HostResolver = "resolved" | "dnsmasq";

/** What a host says of how its programs resolve names; a file that is not there is empty. */
export interface ResolverFacts {
  /** `/etc/resolv.conf` */
  readonly resolvConf: string;
  /** `/etc/nsswitch.conf` */
  readonly nsswitch: string;
  /** Whether systemd-resolved runs. */
  readonly hasResolved: boolean;
  /** Whether there is a directory for what dnsmasq is told. */
  readonly hasDnsmasq: boolean;
}

/** What is written so that a host resolves names of the cluster. */
export const namesPaths: Readonly<Record<HostResolver, string>> = {
  resolved: "/etc/systemd/system/khutulun-names.service",
  dnsmasq: "/etc/dnsmasq.d/khutulun.conf",
};

const unit = "khutulun-names.service";
const link = "khutulun0";
/** Of that link alone: a resolver passes over links without an address. Containers ask the host's resolver there. */
const linkAddress = "169.254.53.53";
/** Has systemd-resolved answer there too: its usual address is one that containers have themselves. */
const resolvedPath = "/etc/systemd/resolved.conf.d/khutulun.conf";
/** Where the agent answers. */
const agent = { host: "127.0.0.1", port: 7953 };
const environment = { mode: "system", environment: {} } as const;

/** Returns which resolver the programs of a host ask; nothing where that is another one, or one elsewhere. */
export function chooseResolver(facts: ResolverFacts): HostResolver | undefined {
  const servers = [...facts.resolvConf.matchAll(/^\s*nameserver\s+(\S+)/gm)].map(([, it]) => it);
  const isStub = servers.some((each) => each === "127.0.0.53" || each === "127.0.0.54");
  const isByName = /^\s*hosts:.*\sresolve(\s|$)/m.test(facts.nsswitch);
  if (facts.hasResolved && (isStub || isByName)) return "resolved";
  const isLocal = servers[0] === "127.0.0.1" || servers[0] === "::1";
  return facts.hasDnsmasq && isLocal ? "dnsmasq" : undefined;
}

/** Whether a container of which this is the unit asks the resolver of its host, and so needs the link. */
export function asksHost(unitText: string): boolean {
  return unitText.includes(`--dns=${linkAddress}`);
}

/**
 * Returns the steps after which a host asks its agent for the names of one zone, and for no others: those resolve as before,
 * also while the agent is down. The last one checks it.
 *
 * @param host This host's own name.
 * @param isOpen Whether containers can ask the host: no firewall is known to keep them from it.
 */
export function namesSteps(
  resolver: HostResolver,
  zone: string,
  host: string,
  isOpen: boolean,
): Step[] {
  const containers = isOpen ? [`X-Containers=${linkAddress}`] : [];
  const isResolved = resolver === "resolved";
  const told = isResolved ? [`After=systemd-resolved.service`, ...containers] : containers;
  const steps = [
    ...(isResolved ? answerSteps : []),
    writing(
      "names",
      isResolved
        ? "write the unit that names this agent to systemd-resolved"
        : "write the unit that has an address for containers",
      namesPaths.resolved,
      namesUnit(`DNS names in ${zone}`, told, isResolved ? zoneCommands(zone) : addressCommands),
    ),
    ...startSteps,
    ...(isResolved ? [] : [
      writing("dnsmasq", "name this agent to dnsmasq", namesPaths.dnsmasq, dnsmasqConfig(zone)),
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
  writing(
    "answer",
    "have systemd-resolved answer containers",
    resolvedPath,
    `[Resolve]\nDNSStubListenerExtra=${linkAddress}\n`,
  ),
  step("answering", "restart systemd-resolved", {
    ...systemctl(environment, ["restart", "systemd-resolved"]),
  }),
];

/**
 * Returns the steps that take back what `namesSteps` did.
 *
 * @param isAsked Whether containers ask the host: then the link stays, and the host's resolver answers there. Without it they would
 * resolve no name at all until they are restarted.
 */
export function noNamesSteps(resolver: HostResolver, isAsked: boolean): Step[] {
  const forget = (why: string): Step => ({
    ...step("names", why, { argv: [] }),
    do: { remove: { path: namesPaths[resolver] } },
  });
  if (resolver === "dnsmasq") {
    // One that was removed, or does not run, has nothing to forget.
    const restart = { ...systemctl(environment, ["try-restart", "dnsmasq"]), okExit: [0, 5] };
    return inOrder([
      forget("remove that file of dnsmasq"),
      step("resolver", "restart dnsmasq", restart),
    ]);
  }
  if (isAsked) {
    const text = namesUnit("Address at which containers ask for names", [], addressCommands);
    const why = "keep the address for containers that ask there until they restart";
    return inOrder([writing("names", why, namesPaths.resolved, text), ...startSteps]);
  }
  return inOrder([
    step("resolver", "remove the link that has the names", {
      ...systemctl(environment, ["disable", "--now", unit]),
      okExit: [0, 1, 5],
    }),
    forget("remove its unit"),
    step("forgotten", "reload systemd", systemctl(environment, ["daemon-reload"])),
    {
      ...step("silent", "have systemd-resolved answer this host alone", { argv: [] }),
      do: { remove: { path: resolvedPath } },
    },
    step("restarted", "restart systemd-resolved", {
      ...systemctl(environment, ["try-restart", "systemd-resolved"]),
      okExit: [0, 5],
    }),
  ]);
}

/** Where dnsmasq is to drop private addresses that others answer (`stop-dns-rebind`), those of this zone are meant to be private. */
function dnsmasqConfig(zone: string): string {
  return `server=/${zone}/${agent.host}#${agent.port}\nrebind-domain-ok=/${zone}/\n`;
}

/**
 * A link of its own, as systemd-resolved asks the server of a link for the names of its domains alone. A server in its own
 * configuration would be asked for every name.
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

/** The address alone, which needs no link of its own: the kernel may have none of that type. */
const addressCommands = [`ExecStart=ip address replace ${linkAddress}/32 dev lo`];

/** Returns the unit. A restart ends what another version of it has begun: systemd then goes by the new text. */
function namesUnit(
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
