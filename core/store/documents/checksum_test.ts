import assert from "node:assert/strict";
import * as fc from "fast-check";
import { writeYaml } from "../../yaml/mod.ts";
import { hasValidChecksum, withChecksum } from "./checksum.ts";

const text = writeYaml({
  format: 1,
  kind: "service",
  writer: { host: "a", boot: "b" },
  spec: { inputs: { text: "spec:\ndigest: sha256:0\n" } },
});

Deno.test("hasValidChecksum() detects a change at any position in a document", async () => {
  const sealed = withChecksum(text);
  assert.equal(hasValidChecksum(sealed), true);
  assert.equal(hasValidChecksum(text), undefined);
  await fc.assert(
    fc.property(fc.nat(sealed.length - 1), fc.constantFrom("x", "\n", ""), (at, put) => {
      const changed = sealed.slice(0, at) + put + sealed.slice(at + 1);
      assert.notEqual(hasValidChecksum(changed), changed !== sealed);
    }),
  );
});

Deno.test("withChecksum() adds the digest as a key of the envelope", () => {
  assert.match(
    withChecksum(text),
    /^format: 1\nkind: service\nwriter:\n[^]*\ndigest: sha256:\w{64}\nspec:\n/,
  );
});
