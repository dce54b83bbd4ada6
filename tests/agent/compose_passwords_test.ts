import { deepEqual, doesNotMatch, equal, match, notEqual } from "node:assert/strict";
import type { Caller } from "../../core/api/server/mod.ts";
import { ComposeHost } from "../support/cli/compose_host.ts";

const compose = `services:
  db:
    image: registry.example.org/db:1
    environment:
      POSTGRES_PASSWORD: \${DB_PASSWORD}
  web:
    image: registry.example.org/web:1
    environment:
      DATABASE_URL: postgres://shop:\${DB_PASSWORD}@db/shop
  cache:
    image: registry.example.org/cache:1
`;

const passwords = ["sesame-one", "sesame-two", "sesame-three", "sesame-four"];

/** The private folders in which a host keeps the secrets of its own instances. */
const secretFolders = /^\/(run\/khutulun\/secrets|own\/boot)\//;

async function generations(cluster: ComposeHost): Promise<number[]> {
  const secrets = await cluster.call((api) => api.call("secrets", { query: {} }));
  return secrets.map(({ generation }) => generation);
}

/** Asserts that no password is in the output, the shared state, the audit log or a unit. */
async function assertNoLeak(cluster: ComposeHost): Promise<void> {
  match((await cluster.succeed("audit -o json")).stdout, /shop--db-password/);
  for (const password of passwords) {
    for (const form of [password, btoa(password).replaceAll("=", "")]) {
      equal(cluster.output.includes(form), false, form);
      deepEqual(cluster.filesWith(form).filter((path) => !secretFolders.test(path)), []);
    }
  }
}

Deno.test("compose: passwords become sealed secrets, and a changed password restarts its containers", async () => {
  await ComposeHost.with(async (cluster) => {
    Object.assign(cluster.files, {
      "compose.yaml": compose,
      ".env": `DB_PASSWORD=${passwords[0]}\n`,
    });
    cluster.files["services.yaml"] = "name: home\nservices: { shop: { template: . } }\n";
    match(
      (await cluster.succeed("service plan shop .")).stdout,
      /Store the new secret "shop--db-password"/,
    );
    const { secrets } = JSON.parse((await cluster.succeed("service plan shop . -o json")).stdout);
    deepEqual(secrets[0], { name: "shop--db-password", change: "create" });
    await cluster.succeed("service script shop .");
    const check = await cluster.run("apply . --check");
    deepEqual([check.code, /Store the new secret/.test(check.stdout)], [1, true]);
    deepEqual(await generations(cluster), []);

    await cluster.succeed("service deploy shop . -o json");
    match((await cluster.succeed("service deploy shop .")).stdout, /^No changes/);
    deepEqual(await generations(cluster), [1, 1]);

    const changes = [
      () => {
        cluster.files[".env"] = `DB_PASSWORD=${passwords[1]}\n`;
        return "apply . --yes";
      },
      () => `service deploy shop . --input DB_PASSWORD=${passwords[2]}`,
    ];
    for (const [at, change] of changes.entries()) {
      const [before, line] = [cluster.pids(), change()];
      await cluster.succeed(line);
      const after = cluster.pids();
      deepEqual(Object.keys(after).filter((id) => after[id] !== before[id]).sort(), [
        "db-0",
        "web-0",
      ]);
      notEqual(cluster.filesWith(`postgres://shop:${passwords[at + 1]}@db`).length, 0);
      match((await cluster.succeed(line)).stdout, /^No changes/);
    }

    cluster.files[".env"] = `DB_PASSWORD=${passwords[3]}\n`;
    cluster.files["compose.yaml"] = `${compose}    post_start: [{ command: warm-up }]\n`;
    equal((await cluster.run("service deploy shop .")).code, 3);
    cluster.files["compose.yaml"] = compose;
    const viewer: Caller = { role: "viewer", name: "ci", from: "10.0.0.9" };
    match((await cluster.succeed("apply . --check", { caller: viewer })).stdout, /^No changes/);
    deepEqual(await generations(cluster), [3, 3]);

    const saved = await cluster.succeed("service plan shop . --save plan.json");
    cluster.files["plan.json"] = saved.written.get("plan.json")!;
    await cluster.succeed("service deploy shop --plan plan.json");
    deepEqual(await generations(cluster), [4, 4]);

    const pids = cluster.pids();
    const { stdout: template } = await cluster.succeed("import compose.yaml --project shop --to -");
    cluster.files["tosca/shop.yaml"] = template;
    await cluster.succeed("service deploy shop tosca");
    deepEqual(cluster.pids(), pids, "the imported template uses the same secrets");
    for (const line of ["service history shop", "service inputs shop", "why shop", "event list"]) {
      await cluster.succeed(`${line} -o json`);
    }
    await assertNoLeak(cluster);
  });
});

Deno.test("compose: a refused role or a confined namespace stores no password", async () => {
  await ComposeHost.with(async (cluster) => {
    Object.assign(cluster.files, {
      "compose.yaml": compose,
      ".env": `DB_PASSWORD=${passwords[0]}\n`,
    });
    const caller: Caller = {
      role: "deployer",
      name: "ann",
      from: "10.0.0.9",
      namespaces: ["team"],
    };
    const open = await cluster.run("service deploy team/shop .", { caller });
    match(open.stderr, /TRUST_ROLE_REFUSED[^]*khutulun namespace confine team/);
    await cluster.succeed("namespace confine team");
    cluster.files["compose.yaml"] = compose.replace("  db:\n", "  db:\n    privileged: true\n");
    const { code, stderr } = await cluster.run("service deploy team/shop .", { caller });
    equal(code, 3);
    match(stderr, /^compose.yaml:3:5: db: PLAN_CONFINED\n {2}3 \| +privileged: true\n/m);
    match(stderr, /Change or remove the setting/);
    doesNotMatch(stderr, /generated-template/);
    deepEqual(await generations(cluster), []);
    await assertNoLeak(cluster);
  });
});

Deno.test("compose: a plan warns if a forgotten password replaces a secret", async () => {
  await ComposeHost.with(async (cli) => {
    const environment = { PASSWORD: "${DB_PASSWORD}", URL: "db://u:${DB_PASSWORD}@db", NOTE: "" };
    cli.files["compose.yaml"] = JSON.stringify({
      services: { web: { image: "example.org/web:1", restart: "always", environment } },
    });
    await cli.succeed("service deploy shop compose.yaml -i DB_PASSWORD=first-value");
    const { stderr } = await cli.succeed("service deploy shop compose.yaml");
    deepEqual(stderr.match(/^Warning: .*secret.*/gm), [
      "Warning: The variable PASSWORD of web was a secret, and becomes empty",
      "Warning: The variable URL of web was a secret, and gets a value in clear text",
    ]);
  });
});

Deno.test("secret commands accept NAMESPACE/NAME", async () => {
  await ComposeHost.with(async (cli) => {
    cli.files.value = "sesame";
    await cli.succeed("secret set team/shop--token --file value");
    match((await cli.succeed("secret show shop--token -n team")).stdout, /team +shop--token/);
    match((await cli.succeed("secret show team/shop--token")).stdout, /team +shop--token/);
    match((await cli.run("secret remove team/shop--token -n other")).stderr, /CLI_USAGE[^]*differ/);
    await cli.succeed("secret remove team/shop--token");
    match((await cli.run("secret show team/shop--token")).stderr, /secret list --namespace team/);
  });
});
