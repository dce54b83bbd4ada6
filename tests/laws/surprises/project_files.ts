/** Converts a project to a TOSCA template or a compose file. */
import type { Json, JsonObject } from "../../../core/base/mod.ts";
import { withoutEmpty } from "../project/compose.ts";
import { formatYaml } from "../project/tosca.ts";
import type { Files } from "../world.ts";
import {
  type Access,
  accountNames,
  allowedAddress,
  dataPaths,
  loginSecret,
  namespaceOf,
  otherNamespace,
  type Program,
  type Project,
  type Use,
} from "./model.ts";

const image = "localhost/witness:0";
const containerPort = 8000;

const settings: Readonly<Record<Access, JsonObject>> = {
  public: {},
  allow: { allow: [allowedAddress] },
  login: { login: loginSecret },
};

/** Returns the one file of a project. `service` is the name under which the project is deployed. */
export function projectFiles(project: Project, service: string): Files {
  return project.format === "compose"
    ? { "compose.yaml": formatYaml(composeOf(project, service)) }
    : { "service.yaml": formatYaml(templateOf(project, service)) };
}

/** The label under which a witness records the answers of a server. */
function peerLabelOf(use: Use): string {
  return "account" in use
    ? `${use.service}/account/${use.account}`
    : `${use.service}/node/${use.node}`;
}

export function parsePeerLabel(label: string): Use {
  const [service, kind, name] = label.split("/");
  return kind === "account" ? { service, account: name } : { service, node: name };
}

/** Another namespace names the server with its namespace. */
function serverOf(use: Use, client: string): string {
  return namespaceOf(client) === "default" ? use.service : `default/${use.service}`;
}

const variableOf = (label: string): string => `URL_${label.toUpperCase()}`;

/** Returns the part of a witness's command that needs no TOSCA function. */
function commandOf(role: string, { type, version = 0, uses, hasAccounts }: Program): Json[] {
  return [
    ...["witness", role, String(version)],
    ...type === "Container"
      ? [`tcp:http=${containerPort}`, ...dataPaths.map((path) => `write:${path}=${path}`)]
      : [],
    ...hasAccounts ? accountNames.map((name) => `account:${name}=${name}`) : [],
    ...Object.entries(uses).filter(([, use]) => "account" in use)
      .map(([label, use]) => `login:${peerLabelOf(use)}=${variableOf(label)}`),
  ];
}

function mountedVolumes({ programs, volumes }: Project): Project["volumes"][string][] {
  return Object.keys(volumes)
    .filter((id) => Object.values(programs).some(({ mounts }) => id in mounts))
    .map((id) => volumes[id]);
}

function composeOf(project: Project, service: string): JsonObject {
  const services = Object.entries(project.programs).map(([role, program]) => {
    const { name, replicas, mounts, sites, uses } = program;
    const connect = Object.entries(uses).flatMap(([label, use]) =>
      "account" in use ? [[variableOf(label), `${serverOf(use, service)}/${use.account}`]] : []
    );
    const definition = withoutEmpty({
      image,
      command: commandOf(role, program),
      expose: [containerPort],
      volumes: Object.entries(mounts).map(([id, path]) => `${project.volumes[id].name}:${path}`),
      deploy: withoutEmpty({ replicas }),
      "x-sites": Object.entries(sites).map(([site, access]) => ({ site, ...settings[access] })),
      "x-khutulun": withoutEmpty({ connect: Object.fromEntries(connect) }),
    });
    return [name, definition];
  });
  return withoutEmpty({
    services: Object.fromEntries(services),
    volumes: Object.fromEntries(mountedVolumes(project).map(({ name }) => [name, {}])),
  });
}

