/** A compose service gets the URL of an account that another service offers. */
import { deepEqual, doesNotMatch, equal, match, notEqual } from "node:assert/strict";
import { ComposeHost } from "../support/cli/compose_host.ts";
import { accountServer as server } from "../support/fixtures/account_server.ts";

function withServer(test) {
  return ComposeHost.with(async (it) => {
    Object.assign(it.files, { "db.yaml": server, one: "open/ses@me\n", two: "second-sesame" });
    await it.succeed("secret set pw --file one");
    await it.succeed("service deploy db db.yaml");
    const deploy = (service, account) => {
      it.files["compose.yaml"] =
        `services: { web: { image: "example.org/web:1", environment: { URL: local }, x-khutulun: { connect: { URL: ${account} } } } }`;
      return it.run(`service deploy ${service} compose.yaml`);
    };
    const values = () =>
      Object.entries(it.host.files()).filter(([path]) => path.endsWith("/values.env")).map((
        [, text],
      ) => text.trim());
    await test(it, deploy, values);
    doesNotMatch(it.output, /ses(@|%40)me|second-sesame/);
  });
}

Deno.test("the URL has the escaped password, and a deploy of the same files adopts a new password or URL", () =>
  withServer(async (it, deploy, values) => {
    equal((await deploy("shop", "db/shop")).code, 0, it.output);
    deepEqual(values(), ['URL="sql://shop:open%2Fses%40me@10.0.0.1:5432/one"']);
    match((await deploy("shop", "db/shop")).stdout, /unchanged|up to date/);
    await it.succeed("secret set pw --file two");
    await deploy("shop", "db/shop");
    deepEqual(values(), ['URL="sql://shop:second-sesame@10.0.0.1:5432/one"']);
    await it.succeed("service update db -i url=sql://{password}@{endpoint}/two");
    match((await deploy("shop", "db/shop")).stdout + it.output.slice(-400), /web-0/);
    deepEqual(values(), ['URL="sql://second-sesame@10.0.0.1:5432/two"']);
  }));

Deno.test("an account without a password needs no secret, and a typo changes nothing", () =>
  withServer(async (it, deploy, values) => {
    for (
      const [account, message] of [["db/shpo", /Did you mean "shop"/], [
        "bd/shop",
        /no such service/,
      ], ["db", /SERVICE\/ACCOUNT/]]
    ) {
      const { code, stderr } = await deploy("shop", account);
      notEqual(code, 0);
      match(stderr, message);
    }
    equal((await deploy("shop", "db/cache")).code, 0, it.output);
    deepEqual(values(), []);
    match(Object.values(it.host.files()).join(), /URL=redis:\/\/10\.0\.0\.1:5432/);
  }));

Deno.test("another namespace gets only the granted account, until the grant ends", () =>
  withServer(async (it, deploy, values) => {
    for (
      const [service, account] of [["team/a", "db/shop"], ["team/a", "missing/wiki"], [
        "other/a",
        "db/wiki",
      ]]
    ) {
      match((await deploy(service, `default/${account}`)).stderr, /No such account is granted/);
    }
    equal((await deploy("team/db", "default/db/wiki")).code, 0, it.output);
    deepEqual(values(), ['URL="sql://wiki:open%2Fses%40me@10.0.0.1:5432/one"']);
    match((await it.run("service delete db")).stderr, /AGENT_SERVICE_USED[^]*team\/db/);
    match(
      (await it.run("service update db -i teams=[]")).stderr,
      /"team\/db" loses the account "wiki"/,
    );
    await it.succeed("service update db -i teams=[] --confirm");
    match((await it.run("why db -n team")).stdout, /no such account is granted/i);
  }));

Deno.test("a confined namespace can use an account, but only through a plain connection", () =>
  withServer(async (it) => {
    await it.succeed("namespace confine team");
    const plan = (node, relationship) => {
      it.files["app.yaml"] = `${server.split("  inputs:")[0]}  node_templates:
    db: ${node}
    web:
      type: Container
      properties: { image: "example.org/web:1", service_user: true }
      requirements: [{ connection: { node: db, relationship: ${relationship} } }]`;
      return it.run("service plan team/app app.yaml");
    };
    const account =
      "{ type: Account, properties: { service: default/db, name: wiki, variable: URL } }";
    equal((await plan(account, "Connection")).stderr, "");
    match((await plan(account, "Trusted")).stderr, /plain connection/);
    match(
      (await plan(
        "{ type: Elsewhere, properties: { service: default/db, node: main } }",
        "Connection",
      )).stderr,
      /PLAN_CONFINED/,
    );
  }));

Deno.test("an offer cannot name a secret by a path", () =>
  withServer(async (it, deploy) => {
    it.files["db.yaml"] = server.replace("shop: pw", "shop: ../default/pw");
    await it.succeed("service deploy db db.yaml");
    match((await deploy("shop", "db/shop")).stderr, /not the name of a secret/);
  }));

Deno.test("a client that gets a new address has neither drifted nor exited", () =>
  withServer(async (it, deploy) => {
    await deploy("shop", "db/cache");
    await it.succeed("service update db -i port=5433");
    await it.host.clock.advance(60_000);
    match(Object.values(it.host.files()).join(), /URL=redis:\/\/10\.0\.0\.1:5433/);
    doesNotMatch((await it.succeed("event list shop")).stdout, /drifted|exited/);
  }));

Deno.test("a new client is refused until the node that creates the accounts is ready", () =>
  withServer(async (it, deploy) => {
    await deploy("shop", "db/shop");
    it.files["db.yaml"] = server.replace("passwords:", "created_by: logins, passwords:")
      .replace(
        "  policies:",
        `    logins: { type: Container, properties: { image: "example.org/db:1" } }\n  policies:`,
      );
    await it.succeed("service deploy db db.yaml");
    await it.succeed("service stop db logins");
    match(
      (await deploy("wiki", "db/wiki")).stderr,
      /"logins", which creates the accounts, is not ready/,
    );
    equal((await deploy("shop", "db/shop")).code, 0, it.output);
    await it.succeed("service start db logins");
    equal((await deploy("wiki", "db/wiki")).code, 0, it.output);
  }));
