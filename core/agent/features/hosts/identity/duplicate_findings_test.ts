import assert from "node:assert/strict";
import { examineDuplicates } from "./duplicate_findings.ts";

async function countFindings(copy, others) {
  const hosts = [{ id: "h1", address: "10.0.0.1", duplicates: [copy] }, ...others];
  const store = {
    hosts: () => Promise.resolve(hosts.map(({ id }) => id)),
    host: (id) => ({ read: () => Promise.resolve(hosts.find((each) => each.id === id)) }),
  };
  return (await examineDuplicates(store)).length;
}

Deno.test("a copy is reported until it has joined, also if it was renamed for the join", async () => {
  const joined = [{ id: "h3", address: "10.0.0.3" }];
  for (const name of ["h1", "h3"]) {
    assert.equal(await countFindings({ name, address: "10.0.0.3" }, []), 1);
    assert.equal(await countFindings({ name, address: "10.0.0.3" }, joined), 0);
  }
  assert.equal(await countFindings({ name: "h1", address: "10.0.0.1" }, joined), 1);
});
