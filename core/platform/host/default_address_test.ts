import assert from "node:assert/strict";
import {
  chooseAddress,
  chooseIpv6Address,
  defaultAddress,
  defaultInterface,
  defaultIpv6Interface,
} from "./default_address.ts";

const header = "Iface Destination Gateway Flags RefCnt Use Metric Mask MTU Window IRTT\n";

Deno.test("defaultInterface() selects the default route with the lowest metric", () => {
  const routes = header +
    "wlan0\t00000000\t0100A8C0\t0003\t0\t0\t600\t00000000\t0\t0\t0\n" +
    "eth0\t00000000\t0100000A\t0003\t0\t0\t100\t00000000\t0\t0\t0\n" +
    "eth1\t0000000A\t00000000\t0001\t0\t0\t0\t000000FF\t0\t0\t0\n";
  assert.equal(defaultInterface(routes), "eth0");
  assert.equal(defaultInterface(header), undefined);
  assert.equal(defaultInterface(""), undefined);
});

Deno.test("chooseAddress() returns the interface's IPv4 address", () => {
  const interfaces = [
    { name: "eth0", family: "IPv6" as const, address: "fe80::1" },
    { name: "eth0", family: "IPv4" as const, address: "10.0.0.5" },
  ];
  assert.equal(chooseAddress("eth0", interfaces), "10.0.0.5");
  assert.equal(chooseAddress("eth1", interfaces), undefined);
  assert.equal(chooseAddress(undefined, interfaces), undefined);
});

const none = "0".repeat(32);
/** The "unreachable" default route that every machine has, even without a network. */
const unreachable = `${none} 00 ${none} 00 ${none} ffffffff 00000001 00000000 00200200       lo\n`;
const ipv6Routes = unreachable +
  `${none} 00 ${none} 00 fe80000000000000000000000000000a 00000400 00000002 00000000 00000003   eth1\n` +
  `${none} 00 ${none} 00 fe80000000000000000000000000000a 00000064 00000002 00000000 00000003   eth0\n` +
  `20010db8000000000000000000000000 40 ${none} 00 ${none} 00000001 00000001 00000000 00000001 eth1\n`;
const ipv6Addresses = "fe8000000000000000fc00fffe000001 02 40 20 80     eth0\n" +
  "20010db80000000000000000deadbeef 02 40 00 01     eth0\n" +
  "20010db80000000000000000000000aa 02 40 00 00     eth0\n" +
  "20010db8000000000000000000000005 02 40 00 80     eth0\n" +
  "20010db80000000000000000000000bb 03 40 00 21     eth1\n" +
  "00000000000000000000000000000001 01 80 10 80       lo\n";

Deno.test("defaultIpv6Interface() selects the default route with the lowest metric", () => {
  assert.equal(defaultIpv6Interface(ipv6Routes), "eth0");
  assert.equal(defaultIpv6Interface(unreachable), undefined);
  assert.equal(defaultIpv6Interface(""), undefined);
});

Deno.test("chooseIpv6Address() selects a global, permanent address", () => {
  assert.equal(chooseIpv6Address("eth0", ipv6Addresses), "2001:db8::5");
  assert.equal(chooseIpv6Address("eth1", ipv6Addresses), undefined);
  assert.equal(chooseIpv6Address(undefined, ipv6Addresses), undefined);
  assert.equal(chooseIpv6Address("eth0", ""), undefined);
});

Deno.test("defaultAddress() returns the loopback address only if there is no IPv4 or IPv6 default route", async () => {
  const files = (texts: Readonly<Record<string, string>>) => ({
    readText: (path: string) => Promise.resolve(texts[path] ?? ""),
  });
  const only = { "/proc/net/ipv6_route": ipv6Routes, "/proc/net/if_inet6": ipv6Addresses };
  assert.equal(await defaultAddress(files(only)), "2001:db8::5");
  assert.equal(await defaultAddress(files({})), "127.0.0.1");
});
