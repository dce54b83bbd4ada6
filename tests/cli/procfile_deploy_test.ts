/** An imported Procfile, from its first deploy to a later release. */
import { doesNotMatch, equal, match } from "node:assert/strict";
import { ComposeHost } from "../support/cli/compose_host.ts";

const template = `tosca_definitions_version: tosca_2_0
imports: [{ profile: "org.khutulun:1.1" }]
service_template:
  inputs: { site: { type: string } }
  node_templates:
    web: { type: Container, properties: { image: example.org/web:1, secret_values: { KEY: SECRET } } }
  outputs: { site: { type: string, value: { $get_input: site } } }
`;

Deno.test("a missing secret of an env file suggests --env-file, and an update keeps the site", async () => {
  await ComposeHost.with(async (cluster) => {
    const deploy = "service deploy shop shop.yaml -i site=example.org";
    cluster.files["shop.yaml"] = template.replace("SECRET", "other");
    doesNotMatch((await cluster.run(deploy)).stderr, /--env-file/);
    cluster.files["shop.yaml"] = template.replace("SECRET", "shop--key");
    match((await cluster.run(deploy)).stderr, /TRUST_SECRET_UNKNOWN[^]*KEY.*--env-file/);

    cluster.files[".env"] = "KEY=first-value\n";
    await cluster.succeed(`${deploy} --env-file .env`);
    const before = JSON.stringify(cluster.pids());
    cluster.files[".env"] = "KEY=second-value\n";
    await cluster.succeed("service update shop shop.yaml --env-file .env");
    equal((await cluster.succeed("service output shop site")).stdout, "example.org\n");
    equal(JSON.stringify(cluster.pids()) === before, false);
  });
});
