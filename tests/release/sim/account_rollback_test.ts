/** An account's password follows its server in a rollback, and the server's state blocks no automatic rollback. */
import { deepEqual, doesNotMatch, equal, match, notEqual } from "node:assert/strict";
import { clientDeploy, damageServer, withAccountServer } from "../../support/cli/account_host.ts";
import { ComposeHost } from "../../support/cli/compose_host.ts";
import { accountServer } from "../../support/fixtures/account_server.ts";
import { openStore } from "../../../core/store/mod.ts";
import { instancesOf } from "../../../core/agent/services/state/service_state.ts";

/** Asserts that both replicas of "shop" have started with a password. */
async function assertPassword(cli: ComposeHost, password: string): Promise<void> {
  await cli.host.clock.advance(60_000);
  const files = Object.entries(cli.host.files()).filter(([path]) => path.endsWith("/values.env"));
  deepEqual(files.map(([, text]) => /:(\w+-sesame)@/.exec(text)?.[1]), [password, password]);
  const { stdout } = await cli.succeed("why shop");
  match(stdout, /^shop is ready/);
  doesNotMatch(stdout, /earlier value/);
}

async function failUpdate(cli: ComposeHost, options = {}): Promise<string> {
  const { stderr } = await cli.run(clientDeploy(cli, "shop", { image: "broken:1", ...options }));
  match(stderr, /AGENT_ROLLED_BACK/);
  return stderr.replace(/\s+/g, " ");
}

