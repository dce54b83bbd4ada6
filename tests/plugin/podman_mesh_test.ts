/** Tests for mesh socket access from containers and from programs inside containers. */
import assert from "node:assert/strict";
import { item, relation } from "../support/plugins/plugin_requests.ts";
import { withPodman } from "../support/plugins/podman_host.ts";

const type = (name: string) => `org.khutulun:1.0::${name}`;
const directory = "/run/khutulun/mesh/khutulun.shop.box-0/inside";

const box = item({
  id: "box-0",
  types: [type("Container"), type("Workload")],
  properties: {
    image: "localhost/box:1",
    environment: { KHUTULUN_MESH: "/run/khutulun/socket" },
    mesh: true,
    mesh_directory: directory,
    stop_timeout: "10.0 s",
    restart_delay: "1.0 s",
  },
});

for (const version of ["5.4.2", "4.3.1"]) {
  Deno.test(`podman ${version} mounts the mesh socket's directory, and the unit creates it in case the agent starts later`, async () => {
    await withPodman({ version }, async (host) => {
      await host.apply("podman", "reconcile", [box]);
      const path = version === "5.4.2"
        ? "/etc/containers/systemd/khutulun.shop.box-0.container"
        : "/etc/systemd/system/khutulun.shop.box-0.service";
      const text = host.machine.disk.texts()[path];
      assert(text.includes(`${directory}:/run/khutulun:ro`));
      const variables =
        host.machine.disk.texts()["/etc/systemd/system/khutulun.shop.box-0.podman.env"];
      assert(variables.includes("KHUTULUN_MESH=/run/khutulun/socket"));
      assert(text.includes(`\nExecStartPre=mkdir --parents ${directory}\n`));
    });
  });
}

Deno.test("a program inside a container gets the mesh socket's path as seen in the container", async () => {
  await withPodman({}, async (host) => {
    const job = item({
      id: "job-0",
      types: [type("Process")],
      properties: {
        command: ["job"],
        mesh: true,
        environment: { KHUTULUN_MESH: "/run/khutulun/job-0" },
      },
      relations: [relation({
        requirement: "inside",
        types: [type("Inside"), type("Dependency")],
        other: { ...box, attributes: { enter: ["podman", "exec", "khutulun.shop.box-0"] } },
      })],
    });
    await host.call("process", "place", [job]);
    await host.apply("process", "reconcile", [job]);
    const [{ argv, env }] = host.machine.running();
    assert.match(argv.join(" "), / env "KHUTULUN_MESH=\$KHUTULUN_INSIDE_KHUTULUN_MESH" .* job$/);
    assert.deepEqual(env, { KHUTULUN_INSIDE_KHUTULUN_MESH: "/run/khutulun/job-0" });
  });
});
