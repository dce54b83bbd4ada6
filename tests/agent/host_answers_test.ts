/** Placement asks the target hosts for the programs that a service needs. */
import { deepEqual, match } from "node:assert/strict";
import { hostCheckPlugins } from "../plugin/host_checks.ts";
import { ComposeHost } from "../support/cli/compose_host.ts";
import { deploySites, siteTemplate } from "../support/simulation/site_cluster.ts";
import { WebCluster } from "../support/simulation/web_cluster.ts";

const onOthers = (replicas: number) => siteTemplate([], { hosts: ["bravo", "charlie"], replicas });

for (const [bad, good] of [["bravo", "charlie"], ["charlie", "bravo"]]) {
  Deno.test(`a process is not placed on ${bad}, which lacks its command`, async () => {
    const web = await WebCluster.started(3);
    web.cluster.of(bad).life!.processes.which = () => Promise.resolve(undefined);
    await deploySites(web, "shop", onOthers(1));
    deepEqual(web.hostsOfServers(), [good]);
    await web.cluster.close();
  });

  Deno.test(`${bad} does not answer, and is used only if it is needed, with a warning`, async () => {
    const web = await WebCluster.started(3);
    web.cluster.agent(bad).peer.unmetRequirements = () => new Promise(() => {});
    await deploySites(web, "shop", onOthers(1));
    deepEqual(web.hostsOfServers(), [good]);
    const { problems } = await deploySites(web, "shop", onOthers(2));
    deepEqual(problems.map(({ why }) => why), ["It did not answer within 5s"]);
    deepEqual(web.hostsOfServers(), ["bravo", "charlie"]);
    await web.cluster.close();
  });
}

Deno.test("a network does not extend to a host without the module vxlan", async () => {
  await ComposeHost.inCluster(
    async (cli, { cluster }) => {
      const { options, machine: { disk } } = cluster.of("bravo").host;
      const folder = `/lib/modules/${options.facts.kernel}`;
      disk.makeDirectory(folder, 0o755, true);
      for (const name of ["modules.builtin", "modules.dep"]) {
        disk.writeNew(`${folder}/${name}`, new Uint8Array(), 0o644);
      }
      const on = (host: string) =>
        `{ image: web, deploy: { placement: { constraints: [node.hostname == ${host}] } } }`;
      cli.files["shop/compose.yaml"] = `services: { a: ${on("alpha")}, b: ${on("bravo")} }`;
      match((await cli.run("service plan shop shop")).stderr, /without the module "vxlan"/);
    },
    undefined,
    { routes: "10.0.0.0/24" },
  );
});

Deno.test("a misspelt requirement of a plugin causes a warning", async () => {
  const plugins = await hostCheckPlugins({}, ["podman"]);
  const [{ manifest }] = await plugins.builtIn();
  const { declared, warning } = await plugins.requirementsIn(
    { requires: ["podman", "podmann"] },
    manifest,
  );
  deepEqual([declared.map(({ id }) => id), warning?.severity], [["podman/podman"], "warning"]);
  match(warning!.what, /"podmann"/);
});
