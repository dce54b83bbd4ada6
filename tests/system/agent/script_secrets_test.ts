/** Tests the secrets, the identity and the kept output of scripts with a real agent. */
import { deepEqual, doesNotMatch, equal, match, ok } from "node:assert/strict";
import { eventually } from "../../support/eventually.ts";
import { RealAgent } from "../../support/system/real_agent.ts";

const first = `it's "$first" value`;
const second = "second-value";

const template = `tosca_definitions_version: tosca_2_0
imports: [ { profile: "org.khutulun:1.0" } ]
dsl_definitions:
  tell: &tell { primary: { type: Script, file: tell.sh } }
interface_types:
  Admin: { operations: { check: {} } }
node_types:
  Database:
    derived_from: Software
    interfaces: { admin: { type: Admin } }
service_template:
  inputs: { log: { type: string } }
  node_templates:
    db:
      type: Database
      interfaces:
        standard:
          inputs: { LOG: { $get_input: log }, PASSWORD: { $secret: password } }
          operations: { create: *tell, delete: *tell }
        admin:
          inputs: { LOG: { $get_input: log }, PASSWORD: { $secret: password } }
          operations: { check: *tell }
    web:
      type: Process
      properties: { command: [ sh, -c, "echo serving; exec sleep 600" ] }
      interfaces:
        standard:
          inputs: { LOG: { $get_input: log }, PASSWORD: { $secret: password } }
          operations: { configure: *tell }
      requirements:
      - dependency:
          node: db
          relationship:
            type: Dependency
            interfaces:
              configure:
                inputs: { LOG: { $get_input: log }, PASSWORD: { $secret: password } }
                operations: { add_source: *tell, remove_source: *tell }
  workflows:
    audit:
      steps:
        check:
          target: db
          activities:
          - call_operation: { operation: admin.check, inputs: { PASSWORD: { $secret: auditor } } }
`;

const script = `#!/bin/sh
operation=$(basename "$KHUTULUN_OUTPUTS" .out)
printf '%s\\n' "$operation $KHUTULUN_NAMESPACE/$KHUTULUN_SERVICE $PASSWORD" >>"$LOG"
printf 'password %s\\n' "$PASSWORD"
echo "a warning" >&2
[ ! -e "$LOG.slow" ] || { while [ -e "$LOG.slow" ]; do sleep 0.05; done; echo "late $PASSWORD"; }
[ ! -e "$LOG.bad" ]
`;

class Shop {
  readonly log: string;

  constructor(readonly agent: RealAgent) {
    this.log = `${agent.directory}/told`;
  }

  async setSecret(name: string, value: string, ...options: string[]): Promise<void> {
    const file = await this.agent.write("value", value);
    await this.agent.must("secret", "set", name, "--file", file, ...options);
    await Deno.remove(file);
  }

  /** Returns the arguments of a command that takes the template. */
  async argumentsFor(verb: string, text = template): Promise<string[]> {
    await this.agent.write("shop/tell.sh", script);
    const path = await this.agent.write("shop/shop.yaml", text);
    return ["service", verb, "shop", path, "-i", `log=${this.log}`];
  }

  /** Returns the lines that scripts have written since the last call. */
  async takeLog(): Promise<string[]> {
    const text = await Deno.readTextFile(this.log).catch(() => "");
    await Deno.remove(this.log).catch(() => {});
    return text.split("\n").filter(Boolean);
  }

  /** Returns the agent's files that contain a text. */
  async filesWith(text: string): Promise<string> {
    const args = ["-rlF", "--devices=skip", "--", text, this.agent.directory];
    return new TextDecoder().decode((await new Deno.Command("grep", { args }).output()).stdout);
  }
}

function withShop(work: (shop: Shop, agent: RealAgent) => Promise<void>): Promise<void> {
  return RealAgent.withRunning(async (agent) => {
    const shop = new Shop(agent);
    await shop.setSecret("password", first);
    await shop.setSecret("auditor", "auditor-value");
    await work(shop, agent);
  });
}

