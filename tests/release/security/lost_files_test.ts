/** Tests a host that has lost local files: it repairs them if possible, and otherwise explains how to recover. */
import assert from "node:assert/strict";
import type { HostView } from "../../../core/api/mod.ts";
import { eventually } from "../../support/eventually.ts";
import { RealCluster } from "../../support/system/real_cluster.ts";

Deno.test("a host with damaged local files recovers automatically or by the fix in its error", async () => {
  await RealCluster.with(["alpha", "beta"], async (cluster) => {
    const [alpha, beta] = ["alpha", "beta"].map((host) => cluster.of(host));
    const [config, trust] = [`${beta.directory}/etc/agent.yaml`, `${beta.directory}/var/trust`];
    const value = await alpha.write("value", "hidden");
    assert.equal((await alpha.run(["secret", "set", "word", "--file", value])).code, 0);
    const hasSecret = async () =>
      (await beta.run(["secret", "show", "word", "--reveal"])).stdout === "hidden";

    // The configuration that names the cluster is lost: seed must not create a new cluster with the old cluster's CA.
    await beta.stop();
    await Deno.writeTextFile(config, "host: beta\n");
    const damaged = await beta.run(["seed"]);
    assert.match(
      damaged.stderr,
      /STATE_DAMAGED[^]*move the file away.*seed --root \S+ --state DIR/,
    );
    await Deno.remove(config);
    const other = await beta.run(["seed"]);
    assert.match(
      other.stderr,
      /TRUST_HOST_BELONGS[^]*khutulun seed --root \S+ --state DIR.* rm -rf /,
    );
    assert.deepEqual([...Deno.readDirSync(`${beta.directory}/etc`)], []);
    await beta.start(["--state", cluster.state]);
    await cluster.untilAllAlive();

    // These files can all be recreated with the CA.
    await beta.stop();
    await Deno.writeTextFile(`${trust}/gossip.keys`, "");
    await Deno.writeTextFile(`${trust}/seal.json`, '{"privateKey":');
    await Deno.remove(`${trust}/host.pem`);
    await beta.start();
    await cluster.untilAllAlive();
    await eventually(hasSecret);

    // The CA key is lost: the host needs a backup, or must rejoin once the other hosts consider it dead.
    await beta.stop("SIGKILL");
    await Deno.writeTextFile(`${trust}/ca.key`, "");
    const refused = await beta.run(["seed"]);
    assert.match(
      refused.stderr,
      /TRUST_CERTIFICATE_INVALID[^]*join again: .* khutulun join --root \S+ TOKEN/,
    );
    await eventually(async () => {
      const hosts: HostView[] = await alpha.ask("host", "list");
      return hosts.some(({ name, liveness }) => name === "beta" && liveness === "dead");
    });
    await cluster.join("beta");
    await cluster.untilAllAlive();
    await eventually(hasSecret);
  });
});
