import { deepEqual, equal, ok } from "node:assert/strict";
import { Redactor } from "./redactor.ts";
import { shellQuote } from "./shell_quote.ts";

const password = `p@ss "w0rd" \\ 'é$%/<&>😀z`;
const redactor = new Redactor([password]);
const base64 = (text: string) => new TextEncoder().encode(text).toBase64();

Deno.test("text() redacts a value in the encodings of URLs, JSON, XML, shells and units", () => {
  const json = (text: string) => JSON.stringify(text).slice(1, -1);
  const unit = (text: string) => json(text).replaceAll(/[$%]/g, "$&$&");
  const shell = (text: string) => shellQuote(text).slice(1, -1);
  const escapeUnit = (each: string) => `\\u${each.charCodeAt(0).toString(16).padStart(4, "0")}`;
  const forms = [
    password,
    encodeURIComponent(password),
    encodeURI(password),
    new URLSearchParams({ a: password }).toString().slice(2),
    json(password),
    json(json(password)),
    json(password).replaceAll(/[^ -~]|[<&>]/g, escapeUnit),
    password.replaceAll(/["$\\`]/g, "\\$&"),
    password.replace("&", "&amp;").replace("<", "&lt;").replaceAll('"', "&#34;"),
    shell(password),
    unit(password),
    unit(shell(password)),
    base64(password),
    encodeURIComponent(base64(password)),
  ];
  for (const form of forms) equal(redactor.text(`a ${form} b`), "a [redacted] b", form);
});

Deno.test("text() redacts a value at any offset of a longer base64 text", () => {
  for (const user of ["a:", "ab:", "abc:"]) {
    const shown = redactor.text(base64(`${user}${password}@db`));
    ok(/^.{2,6}\[redacted\].{0,9}$/.test(shown), shown);
  }
});

Deno.test("text() redacts each line of a value, a value from a file, and an abbreviated value", () => {
  const key = new Redactor([new TextEncoder().encode("first line\r\nab\r\nsecond line\n")]);
  equal(key.text("1: first line\n2: ab\n3: second line"), "1: [redacted]\n2: ab\n3: [redacted]");
  equal(key.text("<first line\r\nab\r\nsecond line>"), "<[redacted]>");
  equal(redactor.text(`is "p@ss \\"w…`), `is "[redacted]…`);
});

Deno.test("text() merges overlapping values, ignores short values, and is idempotent", () => {
  const several = new Redactor(["abcdef", "defghi", "tiger", "      ", "redacted", ""]);
  const once = several.text("abcdefghi tiger        abcdef");
  equal(once, "[redacted] tiger        [redacted]");
  equal(several.text(once), once);
});

Deno.test("text() replaces a whole text that is too expensive to search", () => {
  equal(new Redactor([`${"a".repeat(3_000)}b`]).text("a".repeat(10_000)), "[redacted]");
});

Deno.test("view() keeps identity fields, but not inside attributes", () => {
  const view = { id: "postgres-0", why: "postgres", count: 1, attributes: { id: "postgres" } };
  deepEqual(new Redactor(["postgres"]).view(view), {
    ...view,
    why: "[redacted]",
    attributes: { id: "[redacted]" },
  });
});
