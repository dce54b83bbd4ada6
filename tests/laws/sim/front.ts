/** A model of `library/front`: a witness on each host, which reloads at once and retries refused connections. */
import { formatYaml } from "../project/tosca.ts";
import type { Files, SiteAnswer } from "../world.ts";
import type { NetworkHost, WitnessNetwork } from "./network.ts";
import type { Witness } from "./witness.ts";

export const frontFiles: Files = {
  "service.yaml": formatYaml({
    tosca_definitions_version: "tosca_2_0",
    imports: [{ profile: "org.khutulun:1.1" }],
    service_template: {
      inputs: {
        address: { type: "string", default: "" },
        labels: {
          type: "map",
          entry_schema: { type: "list", entry_schema: "string" },
          default: {},
        },
      },
      node_templates: {
        proxy: {
          type: "Process",
          properties: {
            command: ["witness", "front", "0", {
              $concat: ["list:sites=", { $get_artifact: ["SELF", "sites"] }],
            }],
            environment: { LAW_ADDRESS: { $get_input: "address" } },
            serves_sites: true,
            site_features: [
              "allow",
              "atomic_reload",
              "compress",
              "hsts_seconds",
              "login",
              "wildcard",
            ],
            reload_signal: "USR2",
            settings: { ExecReload: "/bin/true" },
          },
          artifacts: { sites: { type: "RenderedFile", file: "sites.j2" } },
        },
      },
      policies: [{
        everywhere: {
          type: "Placement",
          targets: ["proxy"],
          properties: { each_host: true, labels: { $get_input: "labels" } },
        },
      }],
    },
  }),
  // A site has one line with its replicas, and one line with the statuses with which it can refuse a client.
  "sites.j2": [
    "{% for site in sites %}",
    '{% set address = site.name ~ ("" if site.path == "/" else site.path) %}',
    "{% set settings = site.settings | default({}) %}",
    "{{ address }}{% for each in site.to %} {{ each.address }}:{{ each.port }}{% endfor %} .",
    'refuses:{{ address }}{{ " 403" if settings.allow is defined else "" }}' +
    '{{ " 401" if settings.login is defined else "" }} .',
    "{% endfor %}\n",
  ].join("\n"),
};

/** Requests a site through every front. Returns the first error, or else the last answer. */
export function requestSite(network: WitnessNetwork, site: string): string {
  const answers = frontsOf(network).map((front) => forward(network, front, site));
  return answers.find((each) => each.startsWith("!")) ?? answers.at(-1) ?? "! no front runs";
}

/** Requests each `NAME` or `NAME/PATH` through the first front. Returns `undefined` if no front runs. */
export function requestAddresses(
  network: WitnessNetwork,
  addresses: readonly string[],
): Record<string, SiteAnswer> | undefined {
  const [front] = frontsOf(network);
  return front && Object.fromEntries(addresses.map((address) => {
    const site = route(front.witness.listedNames, address);
    if (site === undefined) return [address, { status: 404, body: "" }];
    const answer = forward(network, front, site);
    const body = answer.startsWith("!") ? "" : answer;
    const [status = body ? 200 : 503] = front.witness.listed(`refuses:${site}`)!;
    return [address, { status: Number(status), body }];
  }));
}

interface Front {
  readonly host: NetworkHost;
  readonly witness: Witness;
}

function frontsOf({ hosts }: WitnessNetwork): Front[] {
  return hosts.flatMap((host) =>
    host.programs.witnesses().filter(({ role }) => role === "front")
      .map((witness) => ({ host, witness }))
  );
}

/** The longest path wins. Only a name without any site uses its wildcard. */
function route(sites: readonly string[], address: string): string | undefined {
  const [name] = address.split("/");
  const hasSites = sites.some((site) => site.split("/")[0] === name);
  const routed = hasSites ? address : address.replace(/^[^.]+/, "*");
  return sites.filter((site) => `${routed}/`.startsWith(`${site}/`))
    .sort((one, other) => other.length - one.length)[0];
}

function forward(network: WitnessNetwork, { host, witness }: Front, site: string): string {
  const tried = (witness.listed(site) ?? []).map((endpoint) => network.request(host, endpoint));
  return tried.find((each) => !each.startsWith("!")) ?? tried[0] ?? "! the front has no replica";
}
