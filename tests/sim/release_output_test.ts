/** Tests the text that a user reads about a compose release: its progress, its history and its problems. */
import { deepEqual, doesNotMatch, match } from "node:assert/strict";
import { ComposeHost } from "../support/cli/compose_host.ts";

const on = (host: string) => `placement: { constraints: [node.hostname == ${host}] }`;
const project = `services:
  db: { image: example.org/db:1, restart: always, network_mode: none, deploy: { ${on("alpha")} } }
  migrate: { image: "example.org/migrate:\${V}", network_mode: none, deploy: { ${on("alpha")} } }
  web:
    build: ./app
    restart: always
    network_mode: none
    environment: { RELEASE: "\${V}", SAME: "1" }
    depends_on: { migrate: { condition: service_completed_successfully } }
    deploy: { ${on("bravo")}, update_config: { order: start-first } }
`;

function git(digit: string, changes = "") {
  const status = new TextEncoder().encode(`# branch.oid ${digit.repeat(40)}\n${changes}`);
  const run = { exit: 0, sizeBytes: status.length, readPart: () => Promise.resolve(status) };
  return { runProgram: () => Promise.resolve(run) };
}

Deno.test("a release prints one line for each build, job and replica, and the history names its commit and changes", async () => {
  await ComposeHost.inCluster(async (cli) => {
    const deploy = async (options: string, world = {}) =>
      (await cli.succeed(`service deploy shop /src/shop ${options}`, world)).stderr;
    const rowsIn = (text: string) =>
      text.split("\n").filter((line) => / (alpha|bravo) /.test(line)).map((line) =>
        line.replace(/ [\d.]+m?s$/, "").replace(/ +/g, " ")
      ).sort();
    Object.assign(cli.files, {
      "/src/.git/HEAD": "",
      "/src/shop/compose.yaml": project,
      "/src/shop/app/Dockerfile": "FROM base\n",
    });
    const release = [
      "build web bravo built in",
      "migrate-0 alpha succeeded in",
      "web-0 bravo ready after",
    ];
    deepEqual(
      rowsIn(await deploy("-i V=1", git("a"))),
      [...release, "db-0 alpha ready after"].sort(),
    );
    deepEqual(rowsIn(await deploy("-i V=1")), []);

    cli.files["/src/shop/app/main.py"] = "new";
    const output = await deploy("-i V=2 --message Faster", git("b", "? app/main.py\n"));
    deepEqual(rowsIn(output), release);
    doesNotMatch(output, /systemd|web-1/);
    const { stderr } = await cli.succeed("service rollback shop", { isTerminal: true });
    match(stderr, /waits for the minimum uptime.*\n.\[\dA\r.\[J[^]*ready after/);
    cli.files["/src/shop/app/main.py"] = "newer";
    doesNotMatch(await deploy("-i V=2", { isTerminal: true }), /\\x1b/);
    const { stdout: why } = await cli.succeed("why shop/web-0");
    match(why, /web-0 is ready/);
    doesNotMatch(why, /restarted/);
    match(await deploy("-i V=3 --verbose"), /^\[\d+\/\d+\] run migrate-0$/m);

    const [, first, second, third] = (await cli.succeed("service history shop")).stdout.split("\n");
    match(first, / aaaaaaaa /);
    match(second, / bbbbbbbb-modified +"Faster"; images: migrate, web; variables: RELEASE$/);
    match(third, / aaaaaaaa +rollback to request 1; images: migrate, web; variables: RELEASE$/);
  });
});

Deno.test("the placement problems of a compose project name compose settings", async () => {
  await ComposeHost.inCluster(async (cli) => {
    const service = (name: string, deploy: string, more = "") =>
      `  ${name}: { image: a, network_mode: none, deploy: { ${deploy} }, ${more} }\n`;
    const shared = 'volumes: ["files:/files"]';
    for (
      const [services, setting] of [
        [service("web", on("nowhere")), /deploy.placement.constraints/],
        [
          service("web", "replicas: 4, placement: { max_replicas_per_node: 1 }"),
          /max_replicas_per_node/,
        ],
        [
          service("web", on("alpha"), shared) + service("job", on("bravo"), shared),
          /deploy.placement.constraints/,
        ],
      ] as const
    ) {
      cli.files["shop/compose.yaml"] = `services:\n${services}volumes: { files: {} }\n`;
      const { stderr, stdout } = await cli.run("service plan shop shop");
      const messages = (stdout + stderr).split("\n").filter((line) => !line.includes("|")).join(
        "\n",
      );
      match(messages, setting);
      doesNotMatch(messages, /[pP]olic(y|ies)|propert|content:|preferred/);
    }
  });
});

Deno.test("a release of a stopped service says that the service stays stopped", async () => {
  await ComposeHost.with(async (cli) => {
    cli.files["/src/shop/compose.yaml"] =
      'services: { web: { image: "example.org/web:${V}", restart: always } }';
    await cli.succeed("service deploy shop /src/shop -i V=1");
    await cli.succeed("service stop shop");
    const { stdout, stderr } = await cli.succeed("service deploy shop /src/shop -i V=2");
    match(stdout, /"shop" is stopped \(generation 3, .*\)\n$/);
    match(stderr, /khutulun service start shop/);
    match((await cli.succeed("service start shop")).stdout, /^Started "shop"/);
  });
});

Deno.test("a migration runs again if only its build arguments change, and not after a rollback", async () => {
  await ComposeHost.with(async (cli) => {
    cli.files["/src/shop/Dockerfile"] = "FROM base\n";
    cli.files["/src/shop/compose.yaml"] = `services:
  migrate: { build: { context: ., args: { V: "\${V}" } } }
  web: { image: a, restart: always, depends_on: { migrate: { condition: service_completed_successfully } } }`;
    const runs = [];
    for (
      const command of [
        "deploy shop /src/shop -i V=1",
        "deploy shop /src/shop -i V=2",
        "rollback shop",
        "deploy shop /src/shop -i V=1 --rebuild",
      ]
    ) {
      await cli.succeed(`service ${command}`);
      runs.push(JSON.parse((await cli.succeed("job history shop migrate -o json")).stdout).length);
    }
    deepEqual(runs, [1, 2, 2, 3]);
  });
});
