/** Tests the secrets that come with a deploy request, with a template that names them. */
import { deepEqual, equal, notEqual, rejects } from "node:assert/strict";
import type { DeployRequest } from "../../core/agent/mod.ts";
import { ComposeHost } from "../support/cli/compose_host.ts";
import { uploadOf } from "../support/simulation/simulated_host.ts";

const template = (image = "registry.example.org/app:1") =>
  `tosca_definitions_version: tosca_2_0
imports: [ { profile: "org.khutulun:1.1" } ]
service_template:
  node_templates:
    db: { type: Container, properties: { image: ${image}, secret_values: { PASSWORD: shop-db } } }
    cache: { type: Container, properties: { image: registry.example.org/app:1 } }
    nightly:
      type: Container
      properties: { image: registry.example.org/app:1, schedule: "03:00", secrets: { FILE: shop-db } }
`;

const secret = { namespace: "default", name: "shop-db" };

function requestOf(password: string, text = template()): Omit<DeployRequest, "ref"> {
  return {
    template: { upload: uploadOf({ "service.yaml": text }) },
    secrets: { "shop-db": btoa(password) },
  };
}

async function deploy(cluster: ComposeHost, body: object, name = "shop") {
  const path = { namespace: "default", name };
  const answer = await cluster.call((api) => api.call("deploy", { path, body }));
  await cluster.host.clock.advance(30_000);
  return answer;
}

async function storedValue(cluster: ComposeHost): Promise<string> {
  return atob((await cluster.call((api) => api.call("revealSecret", { path: secret }))).base64);
}

Deno.test("a deploy stores the changed secrets of its request, and restarts only their readers", async () => {
  await ComposeHost.with(async (cluster) => {
    const path = { namespace: "default", name: "shop" };
    const plan = (password: string) =>
      cluster.call((api) => api.call("plan", { path, body: requestOf(password) }));
    const list = () => cluster.call((api) => api.call("secrets", { query: {} }));
    const first = await plan("first-value");
    deepEqual([first.problems, first.secrets], [[], [{ name: "shop-db", change: "create" }]]);
    deepEqual(await list(), []);

    await deploy(cluster, requestOf("first-value"));
    const before = cluster.pids();
    deepEqual(Object.keys(before).sort(), ["cache-0", "db-0"]);
    equal((await deploy(cluster, requestOf("first-value"))).changed, false);
    equal((await list())[0].generation, 1);

    const { service, isUpToDate } = await plan("second-value");
    deepEqual([isUpToDate, service.changes.find(({ id }) => id === "db-0")?.reasons], [
      undefined,
      ['secret "shop-db" has a new value'],
    ]);
    await rejects(deploy(cluster, requestOf("second-value", template("[]"))));
    equal(await storedValue(cluster), "first-value", "plans and refused deploys store nothing");

    await deploy(cluster, requestOf("second-value"));
    notEqual(cluster.pids()["db-0"], before["db-0"]);
    equal(cluster.pids()["cache-0"], before["cache-0"]);
    deepEqual(
      Object.keys(cluster.pids()).sort(),
      ["cache-0", "db-0"],
      "the scheduled job does not run",
    );
    equal((await deploy(cluster, requestOf("second-value"))).changed, false);
    deepEqual(
      cluster.filesWith("second-value").filter((file) =>
        !/^\/(run\/khutulun\/secrets|own\/boot)\//.test(file)
      ),
      [],
    );

    // The state after a deploy that stored the secret, and was interrupted before it wrote its generation.
    const { "db-0": outdated } = cluster.pids();
    await cluster.succeed("secret set shop-db", { stdin: "third-value" });
    await deploy(cluster, requestOf("third-value"));
    notEqual(cluster.pids()["db-0"], outdated);
    equal((await deploy(cluster, requestOf("third-value"))).changed, false);
  });
});

Deno.test("a deploy replaces a secret that is not its own only after confirmation, and a purge removes only its own", async () => {
  await ComposeHost.with(async (cluster) => {
    const isRefused = (why: RegExp) => (error: { problems: { code: string; why: string }[] }) =>
      error.problems[0].code === "PLAN_SECRET_REPLACED" && why.test(error.problems[0].why);
    await cluster.succeed("secret set shop-db", { stdin: "set-by-hand" });
    await rejects(deploy(cluster, requestOf("from-a-file")), isRefused(/"secret set"/));
    await deploy(cluster, requestOf("set-by-hand"));
    await cluster.succeed("service delete shop --purge");
    equal(await storedValue(cluster), "set-by-hand");

    await deploy(cluster, { ...requestOf("from-a-file"), confirm: true });
    await deploy(cluster, { template: requestOf("").template }, "reports");
    await rejects(
      deploy(cluster, requestOf("another-one")),
      isRefused(/read by service "reports"/),
    );
    await cluster.succeed("service delete shop --purge");
    equal(await storedValue(cluster), "from-a-file");

    await cluster.succeed("service delete reports");
    await deploy(cluster, requestOf("another-one"));
    await cluster.succeed("service delete shop");
    equal(await storedValue(cluster), "another-one", "data that is set aside keeps its password");
    await deploy(cluster, requestOf("another-one"));
    await cluster.succeed("service delete shop --purge");
    deepEqual(await cluster.call((api) => api.call("secrets", { query: {} })), []);
  });
});