function told(value: string, ...operations: string[]): string[] {
  return operations.map((each) => `${each} default/shop ${value}`);
}

Deno.test("scripts get their secrets and their service's name, and only their redacted output is kept", () =>
  withShop(async (shop, agent) => {
    const plan = await agent.must(...await shop.argumentsFor("plan"));
    match(plan, /KHUTULUN_SECRETS=.?PASSWORD=password/);
    doesNotMatch(plan, /\$first/);
    await agent.must(...await shop.argumentsFor("deploy"));
    deepEqual(await shop.takeLog(), told(first, "create", "add_source", "configure"));

    const output = (label: string): string =>
      `${label}: password [redacted]\n${label}: a warning\n`;
    const logs = (...words: string[]): Promise<string> =>
      agent.must("service", "logs", "shop", ...words);
    await eventually(async () => (await logs("web-0.scripts")) === output("configure"));
    equal(await logs("db-0.scripts"), output("create") + output("add_source web-0"));
    match(await logs("db"), /^db-0.scripts \| create: password/);
    match(await logs("web-0"), /^web-0.scripts \| configure: a warning$/m);
    await eventually(async () => /^serving$/m.test(await logs("web-0")));
    match(await logs(), /Z db-0.scripts \| add_source web-0: a warning$/m);

    const run = await agent.run(["service", "run", "shop", "audit"]);
    match(run.stderr, /^db-0 \| password \[redacted\]\ndb-0 \| a warning$/m);
    deepEqual(await shop.takeLog(), told("auditor-value", "outputs"));
    await Deno.writeTextFile(`${shop.log}.bad`, "");
    const failed = await agent.run(["service", "run", "shop", "admin.check", "-o", "name"]);
    await Deno.remove(`${shop.log}.bad`);
    deepEqual(await shop.takeLog(), told(first, "outputs"));
    match(
      await agent.must("service", "runs", "shop", failed.stdout.trim()),
      /failed[^]*\ndb-0 \| password \[redacted\]\n/,
    );
    equal(await logs("db-0.scripts", "--lines", "1"), "admin.check: [failed: exit code 1]\n");
    equal(await shop.filesWith("$first"), "");
    equal(await shop.filesWith("auditor-value"), "");

    for (const name of ["password", "auditor"]) {
      match((await agent.run(["secret", "remove", name])).stderr, /TRUST_SECRET_IN_USE/);
    }
    await agent.must("service", "delete", "shop");
    deepEqual(await shop.takeLog(), told(first, "remove_source", "delete"));
    await eventually(async () => await shop.filesWith("add_source web-0: a warning") === "");
  }));

Deno.test("a trigger passes a secret to its operation, and the secret must exist and cannot be removed", () =>
  withShop(async (shop, agent) => {
    const triggered = template.replace("service_template:", "policy_types: { Reaction: {} }\n$&") +
      `  policies:
  - react:
      type: Reaction
      targets: [ db ]
      triggers:
        check:
          event: standard.ready
          action:
          - call_operation: { operation: admin.check, inputs: { PASSWORD: { $secret: watcher } } }
`;
    const deploy = await shop.argumentsFor("deploy", triggered);
    match((await agent.run(deploy)).stderr, /TRUST_SECRET_UNKNOWN[^]*"watcher"/);
    await shop.setSecret("watcher", "watcher-value");
    await agent.must(...deploy);
    const [expected] = told("watcher-value", "outputs");
    await eventually(async () => (await Deno.readTextFile(shop.log)).includes(expected));
    await shop.takeLog();
    const logs = (): Promise<string> => agent.must("service", "logs", "shop", "db-0.scripts");
    await eventually(async () => /^admin.check: password \[redacted\]$/m.test(await logs()));
    equal(await shop.filesWith("watcher-value"), "");
    match((await agent.run(["secret", "remove", "watcher"])).stderr, /TRUST_SECRET_IN_USE/);
  }));

