import assert from "node:assert/strict";
import { type AddressFacts, chooseAdvertisedAddress } from "./advertised_address.ts";

const facts: AddressFacts = {
  known: "10.0.0.5",
  isGiven: false,
  local: ["127.0.0.1", "10.0.0.9"],
  defaultRoute: "10.0.0.9",
};

function check(parts: Partial<AddressFacts>, expected: string): void {
  const choice = chooseAdvertisedAddress({ ...facts, ...parts });
  const told = "waits" in choice
    ? `waits: ${choice.waits.why}`
    : `${choice.address}${choice.moved ? `, ${choice.moved.severity}: ${choice.moved.what}` : ""}`;
  assert.equal(told, expected);
}

Deno.test("chooseAdvertisedAddress() keeps an existing address, a loopback address and a DNS name", () => {
  check({ known: "10.0.0.9" }, "10.0.0.9");
  check({ known: "10.0.0.9", isGiven: true, defaultRoute: "127.0.0.1" }, "10.0.0.9");
  check({ known: "127.0.0.1", local: [] }, "127.0.0.1");
  check({ known: "alpha.example.org", local: [] }, "alpha.example.org");
});

Deno.test("chooseAdvertisedAddress() replaces a vanished address with the default route's address, and warns", () => {
  check({}, "10.0.0.9, warning: This host changed its address from 10.0.0.5 to 10.0.0.9");
});

Deno.test("chooseAdvertisedAddress() waits if a user-chosen address is missing or the network is down", () => {
  check(
    { isGiven: true },
    "waits: It was chosen with --address. The current addresses are: 127.0.0.1, 10.0.0.9",
  );
  check(
    { defaultRoute: "127.0.0.1", local: ["127.0.0.1"] },
    "waits: There is no default route of IPv4 to take a new address from: the network is not up, " +
      "or the route's interface has only a floating or link-local address",
  );
  check(
    { defaultRoute: "2001:db8::9", local: ["127.0.0.1", "2001:db8::9"] },
    "waits: There is no default route of IPv4 to take a new address from: the network is not up, " +
      "or the route's interface has only a floating or link-local address",
  );
});
