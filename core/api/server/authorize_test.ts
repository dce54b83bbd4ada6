/** Calls every API operation with every role. The expectations are written independently of the declarations. */
import assert from "node:assert/strict";
import { fakeAgent, serveInMemory } from "../../../tests/support/fake_agent.ts";
import { type AnyOperation, declarations } from "../../agent/mod.ts";
import { addressOf, type OperationName, operations } from "../operations.ts";
import type { Caller } from "./caller.ts";

/** `outsider` is a deployer in a namespace that is not confined. */
const actors = [
  "none",
  "metrics",
  "viewer",
  "operator",
  "outsider",
  "deployer",
  "reader",
  "admin",
  "host",
] as const;
type Actor = typeof actors[number];

interface Expectation {
  readonly allowed: string;
  /** For a context with namespaces: allowed only for its own namespace, always allowed, or always refused. */
  readonly limited?: "own" | "always" | "never";
  readonly operations: string;
}

const viewers = "viewer operator outsider deployer reader admin host";

const table: readonly Expectation[] = [
  { allowed: actors.join(" "), limited: "always", operations: "join" },
  { allowed: `metrics ${viewers}`, limited: "always", operations: "metrics metricsTargets" },
  {
    allowed: viewers,
    limited: "own",
    operations: `confinement usage
      why services service compare history runs runOf followRun outputs follow logs data dataFolder backups jobs jobRuns
      instances connections events watchEvents stories certificates packages package profiles types type`,
  },
  {
    allowed: viewers,
    limited: "always",
    operations: "status folders hosts host cluster board namespaces certificateAuthority",
  },
  { allowed: viewers, limited: "never", operations: "doctor rehearse stateBackups" },
  { allowed: "deployer reader admin host", limited: "own", operations: "plan script options" },
  {
    allowed: "operator outsider deployer admin host",
    limited: "own",
    operations: "restart stop start runJob cancelJob makeBackup renewCertificates",
  },
  {
    allowed: "deployer admin host",
    limited: "own",
    operations:
      `deploy delete rollback exec forward restoreData exportData purgeData tryBackup restoreBackup run changeRun
      checkBuilds missingChunks sendChunks continueUpdate
      changeFolder register removePackage secrets setSecret revealSecret removeSecret`,
  },
  { allowed: "outsider deployer admin host", limited: "always", operations: "sendFile" },
  {
    allowed: "admin host",
    operations: `confine unconfine
      found eject move changeHost loseHost removeHost reboot beginReboot cancelReboot stateMove beginStateMove createStateBackup
      scheduleStateBackup unscheduleStateBackup receivers addReceiver removeReceiver testReceiver leave tokens
      createToken revokeToken keys rotateKeys rotateAuthority createContext contexts revokeContext audit`,
  },
  {
    allowed: "host",
    operations:
      "hostPlan unmetRequirements purgeCopies takeBackup moveStep copyData localUsage memoryUsed owned upkeep ring offerRing",
  },
];

const rows = table.flatMap((row) =>
  row.operations.split(/\s+/).map((name) => ({ ...row, name: name as OperationName }))
);

const digest = `sha256:${"0".repeat(64)}`;

interface Parts {
  readonly path?: Readonly<Record<string, string>>;
  readonly query?: object;
  readonly body?: object;
}

/** The parts that a request for `namespace` needs in order to be valid. */
function validParts(namespace: string): Partial<Record<OperationName, Parts>> {
  const backup = { body: { id: "1" } };
  const part = { executable: false, sizeBytes: 1, offset: 0, base64: "" };
  return {
    follow: { query: { generation: 1 } },
    exec: { query: { instance: "web-0", argv: "id" } },
    forward: { query: { instance: "web-0", port: 80 } },
    compare: { body: { template: { name: "hello" } } },
    run: { body: { name: "admin.backup" } },
    ...{ makeBackup: backup, tryBackup: backup, restoreBackup: backup },
    purgeData: { body: { namespace, service: "hello" } },
    changeFolder: { body: { [`${namespace}/hello`]: null } },
    register: { body: { upload: { files: {} } } },
    setSecret: { body: { base64: "" } },
    missingChunks: { body: { digests: [] } },
    checkBuilds: { body: { syntax: [] } },
    sendChunks: { body: { base64: [] } },
    sendFile: { body: { ...part, attempt: "0b8c9a52-4d0e-4c0a-9d0e-0b8c9a524d0e" } },
  };
}

/** Sends a request, and returns the first problem's code or `done`. The namespace `loose` is not confined. */
async function call(
  name: OperationName,
  caller: Caller,
  namespace: string,
  parts: Parts = validParts(namespace)[name] ?? {},
): Promise<string> {
  const isConfined = (each: string) => Promise.resolve(["shop", "blog", "common"].includes(each));
  const fake = fakeAgent();
  const agent = { ...fake, confinement: { ...fake.confinement, isConfined } };
  const { query, body }: AnyOperation = declarations[name];
  const hasNamespace = "namespace" in ((query as { shape?: object } | undefined)?.shape ?? {});
  const address = addressOf(
    name,
    {
      ...{ namespace, name: "hello", kind: "template", host: "alpha", digest },
      ...{ id: "1", job: "backup-0", directory: "data-0", ...parts.path },
    },
    { ...(hasNamespace && { namespace }), ...parts.query },
  );
  const response = await serveInMemory(agent, { caller }).fetch(address, {
    method: operations[name].method,
    body: body && JSON.stringify(parts.body ?? {}),
  });
  if (response.ok) return await response.body?.cancel().then(() => "done") ?? "done";
  const [{ code, what }] = (await response.json()).problems;
  // The server asks for the WebSocket only after the access checks.
  return what.includes("without a WebSocket") ? "done" : code;
}