function templateOf(project: Project, service: string): JsonObject {
  const programs = Object.entries(project.programs);
  // A process and a container have different users, and both may mount a single copy.
  const singleCopy = { single_copy: true, mode: "0777" };
  const directories = mountedVolumes(project).map(({ name, isSingle }) => [
    name,
    withoutEmpty({ type: "Directory", properties: isSingle ? singleCopy : {} }),
  ]);
  const hasAccounts = programs.some(([, each]) => each.hasAccounts);
  const accounts = { type: "map", entry_schema: "string", default: project.accounts };
  return {
    tosca_definitions_version: "tosca_2_0",
    imports: [{ profile: "org.khutulun:1.1" }],
    service_template: withoutEmpty({
      inputs: hasAccounts ? { accounts } : {},
      node_templates: Object.assign(
        Object.fromEntries(directories),
        ...programs.map(([role, program]) => ({
          [program.name]: programNodeOf(project, role, program),
          [portNameOf(program)]: portNodeOf(program),
          ...useNodesOf(program, service),
        })),
      ),
      policies: programs.flatMap(([, program]) => policiesOf(project, program)),
    }),
  };
}

const portNameOf = ({ name }: Program): string => `${name}-http`;

function programNodeOf({ volumes }: Project, role: string, program: Program): JsonObject {
  const { type, mounts, uses, isOpen, hasAccounts } = program;
  const isContainer = type === "Container";
  const word = (key: string, value: Json): Json => ({ $concat: [`${key}=`, value] });
  const attribute = (...path: Json[]): Json => ({
    $get_attribute: ["SELF", "RELATIONSHIP", ...path],
  });
  const inside = (node: string, value: Json): Json =>
    isContainer ? { node, relationship: { properties: { inside: value } } } : node;
  const command = [
    ...commandOf(role, program),
    ...isContainer ? [] : [
      word("tcp:http", { $text: [attribute("port", 0, "TARGET", "port")] }),
      ...Object.keys(mounts).map((id, at) =>
        word(`write:${id}`, attribute("directory", at, "TARGET", "path"))
      ),
    ],
    ...Object.values(uses).flatMap((use, at) =>
      "node" in use
        ? [word(`peer:${peerLabelOf(use)}`, {
          $join: [attribute("connection", at, "endpoints"), ","],
        })]
        : []
    ),
  ];
  return {
    type,
    properties: {
      ...isContainer && { image },
      command,
      ...hasAccounts && { secret_values: { $get_input: "accounts" } },
    },
    ...isOpen && { capabilities: { connectable: { directives: ["internal", "external"] } } },
    requirements: [
      { port: inside(portNameOf(program), containerPort) },
      ...Object.entries(mounts).map(([id, path]) => ({
        directory: inside(volumes[id].name, path),
      })),
      ...Object.keys(uses).map((label) => ({ connection: label })),
    ],
  };
}

function portNodeOf(program: Program): JsonObject {
  const sites = Object.entries(program.sites);
  const restricted = sites.filter(([, access]) => access !== "public");
  return withoutEmpty({
    type: "Port",
    properties: withoutEmpty({
      sites: sites.filter(([, access]) => access === "public").map(([site]) => site),
      site_settings: Object.fromEntries(
        restricted.map(([site, access]) => [site, settings[access]]),
      ),
    }),
  });
}

function useNodesOf({ uses }: Program, client: string): JsonObject {
  return Object.fromEntries(
    Object.entries(uses).map(([label, use]): [string, Json] => {
      const service = serverOf(use, client);
      return [
        label,
        "account" in use
          ? {
            type: "Account",
            properties: { service, name: use.account, variable: variableOf(label) },
          }
          : { type: "Elsewhere", properties: { service, node: use.node } },
      ];
    }),
  );
}

function policiesOf({ grants }: Project, { name, replicas = 1, hasAccounts }: Program): Json[] {
  const offer = withoutEmpty({
    url: "http://{name}:{password}@{endpoint}/",
    passwords: { $get_input: "accounts" },
    grants: Object.fromEntries(grants.map((account) => [account, [otherNamespace]])),
  });
  const policy = (key: string, type: string, properties: JsonObject): Json => ({
    [key]: { type, targets: [name], properties },
  });
  return [
    ...replicas > 1 ? [policy(`${name}-replicas`, "Redundancy", { max: replicas })] : [],
    ...hasAccounts ? [policy("accounts", "Offer", offer)] : [],
  ];
}
