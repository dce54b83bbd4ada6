import { deepEqual, rejects } from "node:assert/strict";
import { ContainerCluster } from "../support/simulation/container_cluster.ts";

Deno.test("placement avoids other hosts whose podman is too old, and notices an upgrade at once", async () => {
  await ContainerCluster.with(["x86_64", "x86_64", "x86_64"], async (hosts) => {
    const setVersion = (host: string, version: string) =>
      Object.assign(hosts.podman(host), { version });
    const web = { properties: { image: "h1:5000/web:one" } };
    for (const { name } of hosts.cluster.hosts) setVersion(name, "3.4.4");
    await rejects(hosts.request(web), /"podman" has version 3\.4\.4, but 4\.3 or newer is needed/);

    setVersion("alpha", "4.10.0");
    await hosts.deploy(web);
    deepEqual(Object.keys(hosts.running()), ["alpha"]);

    // An unmet requirement evicts no instance.
    setVersion("alpha", "3.4.4");
    setVersion("bravo", "5.4.2");
    await hosts.deploy({ properties: { ...web.properties, command: ["other"] } });
    deepEqual(Object.keys(hosts.running()), ["alpha"]);
  });
});
