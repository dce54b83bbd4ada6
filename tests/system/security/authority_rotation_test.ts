/** A cluster of real agents gets another authority. */
import { deepEqual, equal, match, notEqual } from "node:assert/strict";
import { eventuallyDone, StartedCluster } from "../../support/started_cluster.ts";

const rotate = ["cluster", "authority", "rotate", "--confirm"];

Deno.test("after a rotation hosts speak and open secrets as before, and the old authority counts no more", () =>
  StartedCluster.with(["one", "two"], async (cluster) => {
    const [one, two] = [cluster.of("one"), cluster.of("two")];
    const must = async (agent: typeof one, ...args: string[]) => {
      const { code, stdout, stderr } = await agent.run(args);
      equal(code, 0, stderr);
      return stdout;
    };
    const authorities = () =>
      Promise.all([one, two].map((it) => Deno.readTextFile(`${it.directory}/var/trust/ca.crt`)));
    const [old] = await authorities();
    await must(one, "secret", "set", "before", "--file", await one.write("value", "sesame"));
    await must(one, "context", "create", "ann", "--to", `${one.directory}/ann`);
    const ann = JSON.parse(await Deno.readTextFile(`${one.directory}/ann`));
    const token = await cluster.token();

    await two.stop("SIGKILL");
    match((await one.run(rotate)).stderr, /Cannot rotate the authority without host "two"/);
    deepEqual(await authorities(), [old, old]);
    await cluster.start("two");
    await cluster.untilAllAlive();
    await must(two, ...rotate);
    const [now, other] = await authorities();
    notEqual(now, old);
    equal(other, now);

    // Who has the old authority trusts the new one, and is not trusted.
    const far = await one.write("far", JSON.stringify({ ...ann, authority: now }));
    await must(one, "context", "add", far);
    match((await one.run(["--context", "ann", "host", "list"])).stderr, /TRUST_CERTIFICATE_/);
    await cluster.prepare("three");
    match((await cluster.tryJoin("three", token)).stderr, /TRUST_WRONG_AUTHORITY/);

    await one.stop();
    await cluster.start("one");
    await cluster.join("three");
    await cluster.untilAllAlive();
    await must(one, "cluster", "key", "rotate");
    await eventuallyDone(async () => (await one.ask("secret", "list"))[0].hosts.length === 3);
    match(await must(cluster.of("three"), "secret", "show", "before", "--reveal"), /sesame/);
  }));

Deno.test("a rotation that is cut short at any stage is finished by another host", () =>
  StartedCluster.with(["one", "two", "three"], async (cluster) => {
    const [one, two, three] = ["one", "two", "three"].map((name) => cluster.of(name));
    const folder = `${cluster.state}/upkeep/rotation`;
    for (const stage of ["add", "use", "drop"]) {
      const asking = one.run(rotate);
      let isOver = false;
      asking.then(() => isOver = true);
      const stageNow = () => Deno.readTextFile(`${folder}/rotation.yaml`).catch(() => "");
      while (!isOver && !(await stageNow()).includes(`stage: ${stage}`));
      await one.stop("SIGKILL");
      await asking;
      await cluster.start("one");
      await eventuallyDone(async () => (await two.run(rotate)).code === 0);
      const { hosts } = await three.ask("cluster", "key", "list");
      deepEqual(hosts.map(({ why }: { why?: string }) => why), Array(3).fill(undefined));
    }
  }));
