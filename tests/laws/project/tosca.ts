/** Converts a generated service to TOSCA templates. */
import { stringify } from "yaml";
import type { Json, JsonObject } from "../../../core/base/mod.ts";
import type { Nodes, Packaging, Policy } from "../cases/model.ts";
import { hosts, sourcesOf, targetsOf, tcpPortsOf } from "../cases/queries.ts";
import type { Files } from "../world.ts";
import { outerName } from "./names.ts";
import { ToscaNodes } from "./tosca_nodes.ts";

const builtIn = { profile: "org.khutulun:1.1" };
const ownProfile = { profile: "org.example.laws:1.0" };
const version = { tosca_definitions_version: "tosca_2_0" };

/** The profile with the type that a substituting template implements. */
export const profileText = formatYaml({
  ...version,
  ...ownProfile,
  node_types: { Application: {} },
});

const managedTypes = {
  interface_types: { Admin: { operations: { audit: {}, react: {} } } },
  node_types: Object.fromEntries(["Process", "Software"].map((type) => [
    `Managed${type}`,
    { derived_from: type, interfaces: { admin: { type: "Admin" } } },
  ])),
};

export function workflowOf(id: string): string {
  return `audit-${id}`;
}

/** Returns the files of a service. The template is `service.yaml`, and a substituting template is `inner.yaml`. */
export function toscaFiles(nodes: Nodes, packaging: Packaging): Files {
  const writer = new ToscaNodes(nodes, packaging);
  const ids = Object.keys(nodes).filter((id) => nodes[id].type !== "SourceFolder");
  const managed = ids.filter((id) => nodes[id].hasWorkflow);
  const workflows = (target: (id: string) => string, activity: (id: string) => Json): JsonObject =>
    managed.length === 0 ? {} : {
      workflows: Object.fromEntries(managed.map((id) => [
        workflowOf(id),
        { steps: { audit: { target: target(id), activities: [activity(id)] } } },
      ])),
    };
  // Only the first host has the program that a Unit adopts.
  const onFirstHost = { Placement: { properties: { hosts: hosts.slice(0, 1) } } };
  const policies = ids.flatMap((id) =>
    Object.entries({ ...nodes[id].policies, ...nodes[id].type === "Unit" && onFirstHost }).map((
      [type, policy],
    ) => ({
      [`${type.toLowerCase()}-${id}`]: policyOf(writer, id, type, policy),
    }))
  );
  const inputs = ids.some((id) => nodes[id].policies.Control) &&
    { inputs: { level: { type: "integer", default: 1 } } };
  const template = {
    ...inputs,
    node_templates: Object.fromEntries(ids.map((id) => [writer.name(id), writer.template(id)])),
    ...policies.length > 0 && { policies },
    ...workflows((id) => writer.name(id), () => ({ call_operation: "admin.audit" })),
  };
  const types = managed.length > 0 && managedTypes;
  if (!packaging.isSubstituted) {
    const service = { ...version, imports: [builtIn], ...types, service_template: template };
    return { "service.yaml": formatYaml(service), ...writer.files };
  }
  const inner = { substitution_mappings: { node_type: "Application" }, ...template };
  const outer = {
    ...inputs,
    node_templates: { [outerName]: { type: "Application", directives: ["substitute"] } },
    ...workflows(() => outerName, (id) => ({ delegate: workflowOf(id) })),
  };
  return {
    "service.yaml": formatYaml({ ...version, imports: [ownProfile], service_template: outer }),
    "inner.yaml": formatYaml({
      ...version,
      imports: [builtIn, ownProfile],
      ...types,
      service_template: inner,
    }),
    ...writer.files,
  };
}

function policyOf(writer: ToscaNodes, id: string, type: string, policy: Policy): JsonObject {
  const { nodes } = writer;
  const [port] = tcpPortsOf(nodes, id);
  // The value "first" stands for a reference to the first suitable node.
  const references: Readonly<Record<string, () => string>> = {
    port: () => writer.name(port),
    url: () => `http://127.0.0.1:${nodes[port].properties.port}/`,
    node: () => writer.name(sourcesOf(nodes, id)[0]),
    created_by: () => writer.name(id),
    recovery: () => workflowOf(Object.keys(nodes).find((each) => nodes[each].hasWorkflow)!),
  };
  const needsPort = type === "HealthCheck" && targetsOf(nodes, id, "Port").length > 1 &&
    !("command" in policy.properties || "url" in policy.properties);
  const properties = Object.entries({ ...policy.properties, ...needsPort && { port: "first" } })
    .map(([name, value]) => [name, value === "first" ? references[name]() : value]);
  return {
    type,
    targets: [id, ...policy.partner ? [policy.partner] : []].map((each) => writer.name(each)),
    ...properties.length > 0 && { properties: Object.fromEntries(properties) },
    ...type === "Reaction" &&
      {
        triggers: {
          react: { event: "standard.ready", action: [{ call_operation: "admin.react" }] },
        },
      },
  };
}

/** Writes short collections on one line, as a person would. */
export function formatYaml(value: object): string {
  const format = (each: unknown, indent: string): string => {
    const flow = stringify(each, {
      collectionStyle: "flow",
      lineWidth: 0,
      blockQuote: false,
      defaultStringType: "QUOTE_DOUBLE",
      defaultKeyType: "PLAIN",
      doubleQuotedAsJSON: true,
      aliasDuplicateObjects: false,
    })
      .trimEnd();
    if (typeof each !== "object" || indent !== "" && indent.length + flow.length < 100) {
      return ` ${flow}`;
    }
    const entries = Array.isArray(each)
      ? each.map((item) => ["-", item])
      : Object.entries(each!).map((
        [key, item],
      ) => [`${key.startsWith("*") ? `"${key}"` : key}:`, item]);
    return entries.map(([key, item]) => `\n${indent}${key}${format(item, `${indent}  `)}`).join("");
  };
  return `${format(value, "").trimStart()}\n`;
}
