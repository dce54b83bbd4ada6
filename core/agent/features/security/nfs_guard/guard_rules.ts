/**
 * The firewall rules of the NFS guard, each in the syntax of nftables and of iptables.
 *
 * Each hook has two chains: the first selects the packets for the server, and the second decides about them. No rule can match
 * the kernel's NFS client, because a kernel worker opens its sockets, as root and in the root control group.
 */
import { bridgePrefixes } from "../../../../plugin/mod.ts";
import { uidMax } from "./guard_settings.ts";

export interface GuardSpec {
  /** The server's addresses or subnets. */
  readonly addresses: readonly string[];
  readonly ports: readonly number[];
  /** Whether the server also listens on the addresses of this host. */
  readonly isLocal: boolean;
  readonly allowedUids: readonly number[];
  readonly allowedSources: readonly string[];
  /** The addresses of the other hosts, whose route to the server may lead through this host. */
  readonly peers: readonly string[];
}

export type Family = "ip" | "ip6";

/** A match or a complete rule. Without `family`, it applies to IPv4 and IPv6. */
export interface Rule {
  readonly nft: string;
  readonly iptables: string;
  readonly family?: Family;
}

export const hooks = ["input", "forward", "output"] as const;

export type Hook = typeof hooks[number];

/** The comment that shows that the rules are loaded. */
export const loadedMark = "khutulun-nfs-guard";

/** The server's link-local address is unknown, but any process can use it. */
const linkLocal = "fe80::/10";

const always: Rule = { nft: "", iptables: "" };

/** Returns the matches for the packets that are addressed to the server. */
export function serverMatches(hook: Hook, { addresses, isLocal, ports }: GuardSpec): Rule[] {
  const local = {
    input: [always],
    forward: [],
    output: [{ nft: "oifname lo", iptables: "-o lo" }],
  };
  const destinations = [
    ...[...addresses, linkLocal].map((each) => addressMatch("d", each)),
    ...isLocal ? local[hook] : [],
  ];
  return destinations.flatMap((destination) =>
    ["tcp", "udp"].flatMap((protocol) =>
      ports.map((port) =>
        extend(destination, `${protocol} dport ${port}`, `-p ${protocol} --dport ${port}`)
      )
    )
  );
}

/** Returns the rules for the packets that are addressed to the server. */
export function clientRules(hook: Hook, spec: GuardSpec): Rule[] {
  if (hook === "output") {
    return [
      ...spec.allowedUids.map((uid) =>
        allow({ nft: `meta skuid ${uid}`, iptables: `-m owner --uid-owner ${uid}` })
      ),
      // In iptables, a negated match would include the sockets without an owner, which older kernels use for NFS.
      extend(
        block({ nft: "meta skuid != 0", iptables: `-m owner --uid-owner 1-${uidMax}` }),
        `comment ${loadedMark}`,
        `-m comment --comment ${loadedMark}`,
      ),
    ];
  }
  return [
    ...spec.allowedSources.map((each) => allow(addressMatch("s", each))),
    ...bridgePrefixes.containers.map((each) => block(interfaceMatch(each))),
    ...spec.peers.map((each) => allow(addressMatch("s", each))),
    ...(hook === "forward" ? [always] : bridgePrefixes.guests.map(interfaceMatch)).map(block),
  ];
}

/**
 * Further `output` rules, for root in a container with host networking. They block only privileged source ports, because mount.nfs
 * runs in system.slice too and probes the server from an unprivileged port. They need cgroup v2, and nftables needs Linux 5.13.
 */
export const cgroupRules: readonly Rule[] = ["system.slice", "machine.slice"].flatMap((slice) =>
  ["tcp", "udp"].map((protocol) =>
    block({
      nft: `${protocol} sport 0-1023 socket cgroupv2 level 1 "${slice}"`,
      iptables: `-p ${protocol} --sport 0:1023 -m cgroup --path ${slice}`,
    })
  )
);

function addressMatch(side: "s" | "d", address: string): Rule {
  const family = address.includes(":") ? "ip6" : "ip";
  return { family, nft: `${family} ${side}addr ${address}`, iptables: `-${side} ${address}` };
}

function interfaceMatch(prefix: string): Rule {
  return { nft: `iifname "${prefix}*"`, iptables: `-i ${prefix}+` };
}

function allow(match: Rule): Rule {
  return extend(match, "return", "-j RETURN");
}

/** The iptables rules are in the mangle table, which has no REJECT. In the filter table, podman would insert its rules before them. */
function block(match: Rule): Rule {
  return extend(match, "reject", "-j DROP");
}

function extend(rule: Rule, nft: string, iptables: string): Rule {
  return {
    ...rule,
    nft: `${rule.nft} ${nft}`.trim(),
    iptables: `${rule.iptables} ${iptables}`.trim(),
  };
}
