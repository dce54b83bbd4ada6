/** Refuses a new version of a service whose containers need IPv6 on a host that cannot forward it. */
import { message, type Problem, problem, setting } from "../../../base/mod.ts";
import type { Clout, Vertex } from "../../../clout/mod.ts";
import type { Instance } from "../../../plan/mod.ts";
import type { HostSpec, Store } from "../../../store/mod.ts";
import {
  ipv4AddressFix,
  ipv4Only,
  isIpv6,
  lacksIpv6,
  namedIpv6Addresses,
  portsAtHostAddress,
  serversAtHostAddress,
} from "../../services/path/ipv6_ports.ts";

/** The reason why a container needs IPv6 on a host. */
interface Need {
  readonly host: HostSpec;
  readonly why: string;
  readonly fix: string;
  readonly severity?: "warning";
}

type HostsOf = (vertex: Vertex) => Promise<HostSpec[]>;

const hostNetwork = setting('"host_network: true"', '"network_mode: host"');

/** Returns at most one problem for each node. */
export async function ipv6Problems(
  store: Store,
  clout: Clout,
  instances: readonly Instance[],
): Promise<Problem[]> {
  const byVertex = Map.groupBy(instances.filter((it) => it.want !== "absent"), (it) => it.vertex);
  const specs = new Map<string, HostSpec | undefined>();
  const hostsOf: HostsOf = async ({ id }) => {
    const hosts = [...new Set(byVertex.get(id)?.map(({ host }) => host))];
    for (const host of hosts) if (!specs.has(host)) specs.set(host, await store.host(host).read());
    return hosts.flatMap((host) => specs.get(host) ?? []);
  };
  const problems: Problem[] = [];
  for (const program of clout.vertexes.values()) {
    const need = lacksIpv6(clout, program) ? await findNeed(clout, program, hostsOf) : undefined;
    if (need) problems.push(refusal(program, need));
  }
  return problems;
}

async function findNeed(
  clout: Clout,
  program: Vertex,
  hostsOf: HostsOf,
): Promise<Need | undefined> {
  const [named] = namedIpv6Addresses(clout, program);
  const [port] = portsAtHostAddress(clout, program);
  const servers = serversAtHostAddress(clout, program);
  if (named === undefined && port === undefined && servers.length === 0) return undefined;
  const hosts = (await hostsOf(program)).filter(({ systemd }) => systemd === "system");
  if (hosts.length === 0) return undefined;
  const host = port && hosts.find(({ address }) => isIpv6(address));
  if (host) {
    const why =
      `Sites and connections reach port "${port.name}" at the host's IPv6 address ${host.address}`;
    return { host, why, fix: ipv4AddressFix };
  }
  for (const server of servers) {
    // The hosts of another service are not known here, and normally have the client's IP version.
    const known = await hostsOf(server);
    if (!(known.length > 0 ? known : hosts).some(({ address }) => isIpv6(address))) continue;
    const why = `It connects to "${server.name}" at the IPv6 address of a host`;
    return { host: hosts[0], why, fix: ipv4AddressFix };
  }
  if (named === undefined) return undefined;
  // Released versions deploy such a service, and its IPv4 clients are served.
  const fix = `Remove ${named} (a site serves HTTP to IPv6 clients)`;
  return {
    host: hosts[0],
    why: `A port names the IPv6 address ${named}`,
    fix,
    severity: "warning",
  };
}

function refusal({ id, name, source }: Vertex, { fix, host, severity, why }: Need): Problem {
  return problem("AGENT_IPV6_NOT_FORWARDED", {
    ...(severity && { severity }),
    what: `Container "${name}" cannot use IPv6 on host "${host.name}"`,
    where: { host: host.id, subject: id, ...(source && { position: source }) },
    why: `${why}, but ${ipv4Only}`,
    fix: message(fix, ", or give the container ", hostNetwork),
  });
}
