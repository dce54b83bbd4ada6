import assert from "node:assert/strict";
import { eventually } from "../../support/eventually.ts";
import { hardValues } from "../../support/fixtures/hard_values.ts";
import type { RealAgent } from "../../support/system/real_agent.ts";
import { RealCluster } from "../../support/system/real_cluster.ts";
import { dirname } from "node:path";
import { listTree, unlessRemoved } from "../../support/system/live_tree.ts";

const script = [
  'sum=$(sha256sum < "$PASSWORD_FILE")',
  'echo "digest ${sum%% *} mode $(stat -c %a "$PASSWORD_FILE")"',
  "exec sleep 1000",
].join("\n");

const template = `tosca_definitions_version: tosca_2_0
imports:
- profile: org.khutulun:1.0
service_template:
  inputs: {round: {type: string, default: first}}
  node_templates:
    job:
      type: Process
      properties:
        command: [sh, -c, ${JSON.stringify(script)}]
        environment: {ROUND: {$get_input: round}}
        secrets: {PASSWORD_FILE: db-password}
`;

const valueTemplate = `tosca_definitions_version: tosca_2_0
imports:
- profile: org.khutulun:1.0
service_template:
  node_templates:
    job:
      type: Process
      properties:
        command: [sh, -c, 'sum=$(printf %s "$PASSWORD" | sha256sum); echo "digest $sum"; exec sleep 1000']
        secret_values: {PASSWORD: db-password}
`;

Deno.test("a secret reaches its process and appears in no other file, output, argument or environment", async () => {
  await RealCluster.with(["alpha", "beta"], async (cluster) => {
    const alpha = cluster.of("alpha");
    const beta = cluster.of("beta");
    const first = `first-${crypto.randomUUID()}`;
    const second = `second-${crypto.randomUUID()}`;
    const file = await alpha.write("shop/service.yaml", template);
    const deploy = ["service", "deploy", "shop", file];

    const missing = await alpha.run(deploy);
    assert.match(missing.stderr, /TRUST_SECRET_UNKNOWN[^]*db-password/);
    assert.equal(missing.code, 4);

    await set(alpha, first);
    const plan = await alpha.run(["service", "plan", "shop", file, "-o", "json"]);
    assert.match(plan.stdout, /PASSWORD_FILE/);
    const script = await alpha.run(["service", "script", "shop", file]);
    await alpha.must(...deploy);
    const [instance] = await beta.ask("instance", "list");
    const holder = cluster.of(instance.host);
    const other = holder === alpha ? beta : alpha;
    await logged(alpha, `digest ${await digestOf(first)} mode 400`);
    assert.equal((await other.run(["secret", "show", "db-password", "--reveal"])).stdout, first);

    // A changed value is available for the next start.
    await set(beta, second);
    const path = `${holder.directory}/run/secrets/khutulun.shop.job-0/db-password`;
    await eventually(async () => await Deno.readTextFile(path) === second);
    await alpha.must(...deploy, "--input", "round=second");
    await logged(alpha, `digest ${await digestOf(second)} mode 400`);

    const told = await Promise.all([
      ["service", "show", "shop", "-o", "json"],
      ["event", "list", "-o", "json", "--limit", "1000"],
      ["audit", "-o", "json", "--limit", "1000"],
      ["instance", "list", "-o", "json"],
      ["secret", "list", "-o", "json"],
      ["service", "logs", "shop"],
    ].map(async (words) => (await alpha.run(words)).stdout));
    for (const value of [first, second]) {
      for (const text of [plan.stdout, script.stdout, ...told, alpha.log, beta.log]) {
        assertAbsent(text, value, "output");
      }
      const places = [cluster.state, alpha.directory, beta.directory];
      // If systemd cannot encrypt credentials, the host stores the plain value for the next boot.
      const kept = `${holder.directory}/var/boot/khutulun.shop.job-0/db-password.secret`;
      const found = places.flatMap((place) => filesWith(place, value))
        .filter((each) => each.path !== kept);
      // The host keeps an earlier value for redaction, in a file that only the agent's user can read.
      const replaced = `${holder.directory}/run/secrets/khutulun.shop.job-0.replaced`;
      assert.deepEqual(found, [
        value === second
          ? { path, mode: 0o400, above: 0o700 }
          : { path: replaced, mode: 0o400, above: 0o711 },
      ]);
      for (const text of processTexts()) assertAbsent(text, value, "process");
    }

    await alpha.must("service", "delete", "shop");
    for (const value of [first, second]) {
      assert.deepEqual(filesWith(holder.directory, value), []);
    }
    await alpha.must("secret", "remove", "db-password");
    assert.match(
      (await beta.run(["secret", "show", "db-password"])).stderr,
      /TRUST_SECRET_UNKNOWN/,
    );
  });
});

