import { deepEqual } from "node:assert/strict";
import { indexKeyOf } from "../../core/agent/services/items/artifact_names.ts";
import { folderIndexName } from "../../core/base/mod.ts";
import { type Clout, cloutToJson } from "../../core/clout/mod.ts";
import { FakePodman } from "../support/plugins/fake_podman.ts";
import { IncludedPluginsHost } from "../support/simulation/included_plugins_host.ts";
import { uploadOf } from "../support/simulation/simulated_host.ts";
import { compiled, imported, samplesIn } from "./samples.ts";

/** Samples that produce unusual templates. The other samples differ from these only in their values. */
const rare = ["anchors", "graphics", "networks", "options", "profiles", "quadlet_pod", "storage"]
  .concat(["tunnel", "web_and_php"]);

/** Lists the build contexts, as the CLI does. A plan does not read their content. */
function folderIndexOf({ vertexes }: Clout): string {
  const contexts = [...vertexes.values()].flatMap(({ artifacts }) =>
    artifacts.get("context") ?? []
  );
  const folders = contexts.map((each) => [indexKeyOf("context", each), `sha256:${"0".repeat(64)}`]);
  return JSON.stringify({ folders: Object.fromEntries(folders) });
}

Deno.test("import: the built-in plugins can plan the templates generated from the samples", async () => {
  await IncludedPluginsHost.with(async (seeded) => {
    const podman = new FakePodman("5.4.2");
    const host = await seeded(undefined, podman.commands);
    const life = await host.start();
    const refused: string[] = [];
    for (const [name, files] of samplesIn("samples")) {
      if (!rare.includes(name)) continue;
      const { template, inputs } = await imported(files);
      const clout = await compiled(template, files, inputs);
      const upload = uploadOf({
        ...files,
        "service.yaml": JSON.stringify(cloutToJson(clout)),
        [folderIndexName]: folderIndexOf(clout),
      });
      const ref = { namespace: "default", service: name.replaceAll("_", "-") };
      const plan = await host.clock.run(
        life.agent.handlers.services.plan({ ref, template: { upload } }),
      ).catch((error) => ({ problems: [error.problem ?? error] }));
      for (const each of plan.problems) {
        refused.push(`${name}: ${each.code} ${each.what}; ${each.why}`);
      }
    }
    await life.stop();
    deepEqual(refused, []);
  });
});
