/** Image volumes below a mount. The lab scenarios `image_volumes_*` run the shell scripts with the real podman. */
import assert from "node:assert/strict";
import {
  anonymous,
  db,
  directory,
  name,
  script,
  unitPaths,
  withOldContainer,
} from "../support/plugins/old_container.ts";
import { item, relation } from "../support/plugins/plugin_requests.ts";
import { withPodman } from "../support/plugins/podman_host.ts";

for (const [version, path] of Object.entries(unitPaths)) {
  Deno.test(`podman ${version} protects an old container's anonymous volume without a restart`, async () => {
    await withOldContainer(version, async (host) => {
      const { steps, items } = await host.apply("podman", "reconcile", [db()]);
      assert.deepEqual(steps.map(({ key }) => key).sort(), [
        "daemon-reload",
        `keep volumes of ${name}`,
        `write ${script}`,
        `write ${name}.service`,
      ]);
      const write = steps.find(({ key }) => key === `write ${name}.service`)!;
      assert.ok(write.needs.includes(`keep volumes of ${name}`));
      assert.deepEqual(items[0].attributes!.unmoved, ["/db/pg/data"]);
      const texts = host.machine.disk.texts();
      assert.ok(texts[script].includes(`/${anonymous}' '${directory}' '/pg/data'`));
      assert.match(texts[path], /^ExecStartPre=.* move" \S+\.volumes\.sh$/m);

      // The next start deletes the script, which leaves nothing to repair.
      host.machine.disk.remove(script);
      assert.deepEqual((await host.call("podman", "reconcile", [db()])).steps, []);
    });
  });

  Deno.test(`podman ${version} reports an old container as stopped only after its data has moved`, async () => {
    await withOldContainer(version, async (host) => {
      const stopped = db({ want: "stopped" });
      const phase = async () => (await host.call("podman", "observe", [stopped])).items[0].phase;
      const { steps } = await host.call("podman", "reconcile", [stopped]);
      const move = steps.find(({ key }) => key === `move volumes of ${name}`)!;
      const stop = steps.find(({ key }) => key === `stop ${name}.service`)!;
      assert.ok(stop.needs.includes(`keep volumes of ${name}`));
      assert.ok(move.needs.includes(stop.key));

      await host.carryOut(steps.filter((step) => step !== move));
      assert.equal(await phase(), "degraded");
      assert.equal((await host.apply("podman", "reconcile", [stopped])).items[0].phase, "stopped");
    });
  });

  Deno.test(`podman ${version} moves an old container's data when the container is removed`, async () => {
    await withOldContainer(version, async (host) => {
      await host.apply("podman", "reconcile", [db()]);
      assert.ok(script in host.machine.disk.texts());
      await host.apply("podman", "remove", [item({ id: "db-0", want: "absent" })]);
      assert.equal(host.machine.disk.texts()[script], undefined);
    });
  });
}

Deno.test("podman reports an image volume below a mount that cannot store it", async () => {
  const unkept = async (declared: readonly string[], words: readonly string[]) => {
    let found: unknown;
    await withPodman({}, async (host, podman) => {
      podman.declared = declared;
      const { items } = await host.apply("podman", "reconcile", [db({}, words)]);
      found = items[0].attributes!.unkept;
    });
    return found;
  };
  const words = [
    ...["--tmpfs", "/db/tmp:size=1m", "-v", "/srv/a:/db/fixed:ro", "--volume=/srv/b:/overlay:O"],
    ...["--mount=type=bind,src=/srv/c,target=/db/fixed/open/", "--mount", "type=tmpfs,dst=/run"],
  ];
  const kept = ["/db/data/", "/db/fixed", "/db/fixed/open/data"];
  const lost = ["/db/tmp/a", "/db/fixed/a", "/overlay/a", "/run/a", "/dba", "/db/../a"];
  assert.deepEqual(await unkept([...kept, ...lost], words), lost);
  assert.deepEqual(await unkept(["/db", "/db/data"], ["--image-volume=tmpfs"]), ["/db/data"]);
});

Deno.test("a container is placed before the default path of its directory is known", async () => {
  await withPodman({}, async (host) => {
    const other = {
      id: "data-0",
      types: ["org.khutulun:1.0::Directory"],
      properties: {},
      attributes: {},
    };
    const web = item({
      id: "web-0",
      types: ["org.khutulun:1.0::Container"],
      properties: { image: "localhost/web:1" },
      relations: [relation({ types: ["org.khutulun:1.0::Uses"], side: "source", other })],
    });
    const { items: [placed] } = await host.call("podman", "place", [web]);
    assert.equal(placed.attributes.unit, `${web.name}.service`);
  });
});