function callerOf(actor: Actor, namespaces?: readonly string[]): Caller {
  const role = actor === "outsider" ? "deployer" : actor as Caller["role"];
  // `leave` is refused to every remote caller.
  return { role, name: "ann", from: "socket", ...(namespaces && { namespaces }) };
}

const refusals = ["TRUST_ROLE_REFUSED", "TRUST_CERTIFICATE_MISSING"];

Deno.test("every operation declares its access, and has exactly one row in the table", () => {
  assert.deepEqual(rows.map(({ name }) => name).sort(), Object.keys(operations).sort());
  for (const { name } of rows) {
    const { access, query, hideInputs }: AnyOperation = declarations[name];
    assert.ok(access?.role, `${name} has no access declaration`);
    const hasPath = operations[name].path.includes("{namespace}");
    if (access.scope !== undefined) assert.equal(access.scope === "namespace", hasPath, name);
    if (hideInputs) assert.ok(hasPath, name);
    if (access.scope === "list") assert.ok(query!.safeParse({ namespace: "shop" }).success, name);
  }
});

Deno.test("every operation admits exactly the expected roles", async () => {
  for (const { name, allowed, limited } of rows) {
    for (const actor of actors) {
      const code = await call(name, callerOf(actor), actor === "outsider" ? "loose" : "shop");
      const isAllowed = allowed.split(" ").includes(actor);
      assert.equal(!refusals.includes(code), isAllowed, `${name} as ${actor}: ${code}`);
      // An invalid request would end before the check of its namespace.
      if (isAllowed && limited && name !== "join") {
        assert.equal(code, "done", `${name} as ${actor}`);
      }
    }
  }
});

Deno.test("every operation treats a context with namespaces as expected", async () => {
  for (const { name, allowed, limited } of rows) {
    for (const actor of ["metrics", "viewer", "operator", "deployer"] as const) {
      const caller = callerOf(actor, ["books", "shop"]);
      const isAdmitted = async (namespace: string) =>
        !refusals.includes(await call(name, caller, namespace));
      const isAllowed = allowed.split(" ").includes(actor);
      assert.deepEqual(
        { own: await isAdmitted("shop"), other: await isAdmitted("blog") },
        { own: isAllowed && limited !== "never", other: isAllowed && limited === "always" },
        `${name} as ${actor}`,
      );
    }
  }
});

Deno.test("a deployer cannot reach further through the fields of a request", async () => {
  const planFor = (namespace: string, requested: string) => ({
    ref: { namespace, service: "hello" },
    baseGeneration: 1,
    request: { ref: { namespace: requested, service: "hello" } },
    digest: "",
  });
  const upload = { files: {} };
  const refused: readonly [OperationName, Parts][] = [
    ["deploy", { body: { plan: planFor("shop", "blog") } }],
    ["deploy", { body: { plan: planFor("shop", "loose") } }],
    ["deploy", { body: { plan: planFor("blog", "shop") } }],
    ["delete", { query: { plan: planFor("blog", "blog") } }],
    ["restoreData", { body: { directory: "data-0", from: { path: "/etc", id: "1" } } }],
    ["purgeData", { body: { olderThanMs: 1 } }],
    ["changeFolder", { body: { "shop/hello": "", "blog/hello": null } }],
    ["register", { path: { kind: "plugin" }, body: { upload } }],
    ["register", { path: { kind: "profile" }, body: { upload } }],
    ["register", { path: { namespace: "common" }, body: { upload } }],
    ["removePackage", { path: { kind: "profile" } }],
    ["removePackage", { path: { namespace: "common" } }],
  ];
  const deployer = callerOf("deployer", ["common", "loose", "shop"]);
  for (const [name, parts] of refused) {
    const label = `${name} ${JSON.stringify(parts)}`;
    assert.equal(await call(name, deployer, "shop", parts), "TRUST_ROLE_REFUSED", label);
    assert.equal(await call(name, callerOf("admin"), "shop", parts), "done", label);
  }
  const own = { body: { plan: planFor("shop", "shop") } };
  assert.equal(await call("deploy", deployer, "shop", own), "done");
  assert.equal(await call("package", callerOf("viewer", ["shop"]), "common"), "done");
  const service = { ref: { namespace: "shop", service: "hello" }, inputs: {} };
  const rehearsal = { body: { ask: true, service } };
  assert.equal(
    await call("rehearse", callerOf("deployer"), "shop", rehearsal),
    "TRUST_ROLE_REFUSED",
  );
  const startOver = { body: { id: "1", newRepository: true } };
  assert.equal(
    await call("makeBackup", callerOf("operator"), "shop", startOver),
    "TRUST_ROLE_REFUSED",
  );
});
