/** Converts a generated service to a compose project. */
import type { Json, JsonObject } from "../../../core/base/mod.ts";
import type { Nodes, Packaging } from "../cases/model.ts";
import { idsOf, sitesOf, targetsOf, tcpPortsOf } from "../cases/queries.ts";
import { secrets, shareFolder } from "../cases/values.ts";
import type { Files } from "../world.ts";
import { imageOf, nameOf } from "./names.ts";
import { programFiles } from "./program_files.ts";
import { formatYaml } from "./tosca.ts";
import { witnessCommand } from "./witness_command.ts";

const duration = (value: Json): string => String(value).replace(" ", "");

const variableOf = (secret: string): string => secret.toUpperCase().replace("-", "_");

/** The compose settings for each property of a container. */
const settings: Readonly<Record<string, (value: Json, id: string) => JsonObject>> = {
  environment: (value) => ({
    environment: JSON.parse(JSON.stringify(value).replaceAll("$", "$$$$")),
  }),
  environment_files: (_, id) => ({ env_file: [`${id}.env`] }),
  working_directory: (value) => ({ working_dir: value }),
  stop_timeout: (value) => ({ stop_grace_period: duration(value) }),
  memory_limit: (value) => ({ mem_limit: String(value).replace(" MiB", "m") }),
  cpu_limit: (value) => ({ cpus: value }),
  add_capabilities: (value) => ({ cap_add: value }),
  drop_capabilities: (value) => ({ cap_drop: value }),
  files: () => ({}),
  aliases: () => ({}),
};

export function composeFiles(nodes: Nodes, packaging: Packaging): Files {
  const name = (id: string): string => nameOf(nodes, id, packaging);
  const byName = (ids: readonly string[], value: (id: string) => Json): JsonObject =>
    Object.fromEntries(ids.map((id) => [name(id), value(id)]));
  const containers = idsOf(nodes, "Container");
  const project = withoutEmpty({
    services: byName(containers, (id) => serviceOf(nodes, id, packaging)),
    networks: byName(idsOf(nodes, "Network"), (id) => nodes[id].properties),
    volumes: byName(
      idsOf(nodes, "Directory"),
      (id): JsonObject =>
        nodes[id].properties.shared_volume ? { "x-khutulun": { share: shareFolder } } : {},
    ),
  });
  const variables = ["token-a", "token-b"].map((each) =>
    `${variableOf(each)}='${secrets[each]}'\n`
  );
  return Object.assign(
    { "compose.yaml": formatYaml(project), ".env": variables.join("") },
    ...containers.map((id) => programFiles(id, nodes[id])),
  );
}

function serviceOf(nodes: Nodes, id: string, packaging: Packaging): JsonObject {
  const name = (each: string): string => nameOf(nodes, each, packaging);
  const node = nodes[id];
  const { links, properties, policies: { HealthCheck, Redundancy, Update } } = node;
  const inside = (target: string, source = id): Json =>
    nodes[source].links[target].properties.inside;
  const unused = (): Json => null;
  const command = witnessCommand(nodes, id, {
    port: (port) => String(inside(port)),
    directory: inside,
    endpoints: (to) => `${name(to)}:${inside(tcpPortsOf(nodes, to)[0], to)}`,
    secret: (secret) => `\${${variableOf(secret)}}`,
    artifact: unused,
    certificate: unused,
  });
  const ports = targetsOf(nodes, id, "Port");
  const portText = (port: string): string =>
    `${inside(port)}/${nodes[port].properties.protocol ?? "tcp"}`;
  const { command: check, interval, timeout = "5 s" } = HealthCheck?.properties ?? {};
  const { order, parallel } = Update?.properties ?? {};
  return withoutEmpty({
    ...node.isBuilt
      ? { build: { context: id, dockerfile: "Containerfile" } }
      : { image: imageOf(node, packaging) },
    command,
    ...Object.assign(
      {},
      ...Object.entries(properties).map(([key, value]) =>
        settings[key]?.(value, id) ?? { [key]: value }
      ),
    ),
    expose: ports.map(portText),
    ports: ports.filter((port) => "port" in nodes[port].properties)
      .map((port) => `${nodes[port].properties.port}:${portText(port)}`),
    "x-sites": ports.flatMap((port) =>
      sitesOf(nodes[port]).map((site) => ({ site, port: inside(port) }))
    ),
    volumes: [
      ...targetsOf(nodes, id, "Directory")
        .map((each) =>
          `${name(each)}:${inside(each)}${links[each].properties.read_only ? ":ro" : ""}`
        ),
      ...Object.keys(properties.files ?? {}).map((path) => `./${id}.conf:${path}:ro`),
    ],
    networks: Object.fromEntries(
      targetsOf(nodes, id, "Network").map((
        each,
      ) => [name(each), withoutEmpty({ aliases: properties.aliases })]),
    ),
    depends_on: targetsOf(nodes, id, "Container").filter((to) => links[to].type !== "Watch").map(
      name,
    ),
    healthcheck: HealthCheck && {
      test: ["CMD", ...check as Json[] ?? ["probe", String(inside(tcpPortsOf(nodes, id)[0]))]],
      interval: duration(interval),
      timeout: duration(timeout),
      start_period: "30s",
    },
    deploy: withoutEmpty({
      replicas: Redundancy?.properties.max,
      // After a failure, an Update policy rolls back by default, but `update_config` pauses.
      update_config: Update &&
        withoutEmpty({ order, parallelism: parallel, failure_action: "rollback" }),
    }),
  });
}

export function withoutEmpty(object: Readonly<Record<string, Json | undefined>>): JsonObject {
  return Object.fromEntries(
    Object.entries(object).filter(([, value]) =>
      value !== undefined && (typeof value !== "object" || Object.keys(value ?? {}).length > 0)
    ),
  ) as JsonObject;
}
