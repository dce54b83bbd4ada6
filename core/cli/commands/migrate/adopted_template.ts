import type { FoundService } from "../../../api/mod.ts";

/** Node names for well-known ports. */
const knownPorts: Readonly<Record<string, string>> = {
  "tcp/80": "http",
  "tcp/443": "https",
  "tcp/25": "smtp",
  "tcp/53": "dns",
  "udp/53": "dns-udp",
};

/** Derives a valid service name from the name of the unit or container. */
export function deriveServiceName({ container, unit }: FoundService): string {
  const name = container ?? unit!.replace(/\.service$/, "");
  const plain = name.toLowerCase().replaceAll(/[^a-z0-9]+/g, "-").replaceAll(/^-+|-+$/g, "");
  return plain.slice(0, 50).replace(/-$/, "") || "adopted";
}

/** Returns the listening ports (`tcp/80`), keyed by the name of their `Port` node. */
export function namedPorts({ ports }: FoundService): ReadonlyMap<string, string> {
  return new Map(
    ports.map((key) => [knownPorts[key] ?? key.replace("tcp/", "port-").replace("/", "-"), key]),
  );
}

/** Generates the template that describes a running unit or container, pinned to its current host. */
export function generateTemplate(found: FoundService, name: string): string {
  const ports = [...namedPorts(found)].map(([node, key]): [string, string] =>
    node === name ? [`${node}-port`, key] : [node, key]
  );
  const subject = found.unit === undefined
    ? `container: ${JSON.stringify(found.container)}`
    : `unit: ${JSON.stringify(found.unit)}`;
  const from = found.package === undefined ? "" : `, from package ${found.package}`;
  return [
    `# ${
      found.unit ?? `Container ${found.container}`
    } of host ${found.host}${from}, as it ran before`,
    "tosca_definitions_version: tosca_2_0",
    "imports:",
    "  - profile: org.khutulun:1.1",
    "service_template:",
    "  node_templates:",
    ...ports.map(([node, key]) => {
      const [protocol, port] = key.split("/");
      const more = protocol === "tcp" ? "" : `, protocol: ${protocol}`;
      return `    ${node}: { type: Port, properties: { port: ${port}${more} } }`;
    }),
    `    ${name}:`,
    "      type: Unit",
    `      properties: { ${subject} }`,
    ...ports.length > 0
      ? ["      requirements:", ...ports.map(([node]) => `        - port: ${node}`)]
      : [],
    "  policies:",
    "    - home:",
    "        type: Placement",
    `        targets: [${name}]`,
    `        properties: { hosts: [${JSON.stringify(found.host)}] }`,
    "",
  ].join("\n");
}
