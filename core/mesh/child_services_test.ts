import assert from "node:assert/strict";
import { mergeInputs, type Parent, refuseChild, refuseDeletion } from "./child_services.ts";

const tenants = { by: "shop/tenants-0", template: "tenants" };

const parent: Parent = {
  service: "shop",
  controls: [
    { policy: "sites", templates: ["tenants"], inputs: [], services: ["site"], everyMs: 10_000 },
    { policy: "jobs", templates: ["batch"], inputs: [], services: ["job"], everyMs: 10_000 },
  ],
  depth: 0,
  children: 0,
};

const site = { template: "site", inputs: {} };

function codeOf(refusal: ReturnType<typeof refuseChild>): string | undefined {
  if (refusal) assert.ok(refusal.problem.why && refusal.problem.fix, "it says why, and what to do");
  return refusal?.problem.code;
}

Deno.test("refuseChild() allows only the templates that the instance's Control policy lists", () => {
  const check = (template: string, expected: string | undefined) =>
    assert.equal(codeOf(refuseChild("eve", { ...site, template }, tenants, { parent })), expected);
  check("site", undefined);
  for (const other of ["job", "sit", "", "constructor"]) check(other, "MESH_NOT_ALLOWED");
});

Deno.test("refuseChild() rejects a name that is taken, and enforces the count and depth limits", () => {
  const check = (
    parts: Partial<Parent>,
    namesake: { parent?: string } | undefined,
    code?: string,
  ) =>
    assert.equal(
      codeOf(refuseChild("eve", site, tenants, { parent: { ...parent, ...parts }, namesake })),
      code,
    );
  check({}, {}, "MESH_CONFLICT");
  check({}, { parent: "bank" }, "MESH_CONFLICT");
  check({}, { parent: "shop" });
  check({ children: 255 }, undefined);
  check({ children: 256 }, undefined, "MESH_NOT_ALLOWED");
  check({ children: 256 }, { parent: "shop" });
  check({ depth: 1 }, undefined);
  check({ depth: 2 }, undefined, "MESH_NOT_ALLOWED");
  const long = { ...site, why: "x".repeat(201) };
  assert.equal(codeOf(refuseChild("eve", long, tenants, { parent })), "MESH_BAD_REQUEST");
});

Deno.test("refuseDeletion() allows an instance to delete only children of its own service", () => {
  const check = (template: string, namesake: { parent?: string }, code?: string) =>
    assert.equal(
      codeOf(refuseDeletion("eve", { template }, tenants, { parent, namesake })),
      code,
    );
  check("site", { parent: "shop" });
  check("job", { parent: "shop" }, "MESH_NOT_ALLOWED");
  check("site", { parent: "bank" }, "MESH_NOT_ALLOWED");
  check("site", {}, "MESH_NOT_ALLOWED");
});

Deno.test("mergeInputs() applies only the inputs that the program changed, and keeps a user's edits", () => {
  const now = { size: 3, name: "eve", note: "by a person" };
  const last = { size: 1, name: "eve" };
  assert.deepEqual(mergeInputs(now, last, last), now);
  assert.deepEqual(mergeInputs(now, last, { size: 2, name: "eve" }), { ...now, size: 2 });
  assert.deepEqual(mergeInputs(now, last, { size: 1, name: "eve", plan: "gold" }), {
    ...now,
    plan: "gold",
  });
  assert.deepEqual(mergeInputs(now, last, { size: 1 }), { size: 3, note: "by a person" });
  assert.deepEqual(mergeInputs({}, {}, { size: 1 }), { size: 1 });
});
