/** A change states which sites end, open further or lose their front, across all services. */
import { deepEqual, match } from "node:assert/strict";
import { impactOf, refusalOf, webDeploy, withImpactHost } from "../support/cli/impact_host.ts";

const sitesDeploy = (cli, service, ...sites) => webDeploy(cli, service, { "x-sites": sites });
const admin = { site: "a.example.org/admin", allow: ["10.9.0.0/24"] };
/** Omits the downtime, which depends on the moment at which a replica becomes ready. */
const routingImpactOf = async (cli, command) =>
  (await impactOf(cli, command)).filter((line) => !/only instance|start the new/.test(line));

function withFront(test) {
  return withImpactHost(async (cli) => {
    await cli.succeed("service deploy front front.yaml -i address=192.0.2.10/24");
    await cli.succeed(sitesDeploy(cli, "www", "a.example.org"));
    await test(cli);
  });
}

Deno.test("a restricted path must not fall to the public site of another service", () =>
  withFront(async (cli) => {
    await cli.succeed(sitesDeploy(cli, "admin", "b.example.org"));
    await cli.succeed(sitesDeploy(cli, "admin", admin));
    const moved = sitesDeploy(cli, "admin", { ...admin, site: "c.example.org" });
    for (
      const command of [moved, "service delete admin", "eject admin", "service rollback admin"]
    ) {
      match(await refusalOf(cli, command, "PLAN_SITE_PUBLIC"), /a\.example\.org of service "www"/);
    }
    deepEqual(await impactOf(cli, "service delete admin"), [
      'harm: The site a.example.org/admin becomes public, through a.example.org of service "www"',
    ]);
    const below = sitesDeploy(cli, "www", "a.example.org", "a.example.org/admin/x");
    match(await refusalOf(cli, below, "PLAN_SITE_PUBLIC"), /"a.example.org\/admin\/x" becomes/);

    await cli.succeed("service stop admin --no-wait");
    await cli.succeed("service delete www");
    match((await cli.succeed("service delete admin")).stderr, /site a.example.org\/admin ends/);
  }));

Deno.test("the loss of the last front or of its floating address needs confirmation", () =>
  withFront(async (cli) => {
    const loss = /Service "www" loses the last front for a\.example\.org/;
    for (
      const command of [
        webDeploy(cli, "front"),
        "service delete front",
        "service scale front proxy=0",
      ]
    ) {
      match(await refusalOf(cli, command, "AGENT_SERVICE_USED"), loss, command);
    }
    const address = 'Service "www" loses the floating address 192.0.2.10 for a.example.org';
    const forgotten = "service deploy front front.yaml";
    deepEqual((await impactOf(cli, forgotten))[0], `harm: ${address}`);
    match(await refusalOf(cli, forgotten, "AGENT_SERVICE_USED"), /input "address"/);
    deepEqual(
      (await impactOf(cli, `${forgotten} -i address=192.0.2.11/24`))[0],
      `warning: ${address}, which 192.0.2.11 replaces`,
    );
    deepEqual(await impactOf(cli, "service stop front"), [
      'warning: Service "www" depends on the last front for a.example.org, which stops',
      'warning: Service "www" depends on the floating address 192.0.2.10 for a.example.org, which stops',
    ]);
    await cli.succeed("service deploy edge front.yaml");
    deepEqual(await impactOf(cli, "service delete front"), [`harm: ${address}`]);
    await cli.succeed("service update edge -i address=192.0.2.10/24");
    await cli.succeed("service delete front");
  }));

Deno.test("a removed site and a port that opens further are warnings", () =>
  withFront(async (cli) => {
    const misspelt = webDeploy(cli, "www", { "x-site": ["a.example.org"] });
    deepEqual(await routingImpactOf(cli, misspelt), ["warning: The site a.example.org ends"]);
    await cli.succeed(webDeploy(cli, "cache", { ports: ["127.0.0.1:6379:6379"] }));
    match(
      (await cli.succeed(webDeploy(cli, "cache", { ports: ["6379:6379"] }))).stderr,
      /^Warning: The new port "redis" of web opens to everyone$/m,
    );
    deepEqual(
      await routingImpactOf(cli, webDeploy(cli, "cache", { ports: ["127.0.0.1:6379:6379"] })),
      [],
    );
    deepEqual(await impactOf(cli, sitesDeploy(cli, "new", "new.example.org")), []);
  }));

Deno.test("a front that trusts every proxy is a warning", () =>
  withFront(async (cli) => {
    const trusting = (subnet) =>
      impactOf(cli, `service update front -i trusted_proxies=[${subnet}]`);
    deepEqual(await trusting("10.0.0.0/8"), []);
    match((await trusting("0.0.0.0/0")).join(), /^warning: .* anyone can pass the allow list/);
  }));
