/** The waits and the repeated work in the start-first release of a site. */
import { deepEqual, equal, ok } from "node:assert/strict";
import { SimWorld } from "../../laws/sim/sim_world.ts";

const site = "shop.example.org";
const quietMs = 1_200;
const gossipRoundMs = 200;
const frontShow = /^systemctl show .*front[.]proxy/;

function project(version, others = {}) {
  const web = {
    build: ".",
    command: ["witness", "web", "0", "tcp:http=80"],
    expose: ["80"],
    "x-sites": [site],
    healthcheck: { test: ["CMD", "probe", "80"] },
    restart: "always",
  };
  return {
    "compose.yaml": JSON.stringify({ services: { web, ...others } }),
    Containerfile: `FROM localhost/witness:0\nLABEL version=${version}\n`,
  };
}

/** Releases a second version under load. Returns the agents' commands during that release. */
function release({ others = {}, editFront = (text) => text, frontShowMs = 0 } = {}) {
  return SimWorld.with(async (world) => {
    const run = async (line) => {
      const { code, stderr } = await world.khutulun(line.split(" "));
      equal(code, 0, stderr);
    };
    const { files } = world.front;
    await world.writeFolder("front", {
      ...files,
      "service.yaml": editFront(files["service.yaml"]),
    });
    await run("service deploy front front/service.yaml");
    await world.writeFolder("shop", project(1, others));
    await run("service deploy shop shop/compose.yaml");
    await world.sleep(10_000);

    const commands = [];
    for (const { name, life: { processes } } of world.cluster.hosts) {
      const perform = processes.perform.bind(processes);
      processes.perform = (command, ...rest) => {
        const line = command.argv.join(" ");
        commands.push({ host: name, atMs: world.nowMs(), line });
        if (frontShowMs > 0 && frontShow.test(line)) {
          return world.cluster.clock.sleep(frontShowMs).then(() => perform(command, ...rest));
        }
        return perform(command, ...rest);
      };
    }
    await world.writeFolder("shop", project(2, others));
    deepEqual(
      await world.underLoad([site], () => run("service deploy shop shop/compose.yaml")),
      [],
    );
    return commands;
  });
}

function matching(commands, pattern) {
  return commands.filter(({ line }) => pattern.test(line));
}

/** Returns the virtual time from the last front's reload to the stop of the old replica. */
function drainMs(commands) {
  const [stop] = matching(commands, /^systemctl stop /);
  return stop.atMs - matching(commands, /^systemctl reload /).at(-1).atMs;
}

Deno.test("a release waits for no gossip round and no quiet period, and repeats no work", async () => {
  const commands = await release();
  const reloads = matching(commands, /^systemctl reload /);
  equal(reloads.length, 3);
  ok(reloads.at(-1).atMs - reloads[0].atMs < gossipRoundMs / 4, "all fronts reload together");
  ok(drainMs(commands) < gossipRoundMs / 2, `${drainMs(commands)} ms`);
  equal(matching(commands, frontShow).length, 2 * 3, "one pass per front");

  const [start] = matching(commands, /^systemctl start .*web-0b/);
  const [stop] = matching(commands, /^systemctl stop /);
  const exportProbes = matching(commands, /^podman image inspect .*ManifestType/);
  deepEqual(exportProbes.map(({ atMs }) => atMs > start.atMs), [false, true]);
  const switching = commands.slice(0, commands.indexOf(stop)).filter(({ atMs }) =>
    atMs >= reloads[0].atMs
  );
  equal(matching(switching, /^ss -Hlntup$/).length, 1, "the new DNS names cause no probe of ports");
});

Deno.test("a front acknowledges a drain before it observes its proxy again", async () => {
  ok(drainMs(await release({ frontShowMs: 500 })) < 500);
});

Deno.test("the old replica waits for a quiet period if a front may reload late", async () => {
  const editFront = (text) => text.replace("atomic_reload", "access_log");
  ok(drainMs(await release({ editFront })) >= quietMs);
});

Deno.test("the old replica waits for a quiet period if another container may have resolved its name", async () => {
  const worker = { image: "localhost/witness:0", command: ["witness", "worker", "0"] };
  ok(drainMs(await release({ others: { worker } })) >= quietMs);
});
