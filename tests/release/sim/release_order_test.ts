/** Tests that a release changes no program before its migration has succeeded, on any host. */
import { deepEqual, doesNotMatch, equal, match, ok } from "node:assert/strict";
import type { Program } from "../../../core/sim/mod.ts";
import { ComposeHost } from "../../support/cli/compose_host.ts";
import type { ContainerCluster } from "../../support/simulation/container_cluster.ts";

const migrationMs = 20_000;

/** `worker` depends on the migration only through `web`. */
function project(migrationHost: string): string {
  const service = (name: string, host: string, rest: string) =>
    `  ${name}: { image: "example.org/${name}:\${V}", environment: { RELEASE: "v\${V}" }, network_mode: none, ${rest},
      deploy: { placement: { constraints: [node.hostname == ${host}] } } }\n`;
  return "services:\n" + service("migrate", migrationHost, 'restart: "no"') +
    service(
      "web",
      "bravo",
      "restart: always, depends_on: { migrate: { condition: service_completed_successfully } }",
    ) +
    service("worker", "alpha", "restart: always, depends_on: [web]");
}

function migration(): { program: Program; exitCode: number } {
  const model = {
    exitCode: 0,
    program: (argv: readonly string[]) =>
      argv.join(" ").includes("migrate")
        ? { exitsAfterMs: migrationMs, exitCode: model.exitCode }
        : {},
  };
  return model;
}

/** Returns the number of starts of `migrate`, `web` and `worker`. */
function starts({ cluster }: ContainerCluster): number[] {
  const units = cluster.hosts.flatMap(({ host }) => host.machine.started.map(({ unit }) => unit));
  return ["migrate", "web", "worker"].map((name) =>
    units.filter((unit) => unit === `khutulun.shop.${name}-0.service`).length
  );
}

for (const host of ["charlie", "bravo"]) {
  Deno.test(`a release waits for its migration on ${host}, and repeats a migration that has failed`, async () => {
    const model = migration();
    await ComposeHost.inCluster(async (cli, hosts) => {
      cli.files["shop/compose.yaml"] = project(host);
      await cli.succeed("service deploy shop shop -i V=1");

      model.exitCode = 1;
      hosts.podman("bravo").imageFetchMs = hosts.podman("alpha").imageFetchMs = 0;
      await cli.succeed("service deploy shop shop -i V=2 --no-wait");
      await hosts.pass(migrationMs - 2_000);
      deepEqual(starts(hosts), [2, 1, 1]);
      const units = hosts.cluster.of("bravo").host.machine.disk.texts("/etc/containers/systemd");
      doesNotMatch(
        Object.values(units).join(),
        /RELEASE=v2/,
        "a crash would start the new version",
      );
      ok(hosts.podman("bravo").images.has("example.org/web:2"), "the pull does not wait");
      match((await cli.run("why shop/web-0")).stdout, /waits for migrate-0/);
      await hosts.pass(20_000);
      match(
        (await cli.succeed("service history shop")).stdout,
        /failed at migrate.*\n.*rolled back/,
      );
      deepEqual(starts(hosts), [2, 1, 1]);

      model.exitCode = 0;
      await cli.succeed("service deploy shop shop -i V=2");
      deepEqual(starts(hosts), [3, 2, 2]);

      model.exitCode = 1;
      equal((await cli.run("service deploy shop shop -i V=3 --no-rollback")).code, 1);
      await hosts.pass(20_000);
      deepEqual(starts(hosts), [4, 2, 2]);
      model.exitCode = 0;
      await cli.succeed("job run shop migrate");
      await hosts.until("the release continues", () => starts(hosts).join() === "5,3,3");
    }, model.program);
  });
}

Deno.test("a newer deploy supersedes a deploy, and its migration waits for the running migration", async () => {
  await ComposeHost.inCluster(async (cli, hosts) => {
    cli.files["shop/compose.yaml"] = project("charlie");
    await cli.succeed("service deploy shop shop -i V=1");
    await cli.succeed("service deploy shop shop -i V=2 --no-wait");
    const ref = { namespace: "default", service: "shop" };
    const first = Array.fromAsync(
      cli.agent.handlers.services.follow(ref, 2, new AbortController().signal),
    );
    await hosts.until("the migration runs", () => starts(hosts)[0] === 2);
    const { stderr } = await cli.succeed("service deploy shop shop -i V=3");
    match(stderr, /khutulun job cancel shop migrate-0/);
    equal((await first).at(-1)?.problem?.code, "AGENT_SUPERSEDED");
    deepEqual(starts(hosts), [3, 2, 2]);
    const runs = JSON.parse((await cli.succeed("job history shop migrate -o json")).stdout);
    deepEqual(runs.map(({ result }: { result: string }) => result), Array(3).fill("succeeded"));
  }, migration().program);
});

Deno.test("after overlapping changes, automatic and manual rollbacks return to the last version that ran", async () => {
  const model = migration();
  await ComposeHost.inCluster(async (cli, hosts) => {
    const begin = async (version: number) => {
      const [before] = starts(hosts);
      await cli.succeed(`service deploy shop shop -i V=${version} --no-wait`);
      await hosts.until("the migration runs", () => starts(hosts)[0] > before);
      await hosts.pass(2_000);
    };
    cli.files["shop/compose.yaml"] = project("charlie");
    await cli.succeed("service deploy shop shop -i V=1");
    await begin(2);
    await cli.succeed("service deploy shop shop -i V=3");
    match((await cli.succeed("service rollback shop")).stderr, /Rolling back to request 1\n/);

    model.exitCode = 1;
    for (const overlapping of ["service deploy shop shop -i V=5", "service scale shop worker=2"]) {
      await begin(4);
      match((await cli.run(overlapping)).stderr, /AGENT_ROLLED_BACK/);
      await hosts.pass(10_000);
      match((await cli.succeed("why shop")).stdout, /^shop is ready/);
    }
    deepEqual(starts(hosts).slice(1), [3, 3]);
  }, model.program);
});
