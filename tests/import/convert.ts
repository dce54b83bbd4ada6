/** Converts a compose project in memory, and returns its parsed template. */
import { deepEqual } from "node:assert/strict";
import { parse } from "yaml";
import { importFiles, type ImportOptions, type ImportResult } from "../../core/import/mod.ts";
import { defaultOptions, memoryImport, problemsOf } from "./samples.ts";

type Fields = Readonly<Record<string, unknown>>;

interface TemplateNode {
  readonly type: string;
  readonly count?: unknown;
  readonly properties: Fields;
  readonly artifacts?: Fields;
  readonly requirements?: readonly Fields[];
}

export interface Converted extends ImportResult {
  /** The node templates, with the properties that `copy` inherits. */
  readonly node: Readonly<Record<string, TemplateNode>>;
  readonly inputDefinitions: Readonly<Record<string, Fields>>;
  /** The properties of each policy, by policy name. */
  readonly policy: Readonly<Record<string, Fields>>;
  /** `KIND KEY` for each note. */
  readonly noteKeys: readonly string[];
}

/** The last podman argument of each compose container that has its own network namespace. */
export const lowPorts = "--sysctl=net.ipv4.ip_unprivileged_port_start=0";

/** Imports `compose.yaml` as the service `shop`, or as `options.project`, and checks that the template is valid. */
export async function convert(
  files: string | Readonly<Record<string, string>>,
  options: Partial<ImportOptions> = { project: "shop" },
): Promise<Converted> {
  const all = typeof files === "string" ? { "compose.yaml": files } : files;
  const result = await importFiles(memoryImport(all), ["compose.yaml"], {
    ...defaultOptions,
    ...options,
  });
  deepEqual(await problemsOf(result.template, all), [], result.template);
  const { inputs = {}, node_templates: node, policies = [] } =
    parse(result.template).service_template;
  for (const each of Object.values<{ copy?: string; properties?: Fields }>(node)) {
    each.properties = { ...each.copy && node[each.copy].properties, ...each.properties };
  }
  const named = (policies as Record<string, TemplateNode>[]).flatMap((each) =>
    Object.entries(each)
  );
  return {
    ...result,
    node,
    inputDefinitions: inputs,
    policy: Object.fromEntries(named.map(([name, { properties }]) => [name, properties])),
    noteKeys: result.notes.map(({ kind, key }) => `${kind} ${key}`),
  };
}

/** Returns a value with the secrets and the defaults of the inputs substituted, and with TOSCA's escape for a leading `$` removed. */
export function evaluate({ inputDefinitions, secrets }: Converted, value: unknown): unknown {
  const visit = (each: unknown): unknown => {
    if (typeof each === "string") return each.replace(/^\$\$/, "$");
    if (Array.isArray(each)) return each.map(visit);
    if (typeof each !== "object" || each === null) return each;
    if ("$secret" in each) return secrets.get(String(each.$secret));
    if ("$get_input" in each) return visit(inputDefinitions[String(each.$get_input)].default);
    const parts = "$concat" in each ? each.$concat : "$text" in each ? each.$text : undefined;
    if (Array.isArray(parts)) return parts.map(visit).join("");
    return Object.fromEntries(Object.entries(each).map(([key, item]) => [key, visit(item)]));
  };
  return visit(value);
}

/** The options that give a container the defaults of Docker. */
export const dockerDefaults = [lowPorts, "--pids-limit=-1"];
