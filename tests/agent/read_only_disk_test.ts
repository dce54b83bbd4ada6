/** A disk that has turned read-only is reported, and causes no restart. */
import { deepEqual, equal, match, rejects } from "node:assert/strict";
import { lockHost } from "../../core/agent/features/hosts/enrollment/lock_host.ts";
import type { ProblemError } from "../../core/base/mod.ts";
import { mountReadOnly } from "../../core/sim/mod.ts";
import { ComposeHost } from "../support/cli/compose_host.ts";
import { idleGauges } from "../support/simulation/idle_gauges.ts";
import { SimulatedHost } from "../support/simulation/simulated_host.ts";
import { deploySites, siteTemplate } from "../support/simulation/site_cluster.ts";
import { WebCluster } from "../support/simulation/web_cluster.ts";

const reportMs = 25_000;

const template = `tosca_definitions_version: tosca_2_0
imports: [{ profile: "org.khutulun:1.1" }]
service_template:
  node_templates:
    data: { type: Directory, properties: { path: /srv/link/data } }
    maps: { type: Directory, properties: { path: /opt/maps } }
    web:
      type: Process
      properties: { command: [web], user: root }
      requirements:
        - directory: data
        - directory: { node: maps, relationship: { type: Uses, properties: { read_only: true } } }`;

function withHost(test: (cli: ComposeHost) => Promise<void>): Promise<void> {
  return ComposeHost.with(test, undefined, { gauges: idleGauges });
}

async function statusOf({ agent, host: { clock } }: ComposeHost, namespaces?: string[]) {
  await clock.advance(reportMs);
  const { causes, services } = await clock.run(agent.handlers.cluster(namespaces));
  return [services.at(0)?.phase, ...causes.map(({ title }) => title)];
}

Deno.test("a written directory on a read-only file system degrades its service until the disk is writable", () =>
  withHost(async (cli) => {
    const { machine } = cli.host;
    machine.disk.makeDirectory("/mnt/disk", 0o755, true);
    machine.disk.makeDirectory("/srv", 0o755, true);
    machine.disk.symlink("/mnt/disk", "/srv/link");
    cli.files["shop.yaml"] = template;
    await cli.succeed("service deploy shop shop.yaml");
    const pids = machine.running().map(({ pid }) => pid);
    mountReadOnly(machine.disk, "/opt/maps");
    deepEqual(await statusOf(cli), ["ready"]);
    for (const shown of ["ro", "emergency_ro", "silent"] as const) {
      const undo = mountReadOnly(machine.disk, "/mnt/disk", shown);
      const title = 'shop cannot write to "/srv/link/data" on alpha';
      deepEqual(await statusOf(cli), ["degraded", title], shown);
      deepEqual(await statusOf(cli, ["team"]), [undefined]);
      const findings = await cli.host.clock.run(cli.agent.handlers.doctor());
      const { status, message, fix } = findings.find(({ check }) => check === "disks")!;
      match(`${status} ${message} ${fix}`, /^failed shop cannot .*"\/mnt\/disk".*dmesg/);
      undo();
      deepEqual(await statusOf(cli), ["ready"]);
    }
    deepEqual(machine.running().map(({ pid }) => pid), pids);
  }));

Deno.test("a volume is judged by the mounts of its program, even if the state is read-only too", () =>
  withHost(async (cli) => {
    const { disk } = cli.host.machine;
    cli.files["compose.yaml"] = JSON.stringify({
      services: { db: { image: "example.org/db:1", volumes: ["data:/data"] } },
      volumes: { data: {} },
    });
    await cli.succeed("service deploy shop compose.yaml");
    const [{ path }] = await cli.host.clock.run(cli.agent.handlers.data.list({}));
    disk.makeDirectory("/proc/1", 0o555, true);
    const writable = new TextEncoder().encode("1 0 8:1 / / rw - ext4 /dev/sda1 rw\n");
    disk.writeNew("/proc/1/mountinfo", writable, 0o444);
    mountReadOnly(disk, path!);
    deepEqual(await statusOf(cli), ["ready"]);
    disk.removeAll("/proc/1");
    mountReadOnly(disk, cli.host.options.state);
    deepEqual((await statusOf(cli)).slice(0, 3), [
      "degraded",
      `shop cannot write to "${path}" on alpha`,
      "alpha cannot write to shared storage",
    ]);
  }));

Deno.test("a host with a read-only folder is reported, keeps its instances, and gets no new ones", async () => {
  const web = await WebCluster.started(2, undefined, {}, { gauges: idleGauges });
  try {
    const { clock } = web.cluster;
    const { machine, options } = web.cluster.of("bravo").host;
    await deploySites(web, "old", siteTemplate([], { hosts: ["bravo"] }));
    const status = async () => {
      await clock.advance(reportMs);
      const { causes, phase } = await web.run(web.handlers.cluster());
      return [phase, ...causes.map(({ title }) => title)];
    };
    const undo = mountReadOnly(machine.disk, options.own);
    deepEqual(await status(), ["degraded", `bravo cannot write to "${options.own}"`]);
    for (const version of [1, 2]) {
      const template = siteTemplate([], { version }).replace(/.*Scattering.*/, "");
      equal((await web.deploy("shop", template)).at(-1)!.kind, "settled");
      deepEqual(web.hostsOfServers(), ["alpha", "bravo"]);
    }
    const pinned = siteTemplate([], { hosts: ["bravo"] });
    const [refusal] = (await deploySites(web, "new", pinned)).problems;
    match(`${refusal.why}. ${refusal.fix}`, /"bravo": .* read-only.* writable on host "bravo"/);
    deepEqual((await deploySites(web, "old", pinned)).problems, []);
    undo();
    deepEqual(await status(), ["ready"]);
    deepEqual((await deploySites(web, "new", pinned)).problems, []);
  } finally {
    await web.cluster.close();
  }
});

Deno.test("an agent whose folder is read-only names the disk instead of a defect", async () => {
  const host = new SimulatedHost();
  mountReadOnly(host.machine.disk, host.options.own);
  await rejects(
    host.clock.run(lockHost(host.ports().ports, host.options)),
    (error: ProblemError) => error.problem?.code === "STATE_READ_ONLY",
  );
});
