/** The checks of `packet_path_test.ts`. They change the firewall, so they need a network namespace of their own. */
import { deepEqual, equal } from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { connect, createServer } from "node:net";
import { systemClock, SystemProcesses } from "../../../../core/platform/mod.ts";
import { SystemPacketPath } from "../../../../core/platform/network/path/system_packet_path.ts";
import type { PathProbe } from "../../../../core/ports/mod.ts";

const host = "192.0.2.1";
const timeoutMs = 1_500;
const shell = (line: string): string => execFileSync("sh", ["-ec", line], { encoding: "utf8" });
equal(shell("ip -oneline link | wc -l").trim(), "1", "the namespace is new");
shell(`ip link set lo up; ip address add ${host}/32 dev lo
nft 'table inet test {
  chain input { type filter hook input priority 0; tcp dport 3 drop; tcp dport 4 reject; udp dport 7 drop; }
  chain prerouting { type nat hook prerouting priority -100; tcp dport 5 redirect to :1; }
}'`);

let accepted = 0;
const server = createServer((socket) => (accepted++, socket.destroy())).listen(1, "::");
const dns = createSocket("udp4").bind(53).on(
  "message",
  (bytes, { address, port }) => dns.send(bytes, port, address),
);
await Promise.all([once(server, "listening"), once(dns, "listening")]);

const path = new SystemPacketPath(systemClock, new SystemProcesses(systemClock, {}));
const tcp = (port: number): PathProbe => ({ protocol: "tcp", to: { host, port }, from: "outside" });
const cases: [PathProbe, string][] = [
  [tcp(1), "open"],
  [tcp(5), "open"],
  [tcp(2), "closed"],
  [tcp(3), "silent"],
  [tcp(4), "rejected"],
  [{ protocol: "tcp", to: { host: "::1", port: 1 } }, "open"],
  [{ protocol: "dns", to: { host, port: 53 } }, "open"],
  [{ protocol: "dns", to: { host, port: 54 } }, "rejected"],
  [{ ...tcp(1), from: 2 ** 30 }, "unknown"],
];
const results = await path.probe(cases.map(([probe]) => probe), timeoutMs);
deepEqual(results.map(({ outcome }) => outcome), cases.map(([, outcome]) => outcome));
equal(accepted, 0);
equal(path.isRedirected(results[0].source!, { host, port: 1 }), false);
equal(path.isRedirected(results[1].source!, { host, port: 5 }), true);

const bound = [host, "127.0.0.1", "0.0.0.0", "::1"].map((address, at) =>
  createServer().listen(11 + at, address)
);
await Promise.all(bound.map((each) => once(each, "listening")));
deepEqual(await path.listeningPorts(host, [1, 2, 11, 12, 13, 14]), new Set([1, 11, 13]));
deepEqual(await path.listeningPorts("::1", [1, 13, 14]), new Set([1, 14]));
for (const each of bound) each.close();

// Like podman's reservations, these listeners accept no connection. The last listener belongs to another program.
const reserved = [["0.0.0.0", 21], ["::", 22], [host, 23], ["127.0.0.1", 23]] as const;
const listeners = reserved.map(([hostname, port]) => Deno.listen({ hostname, port }));
const clients = [connect(21, host), connect(22, host), connect(22, "::1"), connect(23, host)];
const other = connect(23, "127.0.0.1");
await Promise.all([...clients, other].map((each) => once(each, "connect")));
const endpoints = [21, 22, 23].map((port) => ({ host, port }));
const resets = clients.map((each) => once(each, "error"));
equal(path.resetUnaccepted(endpoints), 4);
for (const [{ code }] of await Promise.all(resets)) equal(code, "ECONNRESET");
equal(path.resetUnaccepted(endpoints), 0);
const served = await listeners[3].accept();
await served.write(Uint8Array.of(1));
await once(other, "data");
for (const each of [served, ...listeners]) each.close();
other.destroy();

// The flow to port 53 was answered, and the flow to port 54 was not.
equal(path.deleteUdpFlows([55], "all"), 0);
equal(path.deleteUdpFlows([53, 54], "unanswered"), 1);
equal(path.deleteUdpFlows([53], "all"), 1);
equal(path.deleteUdpFlows([53, 54], "all"), 0);

const generation = path.rulesGeneration();
equal(path.rulesGeneration(), generation);
shell("nft flush ruleset");
equal(path.rulesGeneration(), generation! + 1);

server.close();
dns.close();
