import assert from "node:assert/strict";
import * as fc from "fast-check";
import { decodeName, encodeKey, encodeName } from "./layout.ts";

Deno.test("encodeName() keeps simple names readable, and encodes any other name as a safe file name", () => {
  assert.equal(encodeName("web-0"), "web-0");
  assert.equal(encodeName("org.khutulun:1.0"), "org.khutulun:1.0");
  assert.equal(encodeName("/srv/data"), "%2Fsrv%2Fdata");
  assert.equal(encodeName("../x"), "%2E.%2Fx");
  assert.equal(encodeName(".hidden"), "%2Ehidden");
  assert.throws(() => encodeName(""), /STATE_NAME/);
  assert.throws(() => encodeName("x".repeat(181)), /STATE_NAME/);
});

Deno.test("encodeKey() shortens long keys to distinct file names", () => {
  const path = `/srv/${"x".repeat(300)}`;
  assert.equal(encodeKey("/srv/data"), encodeName("/srv/data"));
  assert.ok(encodeKey(path).length <= 180);
  assert.ok(encodeKey(path).startsWith("%2Fsrv%2Fxxx"));
  assert.notEqual(encodeKey(path), encodeKey(`${path}y`));
});

Deno.test("decodeName() undoes encodeName()", async () => {
  const names = fc.string({ unit: "grapheme", minLength: 1, maxLength: 5 });
  await fc.assert(fc.property(names, (name) => {
    const encoded = encodeName(name);
    assert.match(encoded, /^[^/.][^/]*$/);
    assert.equal(decodeName(encoded), name);
  }));
});
