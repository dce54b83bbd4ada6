/** Tests for the status of an image's own health check. */
import { deepEqual, equal } from "node:assert/strict";
import { item } from "../support/plugins/plugin_requests.ts";
import { withPodman } from "../support/plugins/podman_host.ts";

const replicas = Array.from({ length: 40 }, (_, index) =>
  item({
    id: `web-${index}`,
    types: ["org.khutulun:1.0::Container", "org.khutulun:1.0::Workload"],
    properties: { image: "localhost/web:1", stop_timeout: "10.0 s", restart_delay: "1.0 s" },
  }));

Deno.test("the podman plugin reads health statuses in batches, and a missing container hides no other status", async () => {
  await withPodman({}, async (host, podman) => {
    const expected = replicas.map((_, index) => ["healthy", "unhealthy", null][index % 3]);
    replicas.forEach(({ name }, index) => podman.health.set(name, expected[index]));
    const observe = async () =>
      (await host.call("podman", "observe", replicas)).items
        .map(({ attributes }) => attributes?.podman_health ?? null);
    await host.apply("podman", "reconcile", replicas);
    podman.lines.length = 0;
    deepEqual(await observe(), expected);
    equal(podman.lines.filter((line) => line.includes("container inspect")).length, 2);
    podman.uninspectable.add(replicas[3].name);
    deepEqual(await observe(), expected.with(3, "unknown"));
  });
});

Deno.test("the podman plugin keeps a container's last health status if the inspection fails", async () => {
  await withPodman({}, async (host, podman) => {
    const [web] = replicas;
    podman.health.set(web.name, "healthy");
    await host.apply("podman", "reconcile", [web]);
    const [{ attributes }] = (await host.call("podman", "observe", [web])).items;
    podman.uninspectable.add(web.name);
    const [after] =
      (await host.call("podman", "observe", [{ ...web, attributes: attributes! }])).items;
    equal(after.attributes?.podman_health, "healthy");
  });
});

Deno.test("the podman plugin repeats a failed inspection of a new container, and does not reuse the previous container's status", async () => {
  await withPodman({}, async (host, podman) => {
    const [web] = replicas;
    const observe = async (attributes = {}) =>
      (await host.call("podman", "observe", [{ ...web, attributes }])).items[0].attributes!;
    await host.apply("podman", "reconcile", [web]);
    podman.uninspectable.add(web.name);
    const failed = await observe();
    equal(failed.podman_health, "unknown");
    equal(
      (await observe({ ...failed, pid: 1, podman_health: "healthy" })).podman_health,
      "unknown",
    );
    podman.uninspectable.clear();
    podman.health.set(web.name, "unhealthy");
    equal((await observe(failed)).podman_health, "unhealthy");
    podman.health.set(web.name, null);
    equal((await observe(failed)).podman_health, "");
  });
});