Deno.test("an automatic rollback keeps the server's new password, and restores other secrets", () =>
  withAccountServer(async (cli) => {
    await cli.succeed(clientDeploy(cli, "shop", { token: "first-token" }));
    const before = cli.pids();
    await cli.succeed("secret set pw --file second");
    const report = await failUpdate(cli, { token: "second-token" });
    await assertPassword(cli, "second-sesame");
    match(report, /earlier value of the secret "shop--/);
    doesNotMatch(report, /earlier value of the secret "shop-account-/);
    deepEqual(cli.filesWith("second-token"), []);
    notEqual(cli.pids()["web-1"], before["web-1"], "its password is no longer accepted");
  }));

Deno.test("an automatic rollback spares the other replica if the password is unchanged", () =>
  withAccountServer(async (cli) => {
    await cli.succeed(clientDeploy(cli, "shop", { token: "first-token" }));
    const before = cli.pids();
    await failUpdate(cli, { token: "second-token" });
    await assertPassword(cli, "first-sesame");
    equal(cli.pids()["web-1"], before["web-1"]);
  }));

Deno.test("an automatic rollback copies the password of an account that the failed version had dropped", () =>
  withAccountServer(async (cli) => {
    await cli.succeed(clientDeploy(cli, "shop"));
    const before = cli.pids();
    await cli.succeed("secret set pw --file second");
    await failUpdate(cli, { account: null });
    await assertPassword(cli, "second-sesame");
    notEqual(cli.pids()["web-1"], before["web-1"], "the failed update had not reached it");
  }));

for (const option of ["", " --restore-secrets"]) {
  Deno.test(`service rollback${option} uses the server's current password`, () =>
    withAccountServer(async (cli) => {
      await cli.succeed(clientDeploy(cli, "shop"));
      await cli.succeed("secret set pw --file second");
      await cli.succeed(clientDeploy(cli, "shop", { image: "web:2" }));
      doesNotMatch((await cli.succeed(`service rollback shop${option}`)).stderr, /SECRET_KEPT/);
      await assertPassword(cli, "second-sesame");

      await cli.succeed(clientDeploy(cli, "shop", { account: null }));
      cli.files.third = "third-sesame";
      await cli.succeed("secret set pw --file third");
      doesNotMatch((await cli.succeed(`service rollback shop${option}`)).stderr, /SECRET_KEPT/);
      await assertPassword(cli, "third-sesame");
    }));
}

Deno.test("undoing a held update gives the server's new password to the replica on hold", () =>
  withAccountServer(async (cli) => {
    await cli.succeed(clientDeploy(cli, "shop"));
    await cli.succeed("secret set pw --file second");
    await cli.succeed(`${clientDeploy(cli, "shop", { image: "web:2" })} --hold`);
    await cli.succeed("service rollback shop");
    await assertPassword(cli, "second-sesame");
  }));

Deno.test("a failed restart updates the copy, and leaves the other replica running", async () => {
  let isCrashing = false;
  await withAccountServer(async (cli) => {
    await cli.succeed(clientDeploy(cli, "shop"));
    const before = cli.pids();
    await cli.succeed("secret set pw --file second");
    isCrashing = true;
    match((await cli.run("service restart shop")).stderr, /AGENT_ROLLED_BACK/);
    isCrashing = false;
    await cli.host.clock.advance(60_000);
    deepEqual(cli.filesWith("first-sesame"), []);
    equal(cli.pids()["web-1"], before["web-1"]);
    match((await cli.succeed("why shop")).stdout, /service restart shop web-1/);
  }, () => isCrashing);
});

const serverFaults: Record<string, (cli: ComposeHost) => unknown> = {
  "is deleted": (cli) => cli.succeed("service delete db --confirm"),
  "is damaged": (cli) => damageServer(cli.host.machine.disk),
  "has lost its password": (cli) => cli.succeed("secret remove pw"),
};

for (const [fault, inject] of Object.entries(serverFaults)) {
  Deno.test(`an automatic rollback returns to an account whose server ${fault}`, () =>
    withAccountServer(async (cli) => {
      await cli.succeed(clientDeploy(cli, "shop"));
      await cli.succeed(
        `${clientDeploy(cli, "shop", { account: null, image: "broken:1" })} --no-wait`,
      );
      await inject(cli);
      await cli.host.clock.advance(120_000);
      match((await cli.succeed("event list shop")).stdout, /rolled-back/);
      match((await cli.succeed("service show shop")).stdout, /db\/main/);
    }));
}

Deno.test("a user's change is refused if it adds an account that is not offered", () =>
  withAccountServer(async (cli) => {
    await cli.succeed(clientDeploy(cli, "shop"));
    await cli.succeed(clientDeploy(cli, "shop", { account: null }));
    cli.files["app.yaml"] = `tosca_definitions_version: tosca_2_0
imports: [{ profile: org.khutulun:1.1 }]
service_template:
  inputs: { account: { type: string, default: wiki } }
  node_templates:
    db: { type: Account, properties: { service: db, name: { $get_input: account }, variable: URL } }
    web: { type: Container, properties: { image: "example.org/web:1" }, requirements: [{ connection: db }] }`;
    await cli.succeed("service deploy app app.yaml");
    match((await cli.run("service update app -i account=wika")).stderr, /Did you mean "wiki"/);
    await cli.succeed("service delete db --confirm");
    match((await cli.run("service rollback shop")).stderr, /AGENT_ACCOUNT/);
  }));

Deno.test("a client fails over although its server is damaged, and a deploy of the client was interrupted", () =>
  ComposeHost.inCluster(async (cli, hosts) => {
    cli.files["db.yaml"] = accountServer;
    await cli.succeed("service deploy db db.yaml");
    await cli.succeed(clientDeploy(cli, "shop", { account: "db/cache" }));
    const ref = { namespace: "default", service: "shop" };
    const writer = { host: "alpha", boot: "test" };
    const store = await cli.host.clock.run(
      openStore({ ...cli.host.ports().ports, root: "/state", writer }),
    );
    const hostsOfWeb = async () =>
      instancesOf(await cli.host.clock.run(store.graph(ref).newest()))
        .filter(({ id, want }) => id.startsWith("web-") && want === "running").map(({ host }) =>
          host
        );
    // A request without a graph makes the failover compile the template.
    const asked = (await cli.host.clock.run(store.asked(ref).newest()))!;
    await cli.host.clock.run(store.asked(ref).write(asked.spec, asked.generation));
    const lost = (await hostsOfWeb()).find((host) => host !== "alpha")!;
    damageServer(hosts.cluster.shared, "");
    await hosts.cluster.powerOff(lost);
    await hosts.pass(120_000);
    equal((await hostsOfWeb()).includes(lost), false);
  }));
