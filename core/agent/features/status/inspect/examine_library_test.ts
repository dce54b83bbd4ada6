import assert from "node:assert/strict";
import { examineLibrary } from "./examine_library.ts";
import { outdatedLibrary } from "./outdated_library.ts";

const [oldDigest] = Object.entries(outdatedLibrary).find(([, name]) => name === "library/postgres");

function examine(specs) {
  const store = {
    services: () =>
      Promise.resolve(Object.keys(specs).map((service) => ({ namespace: "team", service }))),
    asked: ({ service }) => ({ listed: () => Promise.resolve({ spec: specs[service] }) }),
  };
  return examineLibrary({ store });
}

Deno.test("doctor names a service with an outdated library template, and the command that updates it", async () => {
  const findings = await examine({
    db: { template: { digest: oldDigest } },
    shop: { template: { digest: "sha256:0" } },
  });
  assert.deepEqual(findings.map(({ status, fix }) => [status, fix]), [
    ["warning", "After all hosts are upgraded: khutulun service update team/db library/postgres"],
  ]);
});

Deno.test("doctor does not ask to update a service that is being deleted", async () => {
  const findings = await examine({ db: { template: { digest: oldDigest }, deleting: true } });
  assert.deepEqual(findings.map(({ status }) => status), ["ok"]);
});
