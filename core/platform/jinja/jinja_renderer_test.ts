import assert from "node:assert/strict";
import type { ProblemError } from "../../base/mod.ts";
import { JinjaRenderer } from "./jinja_renderer.ts";

const codeOf = (text: Promise<string>) =>
  text.catch(({ problem }: ProblemError) => [problem.code, problem.where?.position?.line]);

Deno.test("JinjaRenderer renders files in request order, even if one of them fails", async () => {
  // Use a long timeout: this tests the order, and a thread can take seconds to start on a busy machine.
  const renderer = new JinjaRenderer({ deadlineMs: 120_000 });
  const render = (text: string) => codeOf(renderer.render({ name: "a.j2", text }, { name: "Ada" }));
  const doubled = "{% set x = namespace(a='aaaaaaaa') %}" + "{% set x.a = x.a ~ x.a %}".repeat(40);
  try {
    assert.deepEqual(
      await Promise.all([
        render("Hello {{ name }}\n"),
        render("\n{{ nix }}"),
        render(doubled),
        render("x".repeat(262_145)),
        render("{{ name }}"),
      ]),
      [
        "Hello Ada\n",
        ["PLATFORM_TEMPLATE", 2],
        ["PLATFORM_TEMPLATE", undefined],
        ["PLATFORM_TEMPLATE", undefined],
        "Ada",
      ],
    );
  } finally {
    await renderer.close();
  }
});

Deno.test("JinjaRenderer terminates its thread if a file times out or the renderer is closed", async () => {
  const text = "{% for x in range(9999) %}{% set y = range(99999) | sum %}{% endfor %}";
  const slow = new JinjaRenderer({ deadlineMs: 1 });
  assert.deepEqual(await codeOf(slow.render({ name: "a.j2", text }, {})), [
    "PLATFORM_RENDERER",
    undefined,
  ]);
  await slow.close();
  const renderer = new JinjaRenderer();
  const underWay = codeOf(renderer.render({ name: "a.j2", text }, {}));
  await renderer.close();
  assert.deepEqual(await underWay, ["PLATFORM_RENDERER", undefined]);
  assert.deepEqual(await codeOf(renderer.render({ name: "a.j2", text: "" }, {})), [
    "PLATFORM_RENDERER",
    undefined,
  ]);
});
