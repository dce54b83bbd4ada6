/** The course of a compose project's release: its migration, its downloads, and the rollback for an unreachable site. */
import { deepEqual, doesNotMatch, equal, match } from "node:assert/strict";
import { SimWorld } from "../../laws/sim/sim_world.ts";

const site = "shop.example.org";

function container(role, version = 0, more = {}) {
  return {
    image: "localhost/witness:0",
    command: ["witness", role, `${version}`, "tcp:http=80"],
    restart: "always",
    deploy: { placement: { constraints: ["node.hostname == h2"] } },
    ...more,
  };
}

function withCluster(test) {
  return SimWorld.with(async (world) => {
    const run = async (line, expected = 0) => {
      const { code, stderr, stdout } = await world.khutulun(line.split(" "));
      const text = `${stdout}${stderr}`.replace(/\s+/g, " ");
      if (expected !== "any") equal(code, expected, text);
      return text;
    };
    const deploy = async (services, options = "", expected = 0) => {
      await world.writeFolder("shop", { "compose.yaml": JSON.stringify({ services }) });
      return await run(`service deploy shop shop/compose.yaml ${options}`.trim(), expected);
    };
    await test({ world, run, deploy });
  });
}

Deno.test("a once job runs for each deployed value of its secret, but not for `secret set` or a rollback", () =>
  withCluster(async ({ world, run, deploy }) => {
    const environment = { LAW_PASSWORD: "${PASSWORD}" };
    const services = (web = {}) => ({
      migrate: container("migrate", 0, {
        command: ["witness", "migrate", "0", "job"],
        restart: "no",
        environment,
      }),
      web: container("web", 0, {
        environment,
        depends_on: { migrate: { condition: "service_completed_successfully" } },
        ...web,
      }),
    });
    const runs = async () => {
      await world.sleep(10_000);
      return (await world.observe()).jobs.map(({ variables }) => variables.LAW_PASSWORD);
    };
    await deploy(services(), "-i PASSWORD=value-one");
    await deploy(services(), "-i PASSWORD=value-two");
    deepEqual(await runs(), ["value-one", "value-two"]);

    const broken = services({ command: ["false"] });
    match(await deploy(broken, "-i PASSWORD=value-bad", 1), /AGENT_ROLLED_BACK/);
    await world.sleep(20_000);
    await deploy(services({ labels: { a: "b" } }), "-i PASSWORD=value-two");
    await run("service rollback shop --to 1");
    await run("service rollback shop --to 1 --restore-secrets");
    await world.writeFolder("keys", { new: "value-set" });
    await run("secret set shop--password --file keys/new --restart");
    await run("service scale shop web=2");
    await world.reboot("h2", "reboot");
    deepEqual(await runs(), ["value-one", "value-two", "value-bad"]);

    await run("service deploy shop");
    await run("secret set shop--password --file keys/new");
    await run("service deploy shop");
    deepEqual((await runs()).slice(3), ["value-set"]);
  }));

Deno.test("no program restarts before its host has pulled the images of the release", () =>
  withCluster(async ({ world, deploy }) => {
    await deploy({ web: container("web"), worker: container("worker") });
    const before = (await world.buildEvents()).length;
    const startMs = world.nowMs();
    world.podmanOf("h2").imageFetchMs = 60_000;
    await deploy({
      web: container("web", 1),
      worker: container("worker", 1, { image: "docker.io/library/witness:1" }),
    });
    const stops = (await world.buildEvents()).slice(before).filter(({ kind }) => kind === "stop");
    deepEqual(stops.map(({ atMs }) => atMs - startMs > 60_000), [true, true]);
  }));

Deno.test("only a release that closes the port of a working site is rolled back", () =>
  withCluster(async ({ world, run, deploy }) => {
    const web = (version, port) => ({
      web: container("web", version, {
        expose: [port],
        "x-sites": [site],
        volumes: ["/data"],
        healthcheck: { test: ["CMD", "probe", "80"], interval: "5s" },
      }),
    });
    await world.writeFolder("front", world.front.files);
    await run("service deploy front front/service.yaml");
    await deploy(web(0, 81), "", 1);
    const unchanged = await deploy(web(1, 82), "", 1);
    match(unchanged, /AGENT_SITE_UNREACHABLE.*khutulun service rollback shop/);
    doesNotMatch(unchanged, /AGENT_ROLLED_BACK/);
    match(await run("why shop", "any"), /khutulun service rollback shop/);

    await deploy(web(2, 80));
    await world.sleep(20_000);
    await deploy(web(3, 8080), "--no-wait");
    await world.sleep(20_000);
    await world.cluster.stopAgent("h2");
    await world.cluster.boot("h2");
    await world.sleep(90_000);
    equal(await world.request(site), "web 2", await run("why shop", "any"));

    // A firewall resets every connection, including those of the replica's own host.
    for (const { host } of world.cluster.hosts) {
      host.surroundings.probes.tcp = () =>
        Promise.resolve({ ok: false, detail: "connection refused" });
    }
    doesNotMatch(await deploy(web(4, 80), "", 1), /AGENT_ROLLED_BACK/);
    await world.sleep(60_000);
    equal(await world.request(site), "web 4");
  }));
