/** The status of a client reports an outdated password, and an account or server that is gone. */
import { deepEqual, doesNotMatch, equal, match, notEqual } from "node:assert/strict";
import { clientDeploy, damageServer, withAccountServer } from "../support/cli/account_host.ts";
import type { ComposeHost } from "../support/cli/compose_host.ts";
import { accountServer } from "../support/fixtures/account_server.ts";

/** Returns the distinct phases that the views report for a service. */
async function phasesOf(cli: ComposeHost, namespace: string, service: string): Promise<string[]> {
  await cli.host.clock.advance(30_000);
  const { handlers } = cli.agent;
  const read = async () => {
    const listed = [
      ...await handlers.services.list(namespace),
      ...(await handlers.cluster()).services,
    ].filter(({ ref }) => ref.namespace === namespace && ref.service === service);
    return [
      ...listed.map(({ phase }) => phase),
      (await handlers.why(service, namespace)).phase,
      (await handlers.services.get({ namespace, service })).phase,
      (await handlers.board()).services.find(({ name }) => name === service)!.phase ?? "ready",
    ];
  };
  return [...new Set(await cli.host.clock.run(read()))];
}

Deno.test("secret set, secret show and why name the clients with an outdated password", () =>
  withAccountServer(async (cli) => {
    await cli.succeed(clientDeploy(cli, "shop"));
    await cli.succeed(clientDeploy(cli, "team/wiki", { account: "default/db/wiki" }));
    await cli.succeed(clientDeploy(cli, "other", { account: "db/cache" }));
    deepEqual(await phasesOf(cli, "default", "shop"), ["ready"]);
    match((await cli.succeed("secret show pw")).stderr, /current copy.*: shop, team\/wiki\n$/);
    for (const command of ["secret set pw --file second --restart", "secret show pw"]) {
      match(
        (await cli.succeed(command)).stderr,
        /earlier password.*\n {2}khutulun service deploy shop\n {2}khutulun service deploy team\/wiki\n$/,
      );
    }
    const { stdout } = await cli.succeed("why shop");
    doesNotMatch(stdout, /up to date/);
    match(stdout, /account "shop" of service "db".*\nfix: khutulun service deploy shop\n/);

    deepEqual(await phasesOf(cli, "default", "shop"), ["degraded"]);
    deepEqual(await phasesOf(cli, "default", "other"), ["ready"]);

    await cli.succeed("service deploy shop");
    deepEqual(await phasesOf(cli, "default", "shop"), ["ready"]);
    match((await cli.succeed("why shop")).stdout, /is up to date/);
    deepEqual(JSON.parse((await cli.succeed("secret show pw -o json")).stdout).clients, [
      { ref: { namespace: "default", service: "shop" } },
      { ref: { namespace: "team", service: "wiki" }, isOutdated: true },
    ]);
    doesNotMatch(cli.output, /sesame/);
  }));

Deno.test("a caller sees only the names of the clients in its namespaces", () =>
  withAccountServer(async (cli) => {
    await cli.succeed(clientDeploy(cli, "shop"));
    await cli.succeed(clientDeploy(cli, "team/wiki", { account: "default/db/wiki" }));
    await cli.succeed("secret set pw --file second");
    const { secrets } = cli.agent.handlers.trust;
    const [view] = await cli.host.clock.run(secrets("default", { namespaces: ["default"] }));
    deepEqual(view.clients, [
      { ref: { namespace: "default", service: "shop" }, isOutdated: true },
      { isOutdated: true },
    ]);
  }));

Deno.test("a damaged server blocks no secret command, and no status of its client", () =>
  withAccountServer(async (cli) => {
    await cli.succeed(clientDeploy(cli, "team/wiki", { account: "default/db/wiki" }));
    damageServer(cli.host.machine.disk);
    await cli.succeed("secret show pw");
    await cli.succeed("service list -n team");
    await cli.succeed("why wiki -n team");
  }));

const serverChanges: Record<string, readonly [template: string, cause: RegExp]> = {
  "withdraws the account": [accountServer.replace("shop: pw, ", ""), /no longer offers.*"shop"/],
  "renames its node": [accountServer.replaceAll("main", "primary"), /"primary"/],
};

