/**
 * The extra nodes of a self-modifying service in the simulated cluster: a client of the replicas, programs that change
 * inputs, and jobs.
 */
import type { JsonObject } from "../../../core/base/mod.ts";
import { problem } from "../../../core/base/mod.ts";
import type { Language } from "../../../core/agent/mod.ts";
import { modelLanguage } from "../simulation/simulated_host.ts";

const typed = (...names: string[]) => names.map((name) => `org.khutulun:1.0::${name}`);

/** Programs that compete by proposing different values for the input "count". */
export const rivals = ["scaler", "rival"] as const;

/** The program that reads the list of web servers. */
export const clientNode = "client";

/** The jobs: one runs once, and the other runs every four minutes. */
const jobs = { once: "once", report: "*-*-* *:0/4:00" } as const;

/** The template from which the competing programs deploy child services. */
export const childTemplate = "site";

/** The possible names of child services. */
export const children = ["tenant-ada", "tenant-bob"] as const;

export function isChild(service: string): boolean {
  return children.some((each) => each === service);
}

/** The bounds of the input "count". */
export const countMin = 1;
export const countMax = 4;

/** The drain timeout of a web server. */
export const drainMs = 10_000;

/** Whether the node is the client or one of the competing programs, all of which are long-running. */
export function isMeshProgram(vertex: string): boolean {
  return vertex === clientNode || rivals.some((each) => each === vertex);
}

export function isJob(vertex: string): boolean {
  return Object.hasOwn(jobs, vertex);
}

const script = { implementation: { primary: "save.sh" } };

/** The operations that can be run on a web server. */
export const webInterfaces: JsonObject = {
  admin: { types: ["Admin"], operations: { save: script, tell: script } },
};

/**
 * Two nodes that scripts install; the second depends on the first. Their names sort last, so that they do not affect
 * the placement of other nodes.
 */
const software = { first: "zone", user: "zonefile" } as const;

/** Whether the node's scripts run again for each new version. */
export function isSetUp(vertex: string): boolean {
  return vertex === software.first;
}

const operationsOf = (type: string, operations: Readonly<Record<string, JsonObject>>) => ({
  types: [`org.khutulun:1.0::${type}`],
  operations: Object.fromEntries(
    Object.entries(operations).map(([name, inputs]) => [name, { ...script, inputs }]),
  ),
});

/** Returns the operation that has to succeed before this one begins: `khutulun.alpha.zonefile-0 create`. */
export function prerequisiteOf(operation: string): string | undefined {
  const [, service, item, name] = /^(khutulun\.[^.]+)\.(\S+) (\S+)$/.exec(operation) ?? [];
  const link = `${service}.${software.user}-0.dependency.0.scripts`;
  switch (`${item.split("-")[0]} ${name}`) {
    case `${software.first} configure`:
      return `${service}.${software.first}-0 create`;
    case `${software.user} add_source`:
      return `${service}.${software.first}-0 configure`;
    case `${software.user} add_target`:
      return `${link}.target add_source`;
    case `${software.user} create`:
      return `${link}.source add_target`;
  }
}

/** The template's files other than the graph. */
export const meshFiles = { "web.j2": "", "save.sh": "#!/bin/sh\n" };

const source = { file: "service.yaml", line: 1, column: 1 };
const save = { kind: "call_operation", name: "admin.save" };
const tell = { kind: "call_operation", name: "admin.tell" };

/** Returns the nodes, policies and workflows. */
export function meshGraph(service: string): {
  readonly vertexes: JsonObject[];
  readonly policies: JsonObject[];
  readonly workflows: JsonObject[];
} {
  const environment = { SERVICE: service, VERSION: "${version}" };
  const watch = {
    ...{ name: "watch", index: 0, target: "web", capability: "feature", types: typed("Watch") },
    metadata: { "khutulun.leads_to": "all" },
  };
  const program = (name: string, parts: JsonObject): JsonObject => ({
    ...{ id: name, name, index: 0, count: 1, types: typed("Process", "Workload") },
    ...parts,
  });
  const scripted = (name: string, parts: JsonObject): JsonObject => ({
    ...{ id: name, name, index: 0, count: 1, types: typed("Software") },
    ...parts,
  });
  const use = {
    ...{ name: "dependency", index: 0, target: software.first, capability: "feature" },
    types: typed("Dependency"),
    interfaces: {
      configure: operationsOf("Relationship.Configure", {
        add_source: {},
        add_target: {},
        remove_source: {},
      }),
    },
  };
  const config = { types: typed("RenderedFile", "File"), file: "web.j2" };
  return {
    vertexes: [
      program(clientNode, {
        properties: {
          command: [clientNode, { $get_artifact: ["SELF", "config"] }],
          environment,
        },
        artifacts: { config },
        edges: [watch],
      }),
      ...rivals.map((name) =>
        program(name, {
          properties: { command: [name], environment, mesh: true },
          edges: [watch],
        })
      ),
      ...Object.entries(jobs).map(([name, schedule]) =>
        program(name, { properties: { command: ["job", name], schedule } })
      ),
      scripted(software.first, {
        interfaces: {
          standard: operationsOf("Lifecycle.Standard", {
            create: {},
            configure: { VERSION: "${version}" },
            delete: {},
          }),
        },
      }),
      scripted(software.user, {
        interfaces: { standard: operationsOf("Lifecycle.Standard", { create: {} }) },
        edges: [use],
      }),
    ],
    policies: [
      {
        ...{ name: "scaling", types: typed("Control"), targets: [...rivals] },
        properties: { inputs: ["count"], services: [childTemplate], every: "10 s" },
      },
      {
        ...{ name: "watching", types: typed("Control"), targets: ["web"], properties: {} },
        triggers: [{ name: "new", event: "standard.changed", action: [tell], source }],
      },
    ],
    workflows: [{ name: "all", steps: [{ name: "web", target: "web", activities: [save] }] }],
  };
}

/** The node that represents the web servers of another service. */
export const backendNode = "backend";

/** Returns a client whose file lists the web servers of the service `backend`. */
export function proxyVertexes(service: string, backend: string): JsonObject[] {
  const watch = {
    ...{ name: "watch", index: 0, target: backendNode, capability: "feature" },
    types: typed("Watch"),
    metadata: { "khutulun.leads_to": "all" },
  };
  return [{
    ...{ id: backendNode, name: backendNode, index: 0, count: 1, types: typed("Elsewhere") },
    properties: { service: backend, node: "web" },
  }, {
    ...{
      id: clientNode,
      name: clientNode,
      index: 0,
      count: 1,
      types: typed("Process", "Workload"),
    },
    properties: {
      command: [clientNode, { $get_artifact: ["SELF", "config"] }],
      environment: { SERVICE: service, VERSION: "${version}", BACKEND: backend },
    },
    artifacts: { config: { types: typed("RenderedFile", "File"), file: "web.j2" } },
    edges: [watch],
  }];
}

/** The model language, extended with bounds on the input "count". */
export const boundedLanguage: Language = {
  ...modelLanguage,
  compile: async (template) => {
    const { count } = template.inputs;
    const isValid = count === undefined || Number(count) >= countMin && Number(count) <= countMax;
    if (isValid) return await modelLanguage.compile(template);
    const parts = { what: `Cannot take ${count} for input "count"`, why: "It is out of bounds" };
    return { value: undefined, problems: [problem("TOSCA_VALIDATION", parts)] };
  },
};
