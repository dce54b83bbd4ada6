import assert from "node:assert/strict";
import { render } from "./render.ts";

const web = [{ instance: "web-0", port: 23790 }, { instance: "web-1", port: 28664 }];
const values = { to: { web }, self: { ports: { front: 80 }, host: '<a> "b"' } };

function check(text: string, expected: string): void {
  assert.deepEqual(render(text, values), { text: expected });
}

function checkFault(text: string, why: string | RegExp, line?: number, column?: number): void {
  const rendered = render(text, values);
  assert("fault" in rendered, `"${text}" has no fault`);
  if (typeof why === "string") assert.equal(rendered.fault.why, why);
  else assert.match(rendered.fault.why, why);
  assert.deepEqual([rendered.fault.line, rendered.fault.column], [line, column]);
}

Deno.test("render() trims the newline after a block and escapes nothing, like Ansible", () => {
  check(
    "a\n{% for each in to.web %}\n  server {{ each.instance }}:{{ each.port }}\n{% endfor %}\nb\n",
    "a\n  server web-0:23790\n  server web-1:28664\nb\n",
  );
  check("{{ self.host }}", '<a> "b"');
  check("{% for name, port in self.ports.items() %}{{ name }}={{ port }}{% endfor %}", "front=80");
  check("{{ to.db | default([]) | length }}", "0");
});

Deno.test("render() reports the name and position of an undefined variable", () => {
  checkFault("a\nb {{ to.web[0].adress }}\n", '"to.web[0].adress" is undefined', 2, 6);
  checkFault("{% for each in to.wep %}{% endfor %}", '"to.wep" is undefined', 1, 16);
  checkFault("{{ nix }}", '"nix" is undefined', 1, 4);
});

Deno.test("render() reports syntax errors, unknown filters and includes with their position", () => {
  checkFault("\n{% for x in %}", "Syntax error: unexpected end of block", 2, 13);
  checkFault("{{ 1 | nix }}", "Unknown filter: filter nix is unknown", 1, 8);
  checkFault("{% include '/etc/passwd' %}", /^Template not found/, 1, 4);
});

Deno.test("render() enforces the limits on steps, memory and output size", () => {
  const loop = "{% for x in range(100000) %}";
  checkFault(`${loop}${loop}{% endfor %}{% endfor %}`, /^It takes too many steps/, 1);
  const twice = "{% set x.a = x.a ~ x.a %}";
  const doubled = (times: number) => `{% set x = namespace(a='aaaaaaaa') %}${twice.repeat(times)}`;
  checkFault(`${doubled(20)}{{ x.a }}`, "Its output has 8388608 bytes, the limit is 1048576");
  const rendered = render(`${doubled(40)}{{ x.a }}`, values);
  assert.deepEqual(rendered, {
    fault: { why: "It needs more than 32 MiB of memory" },
    isTrap: true,
  });
  check("{{ to.web | length }}", "2");
});
