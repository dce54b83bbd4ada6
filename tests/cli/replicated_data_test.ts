/** The advice for a lost host fits data that the programs replicate. */
import { doesNotMatch, equal, match, notEqual } from "node:assert/strict";
import { ComposeHost } from "../support/cli/compose_host.ts";

const template = `tosca_definitions_version: tosca_2_0
imports: [{ profile: org.khutulun:1.1 }]
service_template:
  node_templates:
    data: { type: Directory }
    db: { type: Container, properties: { image: "example.org/db:1" }, requirements: [{ directory: { node: data, relationship: { properties: { inside: /data } } } }] }
  policies:
    - three: { type: Redundancy, targets: [db], properties: { min: 3, max: 3 } }
    - apart: { type: Scattering, targets: [db], properties: { mode: strict } }
    - copies: { type: Replication, targets: [data], properties: { quorum: 2, recovery: rebuild } }
    - shown: { type: Warning, properties: { when: true, what: Risky, fix: Take care } }
    - hidden: { type: Warning, properties: { when: false, what: Harmless, fix: Nothing } }
`;

Deno.test("rehearse, why and cluster status count the copies of replicated data", () =>
  ComposeHost.inCluster(async (it, hosts) => {
    it.files["db.yaml"] = template;
    await it.succeed("service deploy db db.yaml");
    match(it.output, /Risky/);
    doesNotMatch(it.output, /Harmless|no effect/);
    const one = await it.run("rehearse --lose bravo");
    equal(one.code, 0, one.stdout + one.stderr);
    match(one.stdout, / 0s .*2 of 3 copies of "data" remain/);
    const two = await it.run("rehearse --lose bravo --lose charlie");
    notEqual(two.code, 0);
    match(two.stdout, /until bravo is back.*the service needs 2/);

    for (
      const [host, advice] of [["bravo", /which is enough.*--empty/s], [
        "charlie",
        /needs 2.*service run db rebuild/s,
      ]]
    ) {
      await hosts.cluster.powerOff(host);
      await hosts.pass(90_000);
      for (const command of ["why db", "cluster status"]) {
        const { stdout } = await it.run(command);
        match(stdout, advice);
        doesNotMatch(stdout, /only copy|BACKUP|scratch/);
      }
    }
  }));
