/** Tests rotating the certificate authority of a cluster of real agents. */
import { deepEqual, equal, match, notEqual } from "node:assert/strict";
import { eventually } from "../../support/eventually.ts";
import { RealCluster } from "../../support/system/real_cluster.ts";

const rotate = ["cluster", "authority", "rotate", "--confirm"];

Deno.test("after a CA rotation, hosts still communicate and read secrets, and credentials of the old CA are refused", () =>
  RealCluster.with(["one", "two"], async (cluster) => {
    const [one, two] = [cluster.of("one"), cluster.of("two")];
    const authorities = () =>
      Promise.all([one, two].map((it) => Deno.readTextFile(`${it.directory}/var/trust/ca.crt`)));
    const [old] = await authorities();
    await one.must("secret", "set", "before", "--file", await one.write("value", "sesame"));
    await one.must("context", "create", "ann", "--to", `${one.directory}/ann`);
    const ann = JSON.parse(await Deno.readTextFile(`${one.directory}/ann`));
    const token = await cluster.token();

    await two.stop("SIGKILL");
    match(
      (await one.run(rotate)).stderr,
      /Cannot rotate the certificate authority without host "two"/,
    );
    deepEqual(await authorities(), [old, old]);
    await two.start();
    await cluster.untilAllAlive();
    await two.must(...rotate);
    const [now, other] = await authorities();
    notEqual(now, old);
    equal(other, now);

    // A client that trusts the new CA but has a certificate from the old CA is refused.
    const far = await one.write("far", JSON.stringify({ ...ann, authority: now }));
    await one.must("context", "add", far);
    match((await one.run(["--context", "ann", "host", "list"])).stderr, /TRUST_CERTIFICATE_/);
    cluster.add("three");
    match((await cluster.tryJoin("three", token)).stderr, /TRUST_WRONG_AUTHORITY/);

    await one.stop();
    await one.start();
    await cluster.join("three");
    await cluster.untilAllAlive();
    await one.must("cluster", "key", "rotate");
    await eventually(async () => (await one.ask("secret", "list"))[0].hosts.length === 3);
    match(await cluster.of("three").must("secret", "show", "before", "--reveal"), /sesame/);
  }));

Deno.test("another host completes a CA rotation that was interrupted at any stage", () =>
  RealCluster.with(["one", "two", "three"], async (cluster) => {
    const [one, two, three] = ["one", "two", "three"].map((name) => cluster.of(name));
    const folder = `${cluster.state}/upkeep/rotation`;
    for (const stage of ["add", "use", "drop"]) {
      const asking = one.run(rotate);
      let isOver = false;
      asking.then(() => isOver = true);
      const stageNow = () => Deno.readTextFile(`${folder}/rotation.yaml`).catch(() => "");
      const isAtStage = async () => isOver || (await stageNow()).includes(`stage: ${stage}`);
      await eventually(isAtStage, undefined, 1);
      await one.stop("SIGKILL");
      await asking;
      await one.start();
      await eventually(async () => (await two.run(rotate)).code === 0);
      const { hosts } = await three.ask("cluster", "key", "list");
      deepEqual(hosts.map(({ why }: { why?: string }) => why), Array(3).fill(undefined));
    }
  }));
