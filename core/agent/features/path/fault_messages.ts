/** Describes confirmed failures. One fault covers all failures of the same kind on the path to the same host. */
import type { PathFault } from "../../services/path/path_faults.ts";
import { ipv4AddressFix, ipv4Only } from "../../services/path/ipv6_ports.ts";
import type { PathCheck, PathFailure } from "./path_check.ts";
import type { Ipv4Port } from "./service_paths.ts";

export interface FailedCheck {
  readonly check: PathCheck;
  readonly failure: PathFailure;
}

type Message = Pick<PathFault, "title" | "why" | "fix">;

const portsListedMax = 5;

const ipv6Fix = `${ipv4AddressFix}, or run the containers on the host's network`;

const results: Readonly<Record<PathFailure["outcome"], string>> = {
  "silent": "gets no answer",
  "rejected": "is rejected",
  "closed": "is refused",
  "bypassed": "does not reach the container",
  "cut-off": "cannot be sent",
};

export function describeFailures(own: string, failed: readonly FailedCheck[]): PathFault[] {
  const groups = Map.groupBy(
    failed,
    ({ check }) => check.kind === "port" ? "ports" : `${check.kind} ${check.host}`,
  );
  return [...groups].map(([id, group]) => ({
    id,
    ...describe(own, group),
    ...asSymptom(group[0].check),
    services: group.flatMap(({ check }) => check.services),
  }));
}

export function describeClosedPorts(ports: readonly number[]): Message {
  return {
    title: `No program listens on ${listPorts(ports.map((port) => ({ port })))}`,
    why: "The instance is ready, but the host's address refuses connections",
    fix:
      "Check that the program listens on the port (in a container: the container's port), not only on 127.0.0.1. A health check makes the status depend on the port",
  };
}

export function describeIpv4Ports(
  own: string,
  address: string,
  ports: readonly Ipv4Port[],
): PathFault {
  return {
    id: "ipv6",
    title: `Containers on host "${own}" cannot be reached over IPv6`,
    why: `Sites and connections use ${
      listPorts(ports)
    } at the host's IPv6 address ${address}, but ${ipv4Only}`,
    fix: ipv6Fix,
    services: ports.map(({ ref }) => ref),
  };
}

/** A failed probe is only a symptom, unless the hosts' addresses explain the failure. */
function asSymptom(check: PathCheck): Pick<PathFault, "isSymptom" | "peer"> {
  if (check.kind === "port") return { isSymptom: true };
  return check.mixedAddresses || check.lacksIpv6 ? {} : { isSymptom: true, peer: check.host };
}

function describe(own: string, group: readonly FailedCheck[]): Message {
  const [{ check, failure: { outcome, witness } }] = group;
  const ports = listPorts(group.map(({ check }) => check.kind === "port" ? check : check.to));
  const result = results[outcome];
  const other = check.kind === "port" ? witness : check.host;
  const hosts = check.kind === "port" && outcome !== "cut-off" || other === own
    ? `host "${own}"`
    : `hosts "${own}" and "${other}"`;
  const fix =
    `Check the firewall rules (nft list ruleset; iptables -S) and the routes (ip route) of ${hosts}`;
  switch (check.kind) {
    case "port": {
      const sender = witness ? `host "${witness}"` : "a separate network namespace";
      return {
        title: `Clients cannot reach host "${own}"`,
        why: outcome === "cut-off"
          ? `The host cannot connect to ${sender}, which is running`
          : `A connection from ${sender} to ${ports} ${result}`,
        fix: outcome === "cut-off"
          ? fix
          : `${fix}. If a port is closed on purpose, list its clients in "open_to"`,
      };
    }
    case "connection":
      return {
        title: `Programs on host "${own}" cannot reach their servers on host "${other}"`,
        why: `A connection to ${ports} ${result}`,
        fix: `${fix}, and that the "open_to" of the port admits the client. ` +
          'Khutulun opens a port in firewalld or ufw only if the port has "open_to", such as [connections]',
        ...(check.lacksIpv6 && {
          why:
            `Containers connect to ${ports} at the IPv6 address ${check.to.host}, but ${ipv4Only}`,
          fix: ipv6Fix,
        }),
      };
    case "dns":
      return {
        title: `Containers on host "${own}" cannot resolve names`,
        why: `A query to the DNS server of their network, at UDP port 53 of the host, ${result}`,
        fix: `${fix}, and that aardvark-dns runs`,
      };
    case "network":
      return {
        title: other === own
          ? `Containers on host "${own}" cannot reach each other`
          : `Containers on host "${own}" cannot reach containers on host "${other}"`,
        why: `A connection between two members of a network ${result}`,
        fix: other === own ? fix : `${fix}. UDP port 4789 must be open between the hosts`,
        ...(check.mixedAddresses && {
          why: `The hosts have the addresses ${
            check.mixedAddresses.join(" and ")
          }, but a network cannot span IPv4 and IPv6 hosts`,
          fix:
            'Set an "address" of the same IP version in the agent.yaml of each host and restart the agents',
        }),
      };
  }
}

function listPorts(targets: readonly { readonly port: number }[]): string {
  const ports = [...new Set(targets.map(({ port }) => port))].sort((a, b) => a - b);
  const more = ports.length > portsListedMax ? ` and ${ports.length - portsListedMax} more` : "";
  return `${ports.length > 1 ? "ports" : "port"} ${
    ports.slice(0, portsListedMax).join(", ")
  }${more}`;
}
