import { deepEqual, doesNotMatch, equal, match, notEqual, ok } from "node:assert/strict";
import { ComposeHost } from "../support/cli/compose_host.ts";

const compose = `services:
  db:
    image: registry.example.org/db:1
    volumes:
      - data:/var/lib/db
  web:
    image: registry.example.org/web:\${TAG:-1}
    depends_on: [db]
    volumes:
      - ./conf/web.conf:/etc/web.conf:ro
volumes:
  data: {}
`;

function writeShop({ files }: ComposeHost): void {
  files["shop/compose.yaml"] = compose;
  files["shop/conf/web.conf"] = "workers 2\n";
}

/** Returns the image in the unit of web-0. */
function webImage({ host }: ComposeHost): string | undefined {
  const [, unit] = Object.entries(host.files()).find(([path]) => /web-0\.container$/.test(path))!;
  return /web[:-](\d+)/.exec(/^Image=.*/m.exec(unit)![0])?.[1];
}

Deno.test("compose: a file or its folder is deployed directly, and every edit takes effect", async () => {
  await ComposeHost.with(async (cluster) => {
    writeShop(cluster);
    const plan = await cluster.succeed("service plan shop shop/compose.yaml");
    match(plan.stdout, /^Plan for "shop", a new service/);
    const first = await cluster.succeed("service deploy shop shop/compose.yaml");
    deepEqual([[...first.written.keys()], Object.keys(cluster.pids()).sort()], [[], [
      "db-0",
      "web-0",
    ]]);
    for (const path of ["shop/compose.yaml", "shop", "./shop/", "/home/ann/shop"]) {
      match((await cluster.succeed(`service deploy shop ${path}`)).stdout, /^No changes/, path);
    }
    cluster.files["shop/compose.yaml"] = `# Our shop\n${compose}`;
    match((await cluster.succeed("service deploy shop shop")).stdout, /^No changes/);
    const { "db-0": db } = cluster.pids();

    cluster.files["shop/.env"] = "TAG=2\n";
    await cluster.succeed("service deploy shop shop");
    equal(webImage(cluster), "2");
    await cluster.succeed("service deploy shop shop", { env: { TAG: "3" } });
    equal(webImage(cluster), "3", "the shell overrides .env");
    await cluster.succeed("service deploy shop shop --input TAG=4", { env: { TAG: "3" } });
    equal(webImage(cluster), "4", "--input overrides the shell");
    cluster.files["prod.env"] = "TAG=5\n";
    await cluster.succeed("service deploy shop shop --env-file prod.env");
    equal(webImage(cluster), "5");

    // A stored input neither hides a later edit, nor fails after the variable is gone.
    await cluster.succeed("service deploy shop --input TAG=6");
    await cluster.succeed("service update shop shop");
    equal(webImage(cluster), "2");
    await cluster.succeed("service deploy shop --input TAG=6");
    cluster.files["shop/compose.yaml"] = compose.replace("${TAG:-1}", "7");
    await cluster.succeed("service update shop shop");
    equal(webImage(cluster), "7");

    const override = (tag: number) =>
      `services: { web: { image: "registry.example.org/web:${tag}" } }`;
    cluster.files["shop/compose.override.yaml"] = override(8);
    await cluster.succeed("service deploy shop shop/compose.yaml");
    equal(webImage(cluster), "8");
    cluster.files["shop/prod.yaml"] = override(9);
    await cluster.succeed("service deploy shop shop/compose.yaml --compose-file shop/prod.yaml");
    equal(webImage(cluster), "9");
    equal(cluster.pids()["db-0"], db, "the database is never restarted");
    notEqual(
      (await cluster.run("service update other shop")).code,
      0,
      "an update creates no service",
    );
  });
});

Deno.test("compose: moving to the imported template and back restarts nothing, and keeps the data", async () => {
  await ComposeHost.with(async (cluster) => {
    writeShop(cluster);
    cluster.files["shop/compose.yaml"] = compose.replace(
      "[db]",
      "{ migrate: { condition: service_completed_successfully } }",
    )
      .replace(
        "services:\n",
        `$&  migrate: { build: migrate, volumes: ["./conf/web.conf:/web.conf:ro"] }\n`,
      );
    cluster.files["shop/migrate/Dockerfile"] = "FROM registry.example.org/db:1\n";
    await cluster.succeed("service deploy shop shop/compose.yaml");
    const listData = async () =>
      JSON.parse((await cluster.succeed("data list shop -o json")).stdout)
        .map(({ path }: { path: string }) => path);
    const [pids, data] = [cluster.pids(), await listData()];
    equal(data.length, 1);
    const row = `${data[0]}/row`;
    cluster.host.machine.disk.writeNew(row, new TextEncoder().encode("an order"), 0o600);

    const imported = await cluster.succeed("import shop/compose.yaml --to tosca/shop.yaml");
    match(imported.stdout, /deploy it directly: khutulun service deploy shop shop\/compose.yaml\n/);
    cluster.files["tosca/shop.yaml"] = imported.written.get("tosca/shop.yaml")!;
    match(cluster.files["tosca/shop.yaml"], /\.\.\/shop\/conf\/web\.conf/);
    for (const path of ["tosca/shop.yaml", "shop/compose.yaml"]) {
      doesNotMatch((await cluster.succeed(`service plan shop ${path}`)).stdout, /restart|down/);
      await cluster.succeed(`service deploy shop ${path}`);
      await cluster.host.clock.advance(60_000);
      equal(
        JSON.parse((await cluster.succeed("job history shop migrate -o json")).stdout).length,
        1,
      );
      deepEqual([cluster.pids(), await listData(), cluster.host.files()[row]], [
        pids,
        data,
        "an order",
      ]);
    }
  });
});

