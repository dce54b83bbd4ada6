import assert from "node:assert/strict";
import { fail } from "../../../../base/mod.ts";
import { LocalFiles } from "../../../../platform/mod.ts";
import type { Item } from "../../../../plugin/mod.ts";
import type { Processes } from "../../../../ports/mod.ts";
import { secretPath, secretsOf } from "../../../services/state/secrets_read.ts";
import { SecretFiles } from "./secret_files.ts";

const item = (parts: Partial<Item>): Item => ({
  id: "web-0",
  name: "khutulun.shop.web-0",
  kind: "instance",
  types: ["org.khutulun:1.0::Process"],
  want: "running",
  namespace: "default",
  service: "shop",
  epoch: 1,
  revision: 1,
  properties: { secrets: { PASSWORD_FILE: "db" } },
  attributes: {},
  claims: {},
  capabilities: {},
  artifacts: {},
  relations: [],
  owned: [],
  ...parts,
});

Deno.test("secretsOf() returns a workload's secrets, and ignores other node types and malformed values", () => {
  assert.deepEqual(secretsOf(item({})), [["PASSWORD_FILE", "db"]]);
  const container = { types: ["example::Container", "org.khutulun:1.0::Workload"] };
  assert.deepEqual(secretsOf(item(container)), [["PASSWORD_FILE", "db"]]);
  assert.deepEqual(secretsOf(item({ types: ["example::Other"] })), []);
  for (const secrets of ["db", null, ["db"], { A: 1 }]) {
    assert.deepEqual(secretsOf(item({ properties: { secrets } })), []);
  }
});

Deno.test("provide() writes private secret files, updates them, and removes them with their item", async () => {
  await withFiles(async ({ secrets, runtime, values }) => {
    assert.equal((await secrets.provide([item({})])).size, 0);
    const path = secretPath(runtime, "khutulun.shop.web-0", "db");
    assert.equal(Deno.readTextFileSync(path), "first");
    assert.equal(Deno.statSync(path).mode! & 0o777, 0o400);
    assert.equal(Deno.statSync(path.replace(/\/[^/]*$/, "")).mode! & 0o777, 0o700);
    const before = Deno.statSync(path).ino;
    await secrets.provide([item({})]);
    assert.equal(Deno.statSync(path).ino, before, "what is as it should be is left alone");
    values.set("db", "second");
    await secrets.provide([item({})]);
    assert.equal(Deno.readTextFileSync(path), "second");
    await secrets.provide([item({ want: "absent" })]);
    assert.deepEqual([...Deno.readDirSync(`${runtime}/secrets`)], []);
  });
});

Deno.test("provide() makes secrets readable for any user in a container, but for no other user of the host", async () => {
  await withFiles(async ({ secrets, runtime }) => {
    const path = secretPath(runtime, "khutulun.shop.web-0", "db");
    await secrets.provide([item({})]); // first as a process with the same name
    const types = ["org.khutulun:1.0::Container", "org.khutulun:1.0::Workload"];
    const properties = { ...item({}).properties, user: "postgres" }; // this user exists only in the container
    assert.equal((await secrets.provide([item({ types, properties })])).size, 0);
    assert.equal(Deno.statSync(path).mode! & 0o777, 0o444);
    assert.equal(Deno.statSync(path.replace(/\/[^/]*$/, "")).mode! & 0o777, 0o700);
    const before = Deno.statSync(path).ino;
    await secrets.provide([item({ types, properties })]);
    assert.equal(Deno.statSync(path).ino, before);
  });
});

Deno.test("provide() hides a container's old secrets when the item becomes a process with its own user", async () => {
  await withFiles(async ({ secrets, runtime, values }) => {
    values.set("login", "first");
    const types = ["org.khutulun:1.0::Container", "org.khutulun:1.0::Workload"];
    const properties = { registry_login: "login" };
    await secrets.provide([item({ types, properties })]);
    const process = item({ properties: { ...item({}).properties, user: "me" } });
    assert.equal((await secrets.provide([process])).size, 0);
    const path = secretPath(runtime, "khutulun.shop.web-0", "login");
    assert.equal(Deno.statSync(path.replace(/\/[^/]*$/, "")).mode! & 0o777, 0o711);
    assert.equal(Deno.statSync(path).mode! & 0o777, 0o400);
  });
});