Deno.test("a program receives a secret's value in an environment variable, byte for byte", async () => {
  await RealCluster.with(["alpha"], async (cluster) => {
    const alpha = cluster.of("alpha");
    const value = hardValues.join("");
    await set(alpha, value);
    const file = await alpha.write("shop/service.yaml", valueTemplate);
    const plan = await alpha.run(["service", "plan", "shop", file, "-o", "json"]);
    await alpha.must("service", "deploy", "shop", file);
    await logged(alpha, `digest ${await digestOf(value)}`);
    const why = await alpha.run(["why", "shop/job-0"]);
    assert.match(why.stdout, /"PASSWORD" contains secret "db-password"/);
    for (const text of [plan.stdout, why.stdout]) assertAbsent(text, "# no comment", "output");
    await alpha.must("service", "delete", "shop");
    assert.deepEqual([...Deno.readDirSync(`${alpha.directory}/run/secrets`)], []);
  });
});

Deno.test("secret set, secret show and why list the instances that still use an earlier value", async () => {
  await RealCluster.with(["alpha"], async (cluster) => {
    const alpha = cluster.of("alpha");
    await set(alpha, "first");
    await alpha.must("service", "deploy", "shop", await alpha.write("shop.yaml", valueTemplate));
    const outdated = async () => (await alpha.ask("secret", "show", "db-password")).outdated;
    await set(alpha, "first");
    assert.equal(await outdated(), undefined);

    const path = await alpha.write("value", "second");
    const command = /khutulun (service restart --root \S+ shop job-0)/;
    assert.match(
      (await alpha.run(["secret", "set", "db-password", "--file", path])).stderr,
      command,
    );
    await set(alpha, "second");
    assert.match((await alpha.run(["secret", "show", "db-password"])).stderr, command);
    assert.deepEqual(await outdated(), [{ service: "shop", instances: ["job-0"] }]);
    const why = await alpha.ask("why", "shop");
    assert.match(
      why.lines.join("\n"),
      /job-0 started with an earlier value of secret "db-password"/,
    );

    await alpha.must(...command.exec(why.fix)![1].split(" "));
    await logged(alpha, `digest ${await digestOf("second")}`);
    assert.equal(await outdated(), undefined);
    assert.equal((await alpha.ask("why", "shop")).fix, undefined);
    await alpha.must("service", "delete", "shop");
  });
});

Deno.test("a secret is encrypted for hosts that join later, unless --host restricts it", async () => {
  await RealCluster.with(["alpha"], async (cluster) => {
    const alpha = cluster.of("alpha");
    await set(alpha, "for everybody");
    const path = await alpha.write("value", "for alpha");
    await alpha.must("secret", "set", "own", "--file", path, "--host", "alpha");
    await cluster.join("beta");
    const beta = cluster.of("beta");
    const hostsOf = async (name: string) =>
      (await beta.ask("secret", "list")).find((each: { name: string }) => each.name === name).hosts;
    await eventually(async () => (await hostsOf("db-password")).includes("beta"));
    const shown = await beta.run(["secret", "show", "db-password", "--reveal"]);
    assert.equal(shown.stdout, "for everybody");
    assert.deepEqual(await hostsOf("own"), ["alpha"]);
    const refused = await beta.run(["secret", "show", "own", "--reveal"]);
    assert.match(refused.stderr, /TRUST_SECRET_INVALID[^]*Hosts that may read it: alpha/);
    const nobody = await alpha.run(["secret", "set", "own", "--file", path, "--host", "nobody"]);
    assert.notEqual(nobody.code, 0);
  });
});

async function set(agent: RealAgent, value: string): Promise<void> {
  const path = await agent.write("value", value);
  await agent.must("secret", "set", "db-password", "--file", path);
  await Deno.remove(path);
}

async function logged(agent: RealAgent, line: string): Promise<void> {
  await eventually(async () =>
    (await agent.run(["service", "logs", "shop"])).stdout.includes(line)
  );
}

async function digestOf(value: string): Promise<string> {
  const digest = await crypto.subtle.digest("SHA-256", new TextEncoder().encode(value));
  return new Uint8Array(digest).toHex();
}

/** Returns the files below `place` that contain the value, in plain text or base64. */
function filesWith(place: string, value: string) {
  const modeOf = (at: string) => Deno.statSync(at).mode! & 0o777;
  return listTree(place).filter((path) =>
    unlessRemoved(() =>
      Deno.lstatSync(path).isFile &&
      holds(new TextDecoder("latin1").decode(Deno.readFileSync(path)), value)
    )
  )
    .map((path) => ({ path, mode: modeOf(path), above: modeOf(dirname(path)) }));
}

/** Returns the arguments and environment of every readable process except this one. */
function processTexts(): string[] {
  const texts: string[] = [];
  for (const { name } of Deno.readDirSync("/proc")) {
    if (!/^\d+$/.test(name) || name === String(Deno.pid)) continue;
    for (const part of ["cmdline", "environ"]) {
      try {
        texts.push(Deno.readTextFileSync(`/proc/${name}/${part}`));
      } catch { /* The process has exited, or belongs to another user. */ }
    }
  }
  return texts;
}

function assertAbsent(text: string, value: string, where: string): void {
  assert(!holds(text, value), `no ${where} holds the value`);
}

function holds(text: string, value: string): boolean {
  return text.includes(value) || text.includes(btoa(value).slice(0, 24));
}
