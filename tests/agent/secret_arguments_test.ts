/** Secrets in commands, entrypoints and health checks, from the CLI to the units of a simulated host. */
import { deepEqual, doesNotMatch, equal, match, notEqual } from "node:assert/strict";
import type { FakeCommand } from "../../core/sim/mod.ts";
import { ComposeHost } from "../support/cli/compose_host.ts";
import { FakePodman } from "../support/plugins/fake_podman.ts";

/** The private folders in which a host keeps the secrets of its own instances. */
const secretFolders = /^\/(run\/khutulun\/secrets|own\/boot)\//;

const project = `x-defaults: &defaults { restart: always }
services:
  cache:
    image: docker.io/library/redis:7
    command: redis-server --requirepass \${CACHE_PASSWORD}
  setup:
    image: docker.io/library/redis:7
    entrypoint: [sh, -c, 'redis-cli -h cache -a "\${CACHE_PASSWORD}" set ready yes']
    depends_on: [cache]
  db:
    image: docker.io/library/mariadb:11
    environment: { MARIADB_ROOT_PASSWORD: "\${ROOT_PASSWORD}" }
    healthcheck: { test: [CMD, mariadb-admin, ping, "-p\${ROOT_PASSWORD}"] }
  app:
    !!merge <<: *defaults
    image: docker.io/library/nginx:1.27
    environment: { app.database.password: "\${DB_PASSWORD}" }
`;

const variables = (cache: string): string =>
  `CACHE_PASSWORD='sesame-${cache}'\nROOT_PASSWORD=sesame-root\nDB_PASSWORD=sesame-db\n`;

function template(command: string, check = "[check]", type = "Process"): string {
  const image = type === "Container" ? "image: docker.io/library/a:1, user_namespace: true, " : "";
  return `tosca_definitions_version: tosca_2_0
imports: [{ profile: "org.khutulun:1.1" }]
service_template:
  node_templates:
    web: { type: ${type}, properties: { ${image}command: ${command} } }
  policies:
    - answers: { type: HealthCheck, targets: [web], properties: { command: ${check} } }
`;
}

/** A podman whose `exec` succeeds only with the database's password, and without events. */
function podmanWithCheck(): Record<string, FakeCommand> {
  const podman = new FakePodman("5.4.2");
  podman.imageFetchMs = 0;
  const run: FakeCommand = (argv, ...rest) =>
    argv[1] === "exec"
      ? { exit: argv.includes("--events-backend=none") && argv.at(-1) === "-psesame-root" ? 0 : 1 }
      : podman.run(argv, ...rest);
  return { ...podman.commands, podman: run };
}

function unitOf(cluster: ComposeHost, instance: string): string {
  const pattern = new RegExp(`^/etc/.*\\.${instance}\\.(container|service)$`);
  return Object.entries(cluster.host.files()).find(([path]) => pattern.test(path))![1];
}

for (const name of ["shop", "team/shop"]) {
  Deno.test(`compose: ${name} has passwords in commands and in a dotted variable, and stores them only as secrets`, () =>
    ComposeHost.with(
      async (cluster) => {
        await cluster.succeed("namespace confine team");
        Object.assign(cluster.files, { "compose.yaml": project, ".env": variables("50%-off") });
        const { stdout, stderr } = await cluster.succeed(`service plan ${name} .`);
        match(stdout + stderr, /PLAN_SECRET_IN_ARGUMENTS[^]*"cache".*"db".*\n.*as under Docker/);
        await cluster.succeed(`service deploy ${name} .`);
        match(unitOf(cluster, "cache-0"), /--requirepass @secret:shop--cache-password@\n/);
        match(unitOf(cluster, "app-0"), /Restart=always/);
        const [list] = cluster.filesWith("app.database.password=sesame-db\n");
        equal(unitOf(cluster, "app-0").includes(`--env-file=${list}`), true);

        for (const [value, line] of [["new", "deploy"], ["", "rollback"]]) {
          const before = cluster.pids();
          cluster.files[".env"] = variables(value);
          await cluster.succeed(`service ${line} ${name} ${value ? "." : "--restore-secrets"}`);
          const restarted = Object.entries(cluster.pids()).filter(([id, pid]) =>
            before[id] !== pid
          );
          deepEqual(restarted.map(([id]) => id).sort(), ["cache-0", "setup-0"]);
        }
        for (const line of ["service script", "why", "event list", "service history"]) {
          await cluster.succeed(`${line} ${name}`);
        }
        doesNotMatch(cluster.output, /sesame/);
        deepEqual(cluster.filesWith("sesame").filter((path) => !secretFolders.test(path)), []);
      },
      undefined,
      { commands: podmanWithCheck() },
    ));
}

Deno.test("a command reads only existing secrets of its own namespace, and text cannot imitate a secret", () =>
  ComposeHost.with(async (cluster) => {
    cluster.files.value = "sesame";
    cluster.files.binary = "a\0b";
    await cluster.succeed("namespace confine team");
    await cluster.succeed("secret set other --file value");
    await cluster.succeed("secret set own --file value -n team");
    const cases = [
      [template("[/bin/serve, { $secret: other }]"), /TRUST_SECRET_UNKNOWN/],
      [template("[/bin/serve]", "[check, { $secret: other }]"), /TRUST_SECRET_UNKNOWN/],
      [template("[/bin/serve, { $secret: ../default/other }]"), /needs a valid name/],
      [template('[/bin/serve, { $token: [{ $secret: own }, "-", 0] }]'), /only "\$concat"/],
      [template("[{ $concat: [/bin/, { $secret: own }] }]"), /found a secret/],
      ...["Process", "Container"].map((type) => [
        template('[/bin/serve, { $secret: own }, "\\0../other\\0"]', "[check]", type),
        /U\+0000/,
      ]),
    ];
    for (const [text, expected] of cases) {
      cluster.files["a.yaml"] = text;
      const { code, stdout, stderr } = await cluster.run("service deploy team/a a.yaml");
      match(stdout + stderr, expected);
      notEqual(code, 0);
    }

    await cluster.succeed("secret set own --file binary -n team");
    cluster.files["a.yaml"] = template("[/bin/serve, { $secret: own }]", "[check]", "Container");
    const { stdout, stderr } = await cluster.run("service deploy team/a a.yaml");
    match(stdout + stderr, /Cannot put secret "own" into a command/);
  }));
