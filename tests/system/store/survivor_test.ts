/** One survivor restores the cluster from its automatic backup, with real agents and the real tar. */
import { deepEqual, equal, match, ok } from "node:assert/strict";
import { eventually } from "../../support/eventually.ts";
import { RealCluster } from "../../support/system/real_cluster.ts";

Deno.test("a survivor restores the state without a scheduled backup, and the old copy is fenced", () =>
  RealCluster.with(["alpha", "beta"], async (cluster) => {
    const [alpha, beta] = cluster.agents;
    const state = `${beta.directory}/new state`;
    const restore = () => beta.run(["cluster", "restore", "--state", state]);
    await eventually(async () => /backups are on .*beta/.test((await beta.run(["doctor"])).stdout));
    match((await restore()).stderr, /it is not lost[^]*in use on alpha and beta/);
    deepEqual([...Deno.readDirSync(state)], []);

    await alpha.powerOff();
    await Deno.rename(cluster.state, `${cluster.state}.away`);
    await eventually(async () => {
      const { stderr, stdout } = await beta.run(["cluster", "status"]);
      return /^beta +alive/m.test(stdout) && stderr.includes("cluster restore");
    });
    const { code, stderr } = await restore();
    equal(code, 0, stderr);
    match(stderr, /No answer from alpha/);
    await beta.stop();
    await beta.start(["--state", state]);

    await Deno.rename(`${cluster.state}.away`, cluster.state);
    await alpha.start();
    await eventually(async () =>
      /is an outdated copy/.test((await alpha.run(["service", "list"])).stderr)
    );
    await alpha.stop();
    await alpha.start(["--state", state]);
    for (const each of cluster.agents) {
      await eventually(async () =>
        /is ready: 2 of 2/.test((await each.run(["cluster", "status"])).stdout)
      );
    }
    const backups = () =>
      new Deno.Command("find", { args: [beta.directory, "-name", "*Z.tar.gz"] }).outputSync()
        .stdout;
    ok(backups().length > 0);
    await beta.must("leave");
    equal(backups().length, 0);
  }));
