/** Tests a cluster of three real agents on one machine, from joining to the last deletion. */
import assert from "node:assert/strict";
import { eventually } from "../../support/eventually.ts";
import { RealCluster } from "../../support/system/real_cluster.ts";
import { requiredStep } from "../../support/system/required_step.ts";

const names = ["alpha", "bravo", "charlie"];

const template = (version: string) =>
  `tosca_definitions_version: tosca_2_0
imports:
- profile: org.khutulun:1.0
service_template:
  node_templates:
    web:
      type: Process
      properties:
        command: [ sleep, "100000" ]
        environment:
          TEST_HOST: { $get_attribute: [ SELF, host ] }
          TEST_VERSION: "${version}"
  policies:
  - many: { type: Redundancy, targets: [ web ], properties: { min: 2, max: 3 } }
  - apart: { type: Scattering, targets: [ web ] }
`;

Deno.test("a three-host cluster deploys, updates, drains, fails over and deletes a service", (context) =>
  RealCluster.with(names, async (cluster) => {
    const [alpha, bravo, charlie] = cluster.agents;
    const workloads = () => cluster.agents.flatMap((agent) => agent.workloads());
    /** Returns the host of each workload. */
    const hosts = () => workloads().map(({ environment }) => environment.TEST_HOST).sort();
    /** Samples the number of workloads while `work` runs, and returns the minimum. */
    const fewestDuring = async (work: Promise<unknown>) => {
      let fewest = workloads().length;
      const timer = setInterval(() => fewest = Math.min(fewest, workloads().length), 25);
      await work.finally(() => clearInterval(timer));
      return fewest;
    };

    await requiredStep(context, "a service is scattered over the hosts", async () => {
      const path = await alpha.write("one.yaml", template("one"));
      assert.match(await alpha.must("service", "deploy", "shop", path), /"shop" is ready/);
      assert.deepEqual(hosts(), names);
      const instances: { phase: string }[] = await charlie.ask("instance", "list");
      assert.deepEqual(instances.map(({ phase }) => phase), ["ready", "ready", "ready"]);
    });
    await requiredStep(context, "a command runs on the host of its instance", async () => {
      const printed: string[] = [];
      for (const id of ["web-0", "web-1", "web-2"]) {
        const words = ["service", "exec", "shop", id, "--", "sh", "-c", "echo $TEST_HOST"];
        printed.push((await bravo.must(...words)).trim());
      }
      assert.deepEqual(printed.sort(), names);
    });
    await requiredStep(context, "a rolling update stops one replica at a time", async () => {
      const path = await alpha.write("two.yaml", template("two"));
      const fewest = await fewestDuring(charlie.must("service", "update", "shop", path));
      assert.ok(fewest >= 2, `${fewest} ran at one moment`);
      const versions = workloads().map(({ environment }) => environment.TEST_VERSION);
      assert.deepEqual(versions, ["two", "two", "two"]);
      assert.deepEqual(hosts(), names);
    });
    await requiredStep(context, "a drain empties a host without losing a replica", async () => {
      const fewest = await fewestDuring(alpha.must("host", "drain", "charlie"));
      assert.ok(fewest >= 3, `${fewest} ran at one moment`);
      assert.deepEqual([hosts().length, hosts().includes("charlie")], [3, false]);
      await alpha.must("host", "uncordon", "charlie");
    });
    await requiredStep(context, "the replicas of a failed host move to other hosts", async () => {
      await bravo.powerOff();
      await eventually(() => hosts().length === 3);
      await eventually(async () => (await charlie.ask("service", "list"))[0].phase === "ready");
      assert.match(await alpha.must("cluster", "status"), /^bravo is down .* ago$/m);
    });
    await requiredStep(context, "the failed host returns without replicas", async () => {
      await bravo.start();
      await cluster.untilAllAlive();
      assert.deepEqual([hosts().length, hosts().includes("bravo")], [3, false]);
    });
    await requiredStep(context, "a delete from any host leaves nothing", async () => {
      assert.match(await bravo.must("service", "delete", "shop"), /Deleted "shop"/);
      assert.deepEqual(workloads(), []);
    });
  }));
