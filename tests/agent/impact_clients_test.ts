/** A change states which accounts, servers and secrets other services lose. */
import { deepEqual, doesNotMatch, equal, match } from "node:assert/strict";
import { clientDeploy } from "../support/cli/account_host.ts";
import {
  entriesOf,
  eventMessages,
  impactOf,
  refusalOf,
  webDeploy,
  withImpactHost,
} from "../support/cli/impact_host.ts";
import { accountServer } from "../support/fixtures/account_server.ts";

const withPasswordsInput = accountServer
  .replace("{ shop: pw, wiki: pw }", "{ $get_input: databases }")
  .replace(
    "  inputs:\n",
    "$&    databases: { type: map, entry_schema: string, default: { shop: pw } }\n",
  );

const used = "AGENT_SERVICE_USED";

function withClient(test) {
  return withImpactHost(async (cli) => {
    cli.files["db.yaml"] = withPasswordsInput;
    await cli.succeed("service deploy db db.yaml");
    await cli.succeed(clientDeploy(cli, "shop"));
    await test(cli);
  });
}

Deno.test("every command that withdraws an account or a server in use needs confirmation", () =>
  withClient(async (cli) => {
    const pids = cli.pids();
    cli.files["renamed.yaml"] = withPasswordsInput.replaceAll("main", "primary");
    cli.files["closed.yaml"] = withPasswordsInput.replace(", external]", "]");
    cli.files["portless.yaml"] = withPasswordsInput.replace(/ +(requirements|sql):.*\n/g, "");
    const account = /Service "shop" loses the account "shop"/;
    const server = /Service "shop" loses the server "main"/;
    for (
      const [command, loss] of [
        ['service update db -i databases={"wiki":"pw"}', account],
        [webDeploy(cli, "db"), account],
        ["service delete db", account],
        ["service delete db --dry-run", account],
        ["eject db", account],
        ["service deploy db renamed.yaml", server],
        ["service deploy db closed.yaml", server],
        ["service deploy db portless.yaml", server],
        ["service scale db main=0", server],
      ]
    ) match(await refusalOf(cli, command, used), loss, command);
    deepEqual([cli.pids(), await eventMessages(cli, "impact")], [pids, []]);

    await cli.succeed('service update db -i databases={"shop":"pw","blog":"pw"}');
    await cli.succeed(clientDeploy(cli, "blog", { account: "db/blog" }));
    match(await refusalOf(cli, "service rollback db", used), /"blog" loses the account "blog"/);
    await cli.succeed("service rollback db --confirm");
    match((await eventMessages(cli, "impact")).join(), /"blog" loses the account "blog"$/);
    // The account is lost only once.
    deepEqual(await impactOf(cli, "service update db -i teams=[]"), []);
  }));

Deno.test("the plan starts with the impact, and lists the inputs that return to their defaults", () =>
  withClient(async (cli) => {
    const wiki = 'service update db -i databases={"wiki":"pw"}';
    deepEqual((await cli.succeed(`${wiki} --dry-run`)).stdout.split("\n").slice(0, 5), [
      'Plan for "db", from generation 2',
      "",
      "Impact, which needs --confirm:",
      '  harm     Service "shop" loses the account "shop"',
      "",
    ]);
    deepEqual(await entriesOf(cli, wiki), [{
      ...{ level: "harm", kind: "account", code: used, client: "shop", account: "shop" },
      ...{ node: "main", message: 'Service "shop" loses the account "shop"' },
    }]);
    await cli.succeed('service update db -i databases={"shop":"pw","wiki":"pw"} -i port=5432');
    const { stdout } = await cli.succeed("service plan db db.yaml");
    match(stdout, /\nImpact: none\nThese inputs return to their defaults: databases\n/);
    match((await cli.succeed("service deploy db db.yaml")).stderr, /defaults: databases\n/);
  }));

Deno.test("another password secret is a harm only for a client that has the current password", () =>
  withClient(async (cli) => {
    await cli.succeed("secret set same --file first");
    await cli.succeed("secret set other --file second");
    const update = (secret) => `service update db -i databases={"shop":"${secret}"}`;
    await cli.succeed(update("same"));
    match(await refusalOf(cli, update("other"), used), /account "shop", whose password changes/);
    await cli.succeed(`${update("other")} --confirm`);
    await cli.succeed("service rollback db");
  }));

Deno.test("a stop, a restart and a new address of a server only warn, and name the client", () =>
  withClient(async (cli) => {
    deepEqual(await impactOf(cli, "service restart db"), [
      'warning: main-0 is the only instance: it is down while it restarts. This interrupts service "shop"',
    ]);
    match(
      (await impactOf(cli, "service update db -i port=5433")).join("\n"),
      /^warning: Service "shop" restarts, because the address of the server "main" changes$/m,
    );
    match(
      (await cli.succeed("service stop db")).stderr,
      /^Warning: Service "shop" depends on the server "main", which stops$/m,
    );
    deepEqual(await impactOf(cli, "service start db"), []);
    await cli.succeed("service delete shop");
    await cli.succeed("service delete db");
  }));

