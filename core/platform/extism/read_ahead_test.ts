import assert from "node:assert/strict";
import { ReadAhead } from "./read_ahead.ts";

const encode = (value: unknown) => new TextEncoder().encode(JSON.stringify(value));
const names = ["shop.web-1", "shop.web-10", "shop.a\\x2eb"];
const request = encode({ items: names.map((name) => ({ name })) }).buffer;
const read = (path: string, more = {}) => ({ name: "read_file", input: encode({ path, ...more }) });
const unit = (name: string) => read(`/units/${name}.service`);

Deno.test("ReadAhead.next() prefetches the same read for the following items", () => {
  const ahead = new ReadAhead(request);
  const next = (called: ReturnType<typeof read>) => ahead.next(called);
  assert.deepEqual(next(unit(names[0])), [unit(names[1]), unit(names[2])]);
  assert.deepEqual(next(unit(names[1])), [unit(names[2])]);
  assert.deepEqual(next(read(`/data/${names[1]}`)), [read(`/data/${names[2]}`)]);
  assert.deepEqual(next(unit(names[2])), []);
  assert.deepEqual(next(read("/proc/1/stat")), []);
  assert.deepEqual(next(read(`/data/${names[0]}/disk`, { digestOnly: true })), []);
  assert.deepEqual(next({ ...unit(names[0]), name: "exec" }), []);
  assert.deepEqual(new ReadAhead(encode("hello").buffer).next(unit(names[0])), []);
});

Deno.test("ReadAhead.take() returns a prefetched result once, and any call other than a read clears the cache", () => {
  const ahead = new ReadAhead(request);
  const [one, other] = [unit(names[1]), unit(names[2])];
  const answer = encode({ exists: false });
  ahead.keep([one, other], [answer.buffer, undefined]);
  assert.deepEqual(ahead.take(one), answer);
  assert.equal(ahead.take(one), undefined);
  assert.equal(ahead.take(other), undefined);
  ahead.keep([one], [answer.buffer]);
  assert.equal(ahead.take({ name: "write_file", input: encode({}) }), undefined);
  assert.equal(ahead.take(one), undefined);
});

Deno.test("ReadAhead stops prefetching if the guest reads items in another order", () => {
  const many = Array.from({ length: 1_000 }, (_, index) => `shop.web-${index}`);
  const ahead = new ReadAhead(encode({ items: many.map((name) => ({ name })) }).buffer);
  const asked = many.toReversed().flatMap((name) => ahead.next(unit(name)));
  assert(asked.length < 400, `${asked.length} were asked ahead`);
});