Deno.test("a new value reruns setup scripts when their instance restarts, and at no other time", () =>
  withShop(async (shop, agent) => {
    await agent.must(...await shop.argumentsFor("deploy"));
    await shop.takeLog();
    await shop.setSecret("password", first);
    await agent.must("service", "restart", "shop", "web-0");
    const isSetup = (line: string): boolean => line.startsWith("configure");
    deepEqual((await shop.takeLog()).filter(isSetup), [], "the value is the same");

    await shop.setSecret("password", second);
    match(
      await agent.must("why", "shop"),
      /web-0 started with an earlier value of secret "password"/,
    );
    await agent.must(...await shop.argumentsFor("deploy", `${template}description: changed\n`));
    deepEqual(await shop.takeLog(), [], "the program still uses the earlier value");

    await shop.setSecret("password", second, "--restart");
    deepEqual(await shop.takeLog(), told(second, "remove_source", "add_source", "configure"));
    doesNotMatch(await agent.must("why", "shop"), /earlier value/);
  }));

Deno.test("a script that outlives the agent does not expose the earlier value of its secret", () =>
  withShop(async (shop, agent) => {
    await Deno.writeTextFile(`${shop.log}.slow`, "");
    await agent.must(...await shop.argumentsFor("deploy"), "--no-wait");
    await eventually(async () => (await shop.takeLog()).length > 0);
    await shop.setSecret("password", second);
    await agent.stop("SIGKILL");
    await agent.start();
    await Deno.remove(`${shop.log}.slow`);
    const logs = (): Promise<string> => agent.must("service", "logs", "shop", "db-0");
    await eventually(async () => (await logs()).includes("create: "));
    doesNotMatch(await logs(), /\$first/);
    match(await logs(), /create: \[the output is omitted/);
  }));

Deno.test("the log of a talkative script is bounded", () =>
  withShop(async (shop, agent) => {
    const deploy = await shop.argumentsFor("deploy");
    await agent.write(
      "shop/tell.sh",
      "#!/bin/sh\nseq 100000 | sed 's/$/ of a rather long line of output/' | tee /dev/stderr\n",
    );
    await agent.must(...deploy);
    for (let count = 0; count < 8; count++) {
      await agent.must("service", "run", "shop", "admin.check");
    }
    const files = (await shop.filesWith("admin.check: ")).trim().split("\n");
    equal(files.length, 2);
    for (const file of files) ok((await Deno.stat(file)).size <= 512 * 1024);
  }));

Deno.test("the script of a plan passes a secret unchanged", () =>
  withShop(async (shop, agent) => {
    const text = await agent.must(...await shop.argumentsFor("script"));
    const [create] = /^\(\n[^]*?^\)$/m.exec(text)!;
    const show = 'khutulun() { printf "%s\\n\\n" "$3 of $5"; }; env() { printf %s "$PASSWORD"; }';
    const { stdout } = await new Deno.Command("sh", { args: ["-euc", `${show}\n${create}`] })
      .output();
    equal(new TextDecoder().decode(stdout), "password of default\n\n");
  }));

Deno.test("the plan refuses a missing secret, and a secret that a script cannot receive safely", () =>
  withShop(async (shop, agent) => {
    const refusal = async (from: string, to: string): Promise<string> => {
      const { code, stderr } = await agent.run(
        await shop.argumentsFor("plan", template.replace(from, to)),
      );
      ok(code !== 0, `the plan accepts ${to}`);
      return stderr.replaceAll(/\s+/g, " ");
    };
    const call = "{ $secret: password }";
    match(await refusal(call, "{ $secret: other }"), /"db": there is no secret "other"/);
    match(
      await refusal("$secret: auditor", "$secret: other"),
      /"audit": there is no secret "other"/,
    );
    match(await refusal(call, `{ $concat: [ a, ${call} ] }`), /must be the whole input/);
    match(await refusal("PASSWORD:", "PWD:"), /shells do not reserve/);
    match(await refusal(`PASSWORD: ${call}`, "KHUTULUN_SECRETS: A=auditor"), /is reserved/);
  }));
