/** Tests relationship scripts whose source and target are on different hosts. */
import { deepEqual, equal } from "node:assert/strict";
import { eventually } from "../../support/eventually.ts";
import { RealCluster } from "../../support/system/real_cluster.ts";

/** `web` runs on host "one" and depends on `target`: `near` on the same host, or `far` on host "two". */
const template = (target: string) =>
  `tosca_definitions_version: tosca_2_0
imports: [ { profile: "org.khutulun:1.0" } ]
service_template:
  inputs: { told: { type: string }, size: { type: integer, default: 1 } }
  node_templates:
    near: { type: Process, properties: { command: [ sleep, infinity ] } }
    far: { type: Process, properties: { command: [ sleep, infinity ] } }
    web:
      type: Process
      properties:
        command: [ sh, -c, 'echo runs >>"$0"; exec sleep infinity', { $get_input: told } ]
      requirements:
      - dependency:
          node: ${target}
          relationship:
            type: Dependency
            interfaces:
              configure:
                inputs: { TOLD: { $get_input: told }, SIZE: { $get_input: size } }
                operations:
                  add_source: { primary: { type: Script, file: grant.sh } }
                  remove_source: { primary: { type: Script, file: revoke.sh } }
                  add_target: { primary: { type: Script, file: use.sh } }
  policies:
  - here: { type: Placement, targets: [ web, near ], properties: { hosts: [ one ] } }
  - there: { type: Placement, targets: [ far ], properties: { hosts: [ two ] } }
`;

/** The script logs its working directory, which identifies the host. */
const script = (word: string) => `#!/bin/sh\necho "${word} $SIZE in $PWD" >>"$TOLD"\n`;

Deno.test("a relationship's source starts after the scripts on the target's host have run", () =>
  RealCluster.with(["one", "two"], async (cluster) => {
    const [one, two] = [cluster.of("one"), cluster.of("two")];
    const told = `${one.directory}/told`;
    for (const each of ["grant", "revoke", "use"]) {
      await one.write(`shop/${each}.sh`, script(each));
    }
    const run = async (...args: string[]) => {
      const { code, stderr } = await one.run(args);
      equal(code, 0, stderr);
      // The process can be ready before it has written its line. It writes the line before it becomes `sleep`.
      await eventually(() =>
        one.workloads().every(({ command }) => !command.includes("echo runs"))
      );
      const text = await Deno.readTextFile(told);
      await Deno.remove(told);
      return text.trimEnd().split("\n").map((line) => {
        const [words, folder] = line.split(" in ");
        return folder ? `${words} on ${folder.startsWith(two.directory) ? "two" : "one"}` : words;
      });
    };
    const deploy = async (target: string, size: number) => {
      const path = await one.write("shop/shop.yaml", template(target));
      return await run(
        ...["service", "deploy", "shop", path, "-i", `told=${told}`, "-i", `size=${size}`],
      );
    };
    deepEqual(await deploy("far", 1), ["grant 1 on two", "use 1 on one", "runs"]);
    const changed = ["revoke 1 on two", "grant 2 on two", "use 2 on one"];
    deepEqual((await deploy("far", 2)).sort(), changed.sort());
    const led = await deploy("near", 2);
    deepEqual(led.filter((each) => /near|grant/.test(each)), ["grant 2 on one"]);
    deepEqual((await deploy("far", 2)).filter((each) => /grant|one$/.test(each)).sort(), [
      "grant 2 on two",
      "revoke 2 on one",
      "use 2 on one",
    ]);
    deepEqual(await run("service", "delete", "shop"), ["revoke 2 on two"]);
  }));

const tables = `tosca_definitions_version: tosca_2_0
imports: [ { profile: "org.khutulun:1.0" } ]
service_template:
  inputs: { told: { type: string } }
  node_templates:
    tables:
      type: Software
      interfaces:
        standard:
          inputs: { TOLD: { $get_input: told } }
          operations:
            create: { primary: { type: Script, file: create.sh } }
            start: { primary: { type: Script, file: start.sh } }
            stop: { primary: { type: Script, file: stop.sh } }
            delete: { primary: { type: Script, file: delete.sh } }
`;

Deno.test("moving a node runs create and start on the new host, and stop but not delete on the old host", () =>
  RealCluster.with(["one", "two"], async (cluster) => {
    const one = cluster.of("one");
    const told = `${one.directory}/told`;
    const path = await one.write("shop/shop.yaml", tables);
    for (const each of ["create", "start", "stop", "delete"]) {
      await one.write(`shop/${each}.sh`, `#!/bin/sh\necho ${each} >>"$TOLD"\n`);
    }
    const run = async (...args: string[]) => {
      const { code, stderr } = await one.run(args);
      equal(code, 0, stderr);
      const text = await Deno.readTextFile(told);
      await Deno.remove(told);
      return text.trimEnd().split("\n");
    };
    deepEqual(await run("service", "deploy", "shop", path, "-i", `told=${told}`), [
      "create",
      "start",
    ]);
    const [{ host }] = await one.ask("instance", "list");
    const other = host === "one" ? "two" : "one";
    const moved = await run("service", "move", "shop", "tables-0", "--to", other);
    deepEqual(moved, ["create", "start", "stop"]);
    deepEqual(await run("service", "delete", "shop"), ["stop", "delete"]);
  }));