Deno.test("provide() writes secret_values to an environment file, and reports a value that is invalid there", async () => {
  await withFiles(async ({ secrets, runtime, values }) => {
    const valued = item({ properties: { secret_values: { PASSWORD: "db" } } });
    assert.equal((await secrets.provide([valued])).size, 0);
    const path = secretPath(runtime, "khutulun.shop.web-0", "values.env");
    assert.equal(Deno.readTextFileSync(path), 'PASSWORD="first"\n');
    assert.equal(Deno.statSync(path).mode! & 0o777, 0o400);
    values.set("db", "second\r\n");
    const problems = await secrets.provide([valued]);
    assert.deepEqual([...problems].map(([id, { code }]) => [id, code]), [[
      "web-0",
      "TRUST_SECRET_INVALID",
    ]]);
    await secrets.provide([item({ want: "absent" })]);
    assert.deepEqual([...Deno.readDirSync(`${runtime}/secrets`)], []);
  });
});

Deno.test("provide() reports each item whose secret cannot be written, and still serves the other items", async () => {
  await withFiles(async ({ secrets, runtime }) => {
    const other = item({
      id: "api-0",
      name: "khutulun.shop.api-0",
      properties: { secrets: { KEY_FILE: "gone" } },
    });
    const nobody = item({
      id: "job-0",
      name: "khutulun.shop.job-0",
      properties: { secrets: { KEY_FILE: "db" }, user: "no-such-user-here" },
    });
    const problems = await secrets.provide([other, nobody, item({})]);
    assert.deepEqual(
      [...problems].map(([id, { code }]) => [id, code]),
      [["api-0", "TRUST_SECRET_UNKNOWN"], ["job-0", "TRUST_SECRET_INVALID"]],
    );
    assert.equal(Deno.readTextFileSync(secretPath(runtime, "khutulun.shop.web-0", "db")), "first");
  });
});

Deno.test("provide() replaces a symbolic link at a secret's path without following it", async () => {
  await withFiles(async ({ secrets, runtime }) => {
    await secrets.provide([item({})]);
    const path = secretPath(runtime, "khutulun.shop.web-0", "db");
    Deno.removeSync(path);
    Deno.symlinkSync("/dev/zero", path); // reading this device would never end
    assert.equal((await secrets.provide([item({})])).size, 0);
    assert.equal(Deno.lstatSync(path).isFile, true);
    assert.equal(Deno.readTextFileSync(path), "first");
  });
});

/** A fake `getent` that knows only the user "me", with the uid of the test process. */
const oneKnown = {
  run: ({ argv }) => {
    const isKnown = argv.at(-1) === "me";
    const stdout = isKnown ? `me:x:${Deno.uid()}:${Deno.gid()}::/:/bin/sh\n` : "";
    return Promise.resolve({ exit: isKnown ? 0 : 2, stdout, stderr: "", truncated: false });
  },
} as Partial<Processes> as Processes;

async function withFiles(
  test: (snapshot: {
    readonly secrets: SecretFiles;
    readonly runtime: string;
    readonly values: Map<string, string>;
  }) => Promise<void>,
): Promise<void> {
  const runtime = await Deno.makeTempDir({ prefix: "khutulun-test-" });
  const values = new Map([["db", "first"]]);
  const secrets = new SecretFiles({
    files: new LocalFiles(),
    processes: oneKnown,
    runtime,
    open({ name }) {
      const value = values.get(name);
      if (value === undefined) fail("TRUST_SECRET_UNKNOWN", { what: `There is no "${name}"` });
      return Promise.resolve(new TextEncoder().encode(value));
    },
  });
  try {
    await test({ secrets, runtime, values });
  } finally {
    await Deno.remove(runtime, { recursive: true });
  }
}
