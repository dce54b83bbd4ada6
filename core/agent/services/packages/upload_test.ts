import assert from "node:assert/strict";
import { ProblemError } from "../../../base/mod.ts";
import { entryOf, readUpload } from "./upload.ts";

function upload(...paths: string[]) {
  const file = { base64: btoa("text"), executable: false };
  return { files: Object.fromEntries(paths.map((path) => [path, file])) };
}

/** No files were sent in advance. */
const packages = { sentFile: () => Promise.reject(new Error("none")) };

async function codeOf(work: () => unknown): Promise<string> {
  try {
    await work();
    return "none";
  } catch (error) {
    if (error instanceof ProblemError) return error.problem.code;
    throw error;
  }
}

Deno.test("readUpload() rejects paths outside the package, invalid base64 and empty uploads", async () => {
  for (const path of ["/etc/passwd", "../x", "a/../../x", "a//b", "a\\b", "", "."]) {
    assert.equal(
      await codeOf(() => readUpload(upload(path), packages)),
      "AGENT_UPLOAD_INVALID",
      path,
    );
  }
  const broken = { files: { x: { base64: "%%%", executable: false } } };
  assert.equal(await codeOf(() => readUpload(broken, packages)), "AGENT_UPLOAD_INVALID");
  assert.equal(await codeOf(() => readUpload(upload(), packages)), "AGENT_UPLOAD_INVALID");
  assert.deepEqual([...(await readUpload(upload("b", "a/c"), packages)).keys()], ["a/c", "b"]);
});

Deno.test("entryOf() finds the main template file, or explains why it cannot", async () => {
  const entry = async (named: string | undefined, ...paths: string[]) =>
    entryOf(await readUpload(upload(...paths), packages), named);
  assert.equal(await entry(undefined, "shop.yaml", "web.sh"), "shop.yaml");
  assert.equal(await entry(undefined, "a.yaml", "service.yaml"), "service.yaml");
  assert.equal(await entry("b.yaml", "a.yaml", "b.yaml"), "b.yaml");
  assert.equal(await codeOf(() => entry(undefined, "a.yaml", "b.yaml")), "AGENT_TEMPLATE_ENTRY");
  assert.equal(await codeOf(() => entry(undefined, "web.sh")), "AGENT_TEMPLATE_ENTRY");
  assert.equal(await codeOf(() => entry("c.yaml", "a.yaml")), "AGENT_TEMPLATE_ENTRY");
});
