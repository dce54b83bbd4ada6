/** Tests `cluster status` after the loss of the host that holds a service's data. */
import { equal } from "node:assert/strict";
import type { ClusterStatus } from "../../../core/api/mod.ts";
import { eventually } from "../../support/eventually.ts";
import { RealCluster } from "../../support/system/real_cluster.ts";

const templateOf = (to: string) =>
  `tosca_definitions_version: tosca_2_0
imports: [ { profile: "org.khutulun:1.0" } ]
service_template:
  node_templates:
    data: { type: Directory }
    db:
      type: Process
      properties:
        command: [ sh, -c, 'echo row >>"$0/rows"; exec sleep 1000', { $get_attribute: [ SELF, RELATIONSHIP, directory, TARGET, path ] } ]
      requirements: [ directory: data ]
  policies:
  - nightly: { type: Backup, targets: [ data ], properties: { to: ${to}, schedule: by-hand } }
`;

Deno.test("the fix that cluster status suggests for a lost host with data recovers the service", () =>
  RealCluster.with(["one", "two"], async (cluster) => {
    const [one, two] = [cluster.of("one"), cluster.of("two")];
    const to = `${one.directory}/backups`;
    await Deno.mkdir(to);
    await one.must("host", "cordon", "one");
    await one.must("service", "deploy", "shop", await one.write("shop.yaml", templateOf(to)));
    await one.must("host", "uncordon", "one");
    await one.must("data", "backup", "shop");
    await two.powerOff();
    const status = (): Promise<ClusterStatus> => one.ask("cluster", "status");
    await eventually(async () => (await status()).causes[0]?.count > 0);
    const [command] = /data restore .*/.exec((await status()).causes[0].fix!)!;
    await one.must(...command.replace("HOST", "one").split(" "));
    equal((await status()).services[0].phase, "ready");
  }));