Deno.test("a caller and an event name only the clients in visible namespaces", () =>
  withImpactHost(async (cli) => {
    await cli.succeed(clientDeploy(cli, "team/wiki", { account: "default/db/wiki" }));
    const caller = { role: "admin", name: "ada", from: "10.0.0.9", namespaces: ["default"] };
    for (const command of ["service update db -i teams=[]", "service delete db"]) {
      for (const options of ["", " --dry-run --confirm -o json"]) {
        const { stderr, stdout } = await cli.run(command + options, { caller });
        match(stderr, /A service of another namespace loses the account "wiki"/);
        doesNotMatch(stderr + stdout, /team\/wiki/);
      }
      match(await refusalOf(cli, command, used), /"team\/wiki" loses/);
    }
    await cli.succeed("service delete db --confirm");
    match((await eventMessages(cli, "impact"))[0], /: A service of another namespace loses/);
  }));

Deno.test("secret set warns of the services that use the value, and is never refused", () =>
  withImpactHost(async (cli) => {
    await cli.succeed("secret set token --file first");
    cli.files["app.yaml"] = accountServer.replace("5432", "5433")
      .replace('image: "example.org/db:1"', "$&, secret_values: { TOKEN: token }");
    await cli.succeed("service deploy app app.yaml");
    await cli.succeed("service stop app");
    doesNotMatch((await cli.succeed("secret set token --file first")).stderr, /Warning/);
    match(
      (await cli.succeed("secret set token --file second")).stderr,
      /^Warning: Service "app" uses the secret "token", whose value changes$/m,
    );
    match(await refusalOf(cli, "secret remove token", "TRUST_SECRET_IN_USE"), /read by "app"/);
  }));

Deno.test("apply accepts a folder that drops an account together with its client's need", () =>
  withImpactHost(async (cli) => {
    const write = (databases, clients) => {
      cli.files["site/db.yaml"] = withPasswordsInput;
      const services = { db: { template: "./db.yaml", inputs: { databases } } };
      for (const [name, account] of Object.entries(clients)) {
        clientDeploy(cli, name, { account });
        cli.files[`site/${name}/compose.yaml`] = cli.files["compose.yaml"];
        services[name] = { template: `./${name}` };
      }
      cli.files["site/services.yaml"] = JSON.stringify({ name: "site", services });
    };
    write({ shop: "pw", wiki: "pw" }, { shop: "db/shop", wiki: "db/wiki" });
    await cli.succeed("apply site --yes");

    write({ wiki: "pw" }, { shop: "db/shop", wiki: "db/wiki" });
    match(await refusalOf(cli, "apply site --yes", used), /Nothing was changed/);
    match((await cli.succeed("apply site --dry-run")).stdout, /harm +Service "shop" loses/);
    // The client changes too, but keeps its account.
    cli.files["site/shop/compose.yaml"] = cli.files["site/shop/compose.yaml"].replace(
      "web:1",
      "web:2",
    );
    match(await refusalOf(cli, "apply site --yes", used), /failed: db/);

    write({ wiki: "pw" }, { shop: null, wiki: "db/wiki" });
    await cli.succeed("apply site --yes");
    write({ other: "pw" }, { shop: null });
    await cli.succeed("apply site --yes --prune");
    match((await cli.succeed("apply site --yes --prune")).stdout, /No changes/);
    equal((await eventMessages(cli, "impact")).length, 0);
  }));

Deno.test("a client cannot be deployed under the name of its own server", () =>
  withImpactHost(async (cli) => {
    const command = `${clientDeploy(cli, "db")} --confirm`;
    match(await refusalOf(cli, command, "AGENT_ACCOUNT"), /client of "db" under the name "db"/);
  }));

Deno.test("a list of subnets in open_to locks out the containers of the server's own host", () =>
  withImpactHost(async (cli) => {
    const update = (openTo) => {
      cli.files["db.yaml"] = accountServer.replace(
        "{ port: { $get_input: port }",
        `$&, open_to: [${openTo}]`,
      );
      return "service deploy db db.yaml --no-wait";
    };
    await cli.succeed(clientDeploy(cli, "shop"));
    match(
      await refusalOf(cli, update("10.0.5.0/24"), used),
      /no longer admits containers on host "alpha"/,
    );
    await cli.succeed(update("connections, 10.0.5.0/24"));
  }));

Deno.test("another URL of an account in use is a warning", () =>
  withClient(async (cli) => {
    const command = "service update db -i url=sql://{password}@{endpoint}/two";
    match(
      (await cli.succeed(command)).stderr,
      /^Warning: Service "shop" keeps the old URL of the account "shop"/m,
    );
    deepEqual(await impactOf(cli, "service rollback db"), []);
  }));
