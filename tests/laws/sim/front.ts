/** A model of `library/front`: a witness on each host, which reloads at once and retries refused connections. */
import { formatYaml } from "../project/tosca.ts";
import type { Files } from "../world.ts";
import type { WitnessNetwork } from "./network.ts";

export const frontFiles: Files = {
  "service.yaml": formatYaml({
    tosca_definitions_version: "tosca_2_0",
    imports: [{ profile: "org.khutulun:1.1" }],
    service_template: {
      node_templates: {
        proxy: {
          type: "Process",
          properties: {
            command: ["witness", "front", "0", {
              $concat: ["list:sites=", { $get_artifact: ["SELF", "sites"] }],
            }],
            serves_sites: true,
            site_features: ["compress", "hsts_seconds"],
            reload_signal: "USR2",
            settings: { ExecReload: "/bin/true" },
          },
          artifacts: { sites: { type: "RenderedFile", file: "sites.j2" } },
        },
      },
      policies: [{
        everywhere: { type: "Placement", targets: ["proxy"], properties: { each_host: true } },
      }],
    },
  }),
  "sites.j2": "{% for site in sites %}\n{{ site.name }}" +
    "{% for each in site.to %} {{ each.address }}:{{ each.port }}{% endfor %} .\n{% endfor %}\n",
};

/** Requests a site through every front. Returns the first error, or else the last answer. */
export function requestSite(network: WitnessNetwork, site: string): string {
  const answers = network.hosts.flatMap((host) =>
    host.programs.witnesses().filter(({ role }) => role === "front").map((front) => {
      const tried = (front.listed(site) ?? []).map((endpoint) => network.request(host, endpoint));
      return tried.find((each) => !each.startsWith("!")) ?? tried[0] ??
        "! the front has no replica";
    })
  );
  return answers.find((each) => each.startsWith("!")) ?? answers.at(-1) ?? "! no front runs";
}
