import { deepEqual } from "node:assert/strict";
import { rootCertificates } from "node:tls";
import { HostSeals } from "./host_seals.ts";

Deno.test("a host's key is verified again only if the key or the authorities have changed", async () => {
  const genuine = rootCertificates[0];
  let [certificate, checks] = [genuine, 0];
  const trust = {
    authorities: ["first"],
    verify(shown: string) {
      checks++;
      const isGenuine = shown === genuine && this.authorities.includes("first");
      return isGenuine
        ? Promise.resolve({ role: "seal", name: "h1" })
        : Promise.reject(new Error());
    },
  };
  const store = { hosts: () => ["h1"], sealOf: () => ({ read: () => ({ certificate }) }) };
  const context = { store, clock: { nowMs: () => 0 }, logger: { log() {} } };
  const seals = new HostSeals(context as never, trust as never);
  const read = async () => [Object.keys(await seals.keys()), checks];
  deepEqual([await read(), await read()], [[["h1"], 1], [["h1"], 1]]);
  certificate = "forged";
  deepEqual(await read(), [[], 2]);
  [certificate, trust.authorities] = [genuine, ["second"]];
  deepEqual(await read(), [[], 3]);
});
