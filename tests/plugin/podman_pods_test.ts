import assert from "node:assert/strict";
import type { ProblemError } from "../../core/base/mod.ts";
import type { Item, Relation } from "../../core/plugin/mod.ts";
import { item, relation } from "../support/plugins/plugin_requests.ts";
import { readGolden, withPodman } from "../support/plugins/podman_host.ts";

const type = (name: string) => `org.khutulun:1.0::${name}`;
const unit = "khutulun.shop.front-0.service";

function port(inside: number): Relation {
  return relation({
    requirement: "port",
    types: [type("Reserves"), type("Dependency")],
    properties: { inside },
    other: { id: "http-0", types: [type("Port")], attributes: { port: 20000 } },
  });
}

const network = relation({
  requirement: "network",
  types: [type("Uses"), type("Dependency")],
  other: {
    id: "back-0",
    types: [type("Network")],
    attributes: { network_name: "khutulun.shop.back-0" },
  },
});

function front(relations: Item["relations"] = [port(80), network], properties = {}): Item {
  return item({ id: "front-0", types: [type("Pod"), type("Workload")], relations, properties });
}

function inFront(id: string, image: string, others: Item["relations"] = []): Item {
  const pod = relation({
    requirement: "pod",
    types: [type("Inside"), type("Dependency")],
    other: { id: "front-0", types: [type("Pod")], attributes: { unit } },
  });
  const types = [type("Container"), type("Workload")];
  return item({ id, types, properties: { image }, relations: [pod, ...others] });
}

const keys = (steps: readonly { key: string }[]) => steps.map((step) => step.key);

for (
  const [version, path, golden] of [
    ["5.4.2", "/etc/containers/systemd/khutulun.shop.web-0.container", "in_pod.container"],
    ["4.3.1", "/etc/systemd/system/khutulun.shop.web-0.service", "in_pod.service"],
  ]
) {
  Deno.test(`podman ${version} runs containers in a pod, restarts a changed container alone, and restarts all with the pod`, async () => {
    await withPodman({ version }, async (host) => {
      const before = host.machine.disk.texts();
      const asked = (web = "localhost/web:1", inside = 80) => [
        front([port(inside), network]),
        inFront("web-0", web),
        inFront("metrics-0", "localhost/metrics:1"),
      ];
      await host.apply("podman", "reconcile", asked());
      const texts = host.machine.disk.texts();
      const pod = texts[`/etc/systemd/system/${unit}`];
      assert.equal(pod, await readGolden("front-0.service", pod));
      assert.equal(texts[path], await readGolden(golden, texts[path]));
      assert.deepEqual((await host.call("podman", "reconcile", asked())).steps, []);

      const restarted = async (items: readonly Item[]) =>
        keys((await host.apply("podman", "reconcile", items)).steps)
          .filter((key) => key.startsWith("restart "));
      assert.deepEqual(await restarted(asked("localhost/web:2")), [
        "restart khutulun.shop.web-0.service",
      ]);
      assert.deepEqual(await restarted(asked("localhost/web:2", 81)), [`restart ${unit}`]);

      const gone = ["front-0", "web-0", "metrics-0"].map((id) => item({ id, want: "absent" }));
      await host.apply("podman", "remove", gone);
      assert.deepEqual(host.machine.disk.texts(), before);
    });
  });
}

Deno.test("before podman 4.6, a rootless pod's unit uses podman wait, because the pod runs outside the unit", async () => {
  const isWaitedFor = async (version: string, systemd: "system" | "user") => {
    let start = "";
    await withPodman({ version, systemd }, async (host) => {
      const asked = (inside: number) => [front([port(inside)])];
      await host.apply("podman", "reconcile", asked(80));
      start = host.machine.disk.texts()[`/etc/systemd/system/${unit}`].match(/^ExecStart=.*/m)![0];
      host.machine.disk.removeAll("/usr/lib/systemd/system-generators");
      assert.deepEqual((await host.call("podman", "reconcile", asked(80))).steps, []);
      const { steps } = await host.apply("podman", "reconcile", asked(81));
      assert(keys(steps).includes(`restart ${unit}`));
    });
    assert.notEqual(start.includes("podman wait "), start.includes(" --infra-conmon-pidfile="));
    return start.includes("podman wait ");
  };
  assert.equal(await isWaitedFor("4.3.1", "system"), false);
  assert.equal(await isWaitedFor("5.4.2", "user"), false);
  assert.equal(await isWaitedFor("4.3.1", "user"), true);
});

Deno.test("podman place rejects invalid settings of a pod and its containers with a clear message", async () => {
  await withPodman({}, async (host) => {
    const refused = async (asked: Item, why: RegExp) => {
      await assert.rejects(
        host.call("podman", "place", [asked]),
        ({ problem }: ProblemError) => why.test(problem.why!),
      );
    };
    await refused(
      inFront("web-0", "web:1", [port(80)]),
      /in pod front-0, so move its port and network requirements/,
    );
    await refused(
      inFront("web-0", "web:1", [network]),
      /in pod front-0, so move its port and network requirements/,
    );
    await refused(front([], { secrets: { A: "b" } }), /a pod cannot have secrets/);
  });
});
