/** In a move with data, the new host gets a missing image while the program still runs on the old host. */
import { deepEqual, equal, match } from "node:assert/strict";
import { SimWorld } from "../laws/sim/sim_world.ts";

const image = "registry.example.org/witness:0";
const db = {
  image,
  command: ["witness", "db", "0", "write:data=/data"],
  volumes: ["data:/data"],
  "x-khutulun": { registry_login: "login" },
};
const ref = { namespace: "default", service: "shop" };

Deno.test("a move stops the program only after the new host has the image", () =>
  SimWorld.with(async (world) => {
    const hostsOfProgram = async () => (await world.witnesses()).map(({ host }) => host);
    const compose = JSON.stringify({ services: { db }, volumes: { data: {} } });
    await world.writeFolder("shop", { "compose.yaml": compose, login: '{"auths":{}}' });
    await world.khutulun(["secret", "set", "login", "--file", "shop/login"]);
    const deployed = await world.khutulun(["service", "deploy", "shop", "shop/compose.yaml"]);
    equal(deployed.code, 0, deployed.stderr);
    await world.sleep(10_000);
    const before = await world.witnesses();
    const from = before[0].host;
    const to = from === "h2" ? "h3" : "h2";
    const podman = world.podmanOf(to);
    const images = [...podman.images];
    const hasLogin = () =>
      Object.keys(world.cluster.of(to).host.machine.disk.texts("/")).some((path) =>
        path.endsWith(".db-0/login")
      );
    const move = (host: string) =>
      world.cluster.clock.run(
        world.cluster.agent("h1").handlers.services.move(ref, { instance: "db-0", to: host }),
      );

    // Neither shared storage nor the registry provides the image.
    Object.assign(podman, { failsLoads: true, isOffline: true });
    await move(to);
    await world.sleep(30_000);
    deepEqual(await world.witnesses(), before);
    match(
      (await world.khutulun(["why", "shop"])).stdout,
      /waiting to retry the move.*the image of db-0/,
    );
    await move(from);

    // A cancelled move removes its image and its registry login. The source host is down, so the move cannot finish.
    Object.assign(podman, { failsLoads: false, isOffline: false, imageFetchMs: 20_000 });
    await move(to);
    await world.sleep(10_000);
    await world.cluster.stopAgent(from);
    await world.sleep(12_000);
    deepEqual([podman.images.size, hasLogin()], [images.length + 1, true]);
    await world.boot(from);
    await move(from);
    await world.sleep(5_000);
    deepEqual([[...podman.images], hasLogin(), await hostsOfProgram()], [images, false, [from]]);

    await move(to);
    const course: string[] = [];
    for (let polls = 0; polls < 100 && course.at(-1) !== `${to} with image`; polls++) {
      const [host = "stopped"] = await hostsOfProgram();
      const now = `${host} ${podman.images.size > images.length ? "with" : "without"} image`;
      if (now !== course.at(-1)) course.push(now);
      await world.sleep(1_000);
    }
    deepEqual(course.filter((each) => each.endsWith("without image")), [`${from} without image`]);
    equal(course.at(-1), `${to} with image`);
    deepEqual((await world.witnesses())[0].data, before[0].data);
  }));
