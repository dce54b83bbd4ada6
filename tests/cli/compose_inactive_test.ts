/** A compose service without replicas blocks no deploy. */
import { doesNotMatch, match } from "node:assert/strict";
import { withImpactHost } from "../support/cli/impact_host.ts";

const inactiveForms = [{ profiles: ["ops"] }, { deploy: { replicas: 0 } }];
const admin = { site: "a.example.org/admin", port: 81, allow: ["10.9.0.0/24"] };
const backup = { backup: { to: "/mnt/backup", before: ["true"] } };

/** Writes a project with the services `web` and `ops`, and returns the command that deploys the project. */
function deployOf(cli, ops, web = {}) {
  const common = { image: "example.org/web:1", restart: "always" };
  cli.files["shop/compose.yaml"] = JSON.stringify({
    services: { web: { ...common, ...web }, ops: { ...common, ...ops } },
    volumes: { data: {} },
    networks: { own: {} },
  });
  return "service deploy shop shop/compose.yaml";
}

Deno.test("compose: no setting of a service without replicas causes a problem", () =>
  withImpactHost(async (cli) => {
    await cli.succeed("service deploy front front.yaml");
    const cases = [
      [{ "x-sites": [admin] }],
      [{ "x-sites": [admin], network_mode: "service:web" }],
      [{ ports: ["8081:80"], networks: ["own"], depends_on: ["web"] }],
      [{ volumes: ["data:/d"], "x-khutulun": backup }],
      [{ volumes: ["data:/d"], "x-khutulun": backup }, { volumes: ["data:/d"] }],
      [{ "x-khutulun": { connect: { URL: "db/unknown" }, schedule: "daily" }, restart: "no" }],
      [{ healthcheck: { test: ["CMD", "true"] } }, {
        depends_on: { ops: { condition: "service_healthy", required: false } },
      }],
    ];
    for (const [ops, web] of cases) {
      for (const form of inactiveForms) {
        const command = `${deployOf(cli, { ...ops, ...form }, web)} --dry-run`;
        const { stdout, stderr } = await cli.succeed(command);
        doesNotMatch(stderr, /PLAN_|AGENT_/, JSON.stringify(ops));
        doesNotMatch(stdout, /\+ ops/, JSON.stringify(ops));
      }
    }
  }));

Deno.test("compose: the input of a profile activates the sites and accounts of its service", () =>
  withImpactHost(async (cli) => {
    await cli.succeed("service deploy front front.yaml");
    deployOf(cli, {
      ...{ profiles: ["ops"], network_mode: "service:web", "x-sites": [admin] },
      "x-khutulun": { connect: { URL: "db/shop" } },
    });
    cli.files["shop.yaml"] = (await cli.succeed("import shop/compose.yaml --to -")).stdout;
    const plan = async (count) =>
      (await cli.succeed(`service plan shop shop.yaml -i ops=${count}`)).stdout;
    doesNotMatch(await plan(0), /ops-(site-)?0/);
    match(await plan(1), /\+ ops-0[^]*\+ ops-site-0|\+ ops-site-0[^]*\+ ops-0/);
  }));