Deno.test("compose: an unsupported setting refuses the deploy until --ignore names it", async () => {
  await ComposeHost.with(async (cluster) => {
    cluster.files["compose.yaml"] = `services:
  web:
    image: registry.example.org/web:1
    post_start: [{ command: warm-up }]
    volumes: ["./uploads:/uploads"]
`;
    const plan = await cluster.run("service plan shop compose.yaml");
    match(plan.stderr, /^compose.yaml:4:5: IMPORT_UNSUPPORTED\n {2}4 \| {5}post_start/);
    match(plan.stdout, /^Differences from Docker Compose:\n {2}differs {2}compose.yaml:5 /);
    const flag = /add (--ignore \S+)\n/.exec(plan.stderr)![1];
    const json = await cluster.run("service plan shop compose.yaml -o json");
    const { notes, problems } = JSON.parse(json.stdout);
    equal(problems[0].code, "IMPORT_UNSUPPORTED");
    ok(
      notes.some((note: { kind: string; line: number }) => note.kind === "lost" && note.line === 4),
    );
    const refused = await cluster.run("service deploy shop compose.yaml");
    const script = await cluster.run("service script shop compose.yaml");
    deepEqual([plan.code, json.code, refused.code, script.code, script.stdout], [3, 3, 3, 3, ""]);
    const typo = await cluster.run(`service deploy shop compose.yaml ${flag}x`);
    match(typo.stderr, /IMPORT_OPTION \(warning\)\n.*\n.*Did you mean/);
    deepEqual([typo.code, await cluster.call((api) => api.call("services", { query: {} }))], [
      3,
      [],
    ]);

    match((await cluster.succeed(`service script shop . ${flag}`)).stdout, /^#!\/bin\/sh/);
    const deployed = await cluster.succeed(`service deploy shop . ${flag}`);
    match(deployed.stderr, /ignored {2}compose.yaml:4 /);
    match((await cluster.succeed("rehearse --template compose.yaml --add beta")).stdout, /beta/);
  });
});

Deno.test("compose: errors of the planner point to the compose file", async () => {
  await ComposeHost.with(async (cluster) => {
    const service = (setting: string) =>
      `# The shop\nservices:\n  web:\n    image: registry.example.org/web:1\n    ${setting}\n`;
    cluster.files["shop/compose.yaml"] = service("ports: [8080:80]") +
      '  api:\n    image: registry.example.org/api:1\n    ports: ["8080:80"]\n';
    for (const verb of ["plan", "deploy"]) {
      const { code, stderr } = await cluster.run(`service ${verb} shop shop`);
      notEqual(code, 0);
      match(stderr, /^shop\/compose.yaml:\d+:\d+: .*PLAN_\w+\n {2}\d+ \| /m);
      doesNotMatch(stderr, /generated-template|To change the template/);
    }
  });
});

Deno.test("compose: apply deploys the compose projects of services.yaml, and --check finds edits", async () => {
  await ComposeHost.with(async (cluster) => {
    writeShop(cluster);
    const services = (keys: string) =>
      cluster.files["services.yaml"] =
        `name: home\nservices:\n  shop: { template: shop, ${keys} }\n`;
    cluster.files["shop/compose.yaml"] = compose.replace(
      "    depends_on",
      "    post_start: [{ command: warm-up }]\n$&",
    );
    cluster.files["prod.env"] = "TAG=2\n";
    services("env_files: prod.env");
    const refused = await cluster.run("apply . --yes");
    equal(refused.code, 3);
    match(refused.stderr, /^shop\/compose.yaml:8:5: IMPORT_UNSUPPORTED/);
    const ignore = /services.yaml: (ignore: .*)\n/.exec(refused.stderr)![1];
    services(`env_files: prod.env, ${ignore}`);
    equal((await cluster.run("apply . --check")).code, 1);
    match((await cluster.succeed("apply . --yes")).stdout, /ignored {2}shop\/compose.yaml:8 /);
    equal(webImage(cluster), "2");
    match((await cluster.succeed("apply . --check")).stdout, /^No changes/);
    services(`env_files: [prod.env], inputs: { TAG: 3 }, ${ignore}`);
    equal((await cluster.run("apply . --check")).code, 1);
    await cluster.succeed("apply . --yes");
    equal(webImage(cluster), "3");

    services("in_place: yes, profiles: { a: b }, secrets: [a]");
    equal((await cluster.run("apply . --check")).stderr.match(/^services.yaml:3:/gm)?.length, 3);
    cluster.files["shop/shop.yaml"] =
      "tosca_definitions_version: tosca_2_0\nservice_template: {}\n";
    services("profiles: [debug]");
    match(
      (await cluster.run("apply . --check")).stderr,
      /"profiles" applies only to a compose file/,
    );
  });
});
