import { deepEqual } from "node:assert/strict";
import { TestCluster } from "../../../../tests/support/simulation/test_cluster.ts";
import { helloRef, helloRequest } from "../../../../tests/support/simulation/simulated_service.ts";

Deno.test("an instance that starts during a move without data starts on one host only", async () => {
  const cluster = await TestCluster.started(2);
  const { clock, hosts } = cluster;
  const startedOn = new Set<string>();
  for (const { name, host } of hosts) {
    host.machine.onStart(({ argv }) => void (argv[0] === "web" && startedOn.add(name)));
  }
  const hang = (name: string, subject: RegExp) =>
    cluster.of(name).life!.faults.add({ operations: ["writeNew"], subject, fault: { hang: true } });
  const resume = new Map(hosts.map(({ name }) => [name, hang(name, /\/observed\//)]));
  const request = helloRequest({ content: "data", isAlone: true });
  const { plan } = await clock.run(cluster.agent("alpha").handlers.services.deploy(request));
  const first = plan!.service.instances.find(({ id }) => id === "web-0")!.host;
  const other = hosts.find(({ name }) => name !== first)!.name;
  resume.get(other)!();

  // The change has found no data, and pauses before it writes its graph. Then the first host continues.
  const resumeChange = hang(other, /clout\.2/);
  const move = cluster.agent(other).handlers.services
    .move(helloRef, { instance: "web-0", to: other }).catch(() => {});
  await clock.advance(500);
  resume.get(first)!();
  await clock.advance(500);
  resumeChange();
  await clock.run(move);
  await clock.advance(30_000);

  deepEqual([...startedOn], cluster.running("web"));
  await cluster.close();
});
