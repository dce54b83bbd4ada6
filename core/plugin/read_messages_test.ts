import assert from "node:assert/strict";
import * as fc from "fast-check";
import { ShapeError } from "./_shape.ts";
import { type ContractVersion, contractVersions } from "./contract.ts";
import { type HostFunctionName, hostFunctionNames } from "./host_functions.ts";
import { readHostCall } from "./read_host_call.ts";
import { readManifest } from "./read_manifest.ts";
import { readResponse } from "./read_response.ts";

/** Contract keys for generating nearly valid messages, which have known keys but arbitrary values. */
const keys = [
  ...["items", "id", "phase", "claims", "want", "key", "range", "command", "argv", "again"],
  ...["afterMs", "step", "path", "mode", "text", "artifact", "owns", "request", "verb", "env"],
];
const value = fc.letrec<{ any: unknown }>((tie) => ({
  any: fc.oneof(
    { maxDepth: 4 },
    fc.constantFrom<unknown>(null, true, 0, 1.5, "", "web-0", "0644", "ready", "\0"),
    fc.array(tie("any"), { maxLength: 3 }),
    fc.dictionary(fc.constantFrom(...keys), tie("any"), { maxKeys: 5 }),
  ),
})).any;

function check(read: () => unknown): void {
  try {
    read();
  } catch (error) {
    assert(error instanceof ShapeError, `${error}`);
  }
}

Deno.test("message readers accept any value or reject it with a ShapeError, and never crash", async () => {
  await fc.assert(fc.property(value, (each) => {
    check(() => readResponse(each, "observe", ["web-0"], 2));
    for (const name of hostFunctionNames) {
      for (const contract of contractVersions) check(() => readHostCall(name, each, contract));
    }
    readManifest(each, "plugin.yaml");
  }));
});

Deno.test("readResponse() returns a valid response unchanged", () => {
  const response = {
    items: [{
      id: "web-0",
      phase: "starting",
      why: "It warms up",
      fix: "Wait for it",
      attributes: { pid: 1 },
      owned: ["unit:web.service"],
      claims: [{ name: "port", kind: "tcp", want: { range: [1, 2] } }],
      needsCommands: ["python3"],
      command: { argv: ["sh"], env: { A: "b" }, cwd: "/" },
      again: { afterMs: 100 },
      data: { steps: [] },
    }],
  };
  assert.deepEqual(readResponse(response, "reconcile", ["web-0"], 2), response);
});

Deno.test("readResponse() reads a contract 1 fix from data, because older agents reject a top-level fix", () => {
  const failed = { id: "web-0", phase: "failed" };
  const read = (answer: object) => readResponse({ items: [answer] }, "observe", ["web-0"], 1);
  const data = { fix: "Log in" };
  assert.deepEqual(read({ ...failed, data }).items, [{ ...failed, ...data, data }]);
  assert.throws(() => read({ ...failed, fix: "Log in" }), /fix/);
});

Deno.test("readHostCall() accepts contract 2 fields only from contract 2 plugins", () => {
  const step = { key: "pull", item: "web-0", why: "pull the image", timeoutMs: 3_600_000 };
  const pull = { argv: ["podman", "pull", "web"], lasting: true, whole: true, step };
  assert.deepEqual(readHostCall("exec", pull, 2).input, pull);
  const end = { pidPath: "/run/web.pid", graceMs: 1, step: { ...step, timeoutMs: 1 } };
  const sole = { ...end, step: { ...end.step, sole: "other:image:web" } };
  assert.deepEqual(readHostCall("end", sole, 2).input, sole);
  const fix = { ...end, step: { ...end.step, fix: "Log in" } };
  assert.deepEqual(readHostCall("end", fix, 2).input, fix);
  const panic = { message: "no image", fix: "Load it" };
  assert.deepEqual(readHostCall("panic", panic, 2).input, panic);
  const refused: [HostFunctionName, object, ContractVersion, string][] = [
    ["end", fix, 1, "step.fix"],
    ["panic", panic, 1, "fix"],
    ["exec", pull, 1, "lasting"],
    ["exec", { argv: pull.argv, whole: true }, 1, "whole"],
    ["end", sole, 1, "step.sole"],
    ["exec", { ...pull, lasting: false }, 2, "step.timeoutMs"],
    ["exec", { ...pull, step: { ...step, timeoutMs: 7_200_001 } }, 2, "step.timeoutMs"],
    ["end", { ...end, step: { ...end.step, sole: "image" } }, 2, "step.sole"],
  ];
  for (const [name, input, contract, path] of refused) {
    assert.throws(() => readHostCall(name, input, contract), { name: "ShapeError", path });
  }
});
