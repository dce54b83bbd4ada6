/** Tests that an instance keeps its image if another service moves the host's tag. */
import { deepEqual, match } from "node:assert/strict";
import { ComposeHost } from "../../support/cli/compose_host.ts";

const image = "example.org/db:latest";
const project = (pull: string) =>
  `services:
  db: { image: "${image}", pull_policy: ${pull}, restart: always, network_mode: none, environment: { V: "\${V:-1}" },
    deploy: { replicas: 2, placement: { constraints: [node.hostname == alpha] } } }
`;

Deno.test("only a restart of its own service gives an instance the image that another service has pulled", async () => {
  await ComposeHost.inCluster(async (cli, hosts) => {
    // Without the image store, as on a single host.
    hosts.freeBytes = 0;
    const podman = hosts.podman("alpha");
    /** The images that systemd would start after a crash or a reboot. */
    const imagesOf = (service: string) =>
      Object.entries(cli.host.machine.disk.texts("/etc/containers/systemd"))
        .filter(([path]) => path.includes(`.${service}.`))
        .map(([, text]) => podman.contents.get(/^Image=(.*)$/m.exec(text)![1]));
    cli.files["store/compose.yaml"] = project("missing");
    cli.files["trial/compose.yaml"] = project("always");
    podman.registry.set(image, "old");
    await cli.succeed("service deploy store store");
    podman.registry.set(image, "new");
    await cli.succeed("service deploy trial trial");
    deepEqual([imagesOf("store"), imagesOf("trial")], [["old", "old"], ["new", "new"]]);

    await cli.succeed("service stop store");
    await cli.succeed("service start store");
    await cli.succeed("service deploy store store -i V=2");
    await cli.succeed("service scale store db=3");
    deepEqual(imagesOf("store"), ["old", "old", "old"]);

    await cli.succeed("service restart store");
    podman.registry.set(image, "newer");
    await cli.succeed("service restart trial");
    deepEqual([imagesOf("store"), imagesOf("trial")], [["new", "new", "new"], ["newer", "newer"]]);

    await cli.succeed("service delete store");
    await cli.succeed("service delete trial");
    deepEqual([...podman.images, ...podman.unnamed], []);
  });
});

Deno.test("the new replica of a start-first update keeps the old replica's image, except in a restart", async () => {
  await ComposeHost.inCluster(async (cli, hosts) => {
    const podman = hosts.podman("alpha");
    const units = () =>
      Object.entries(cli.host.machine.disk.texts("/etc/containers/systemd")).filter(([path]) =>
        path.includes(".store.")
      )
        .map(([path, text]) =>
          `${path.split(".")[2]} ${podman.contents.get(/^Image=(.*)$/m.exec(text)![1])}`
        );
    cli.files["store/compose.yaml"] = project("missing").replace(
      "replicas: 2",
      "update_config: { order: start-first }",
    );
    cli.files["trial/compose.yaml"] = project("always");
    podman.registry.set(image, "old");
    await cli.succeed("service deploy store store");
    podman.registry.set(image, "new");
    await cli.succeed("service deploy trial trial");
    for (
      const [command, expected] of [
        ["deploy store store -i V=2", "db-0b old"],
        ["deploy store store -i V=3", "db-0 old"],
        ["restart store", "db-0b new"],
        ["deploy store store -i V=4", "db-0 new"],
      ]
    ) {
      await cli.succeed(`service ${command}`);
      deepEqual(units(), [expected], command);
    }
    deepEqual(cli.host.machine.started.filter(({ unit }) => unit?.includes(".store.")).length, 5);
    await cli.succeed("service delete store");
    await cli.succeed("service delete trial");
    deepEqual([...podman.images, ...podman.unnamed], []);
  });
});

Deno.test("a start-first update keeps the previous image for a rollback, and the build cache", async () => {
  await ComposeHost.inCluster(async (cli, hosts) => {
    hosts.freeBytes = 0;
    const podman = hosts.podman("alpha");
    const rest = `restart: always, network_mode: none,
      deploy: { update_config: { order: start-first }, placement: { constraints: [node.hostname == alpha] } }`;
    cli.files["shop/compose.yaml"] =
      `services:\n  web: { build: app, ${rest} }\n  api: { image: "example.org/api:\${V}", ${rest} }\n`;
    for (const version of [1, 2, 3]) {
      cli.files["shop/app/Dockerfile"] = `FROM base:${version}\n`;
      await cli.succeed(`service deploy shop shop -i V=${version}`);
    }
    podman.isOffline = true;
    await cli.succeed("service rollback shop");
    deepEqual([/podman build/, /podman pull/, /image prune/].map((each) => hosts.count(each)), [
      3,
      3,
      0,
    ]);
    deepEqual([...podman.images].filter((name) => name.startsWith("localhost/")).length, 4);
    await cli.succeed("service delete shop");
    deepEqual([...podman.images, ...podman.unnamed], []);
  });
});

Deno.test("a failed pull in a start-first update names the replica that the progress shows", async () => {
  await ComposeHost.inCluster(async (cli, hosts) => {
    cli.files["shop/compose.yaml"] =
      `services:\n  web: { image: "example.org/web:\${V}", restart: always, network_mode: none,
      deploy: { update_config: { order: start-first }, placement: { constraints: [node.hostname == alpha] } } }`;
    await cli.succeed("service deploy shop shop -i V=1");
    hosts.podman("alpha").isOffline = true;
    const { stderr } = await cli.run("service deploy shop shop -i V=2");
    match(stderr, /^web-0 .*what: Cannot pull the image of web-1 for the update of web-0\n/s);
  });
});