for (const [change, [template, cause]] of Object.entries(serverChanges)) {
  Deno.test(`a client is degraded while its server ${change}`, () =>
    withAccountServer(async (cli) => {
      await cli.succeed(clientDeploy(cli, "shop"));
      const pids = () => [cli.pids()["web-0"], cli.pids()["web-1"]];
      const before = pids();
      cli.files["changed.yaml"] = template;
      await cli.succeed("service deploy db changed.yaml --confirm");
      deepEqual(await phasesOf(cli, "default", "shop"), ["degraded"]);
      const { stdout } = await cli.succeed("why shop");
      match(stdout, cause);
      match(stdout, /\nfix: /);
      doesNotMatch(stdout, /up to date/);
      match((await cli.succeed("cluster status")).stdout, /is degraded[^]*One problem[^]*fix: /);

      await cli.succeed("service deploy db db.yaml --confirm");
      deepEqual(await phasesOf(cli, "default", "shop"), ["ready"]);
      deepEqual((await cli.host.clock.run(cli.agent.handlers.board())).causes, []);
      deepEqual(pids(), before);
    }));
}

Deno.test("a client without its account can be restarted, and deployed with another account", () =>
  withAccountServer(async (cli) => {
    await cli.succeed(clientDeploy(cli, "shop"));
    cli.files["changed.yaml"] = accountServer.replace("shop: pw, ", "");
    await cli.succeed("service deploy db changed.yaml --confirm");
    match((await cli.succeed("service list")).stdout, /shop .*degraded.*Cannot connect/);
    match((await cli.succeed("cluster status")).stdout, /no longer offers the account "shop"/);
    await cli.succeed("service restart shop");
    await cli.succeed(clientDeploy(cli, "shop", { account: "db/wiki" }));
    deepEqual(await phasesOf(cli, "default", "shop"), ["ready"]);
  }));

Deno.test("a client is degraded while its grant or its server is gone", () =>
  withAccountServer(async (cli) => {
    await cli.succeed(clientDeploy(cli, "team/wiki", { account: "default/db/wiki" }));
    const before = cli.pids()["web-0"];
    for (const change of ["service update db -i teams=[]", "service delete db"]) {
      await cli.succeed(`${change} --confirm`);
      deepEqual(await phasesOf(cli, "team", "wiki"), ["degraded"], change);
      await cli.succeed("service deploy db db.yaml");
      deepEqual(await phasesOf(cli, "team", "wiki"), ["ready"], change);
    }
    equal(cli.pids()["web-0"], before);
  }));

Deno.test("a connection to an empty service name is refused, and the agent keeps running", () =>
  withAccountServer(async (cli) => {
    cli.files["app.yaml"] = `tosca_definitions_version: tosca_2_0
imports: [{ profile: org.khutulun:1.1 }]
service_template:
  node_templates:
    db: { type: Elsewhere, properties: { service: "", node: main } }
    web: { type: Container, properties: { image: "example.org/web:1" }, requirements: [{ connection: db }] }`;
    notEqual((await cli.run("service deploy app app.yaml")).code, 0);
    doesNotMatch((await cli.succeed("service list")).stdout, /app/);
  }));

Deno.test("a client waits for a server without replicas, and its plan names that cause", () =>
  withAccountServer(async (cli) => {
    await cli.succeed(clientDeploy(cli, "shop"));
    await cli.succeed("service scale db main=0 --confirm");
    const { stderr } = await cli.succeed("service deploy shop --dry-run");
    match(stderr, /AGENT_ELSEWHERE[^]*no replica[^]*khutulun service scale db main=COUNT/);
    doesNotMatch(stderr, /AGENT_VALUE_WRONG/);
    await cli.succeed(`${clientDeploy(cli, "late")} --no-wait`);
    notEqual((await phasesOf(cli, "default", "late"))[0], "ready");

    await cli.succeed("service scale db main=1");
    for (const client of ["shop", "late"]) {
      deepEqual(await phasesOf(cli, "default", client), ["ready"]);
    }
  }));
