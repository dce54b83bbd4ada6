import { deepEqual } from "node:assert/strict";
import { parseData } from "../../core/yaml/mod.ts";
import { imported, problemsOf } from "./samples.ts";

/** Imports a project whose service `web` has the given settings, and checks that the template is valid. */
export async function convert(web: string, rest = "", files: Record<string, string> = {}) {
  const text = `services:\n  web: { image: example.org/web:1, restart: always, ${web} }\n${rest}`;
  const { template, notes } = await imported({ "shop/compose.yaml": text, ...files });
  deepEqual(await problemsOf(template), []);
  // deno-lint-ignore no-explicit-any
  const { inputs, node_templates, policies = [] } = (parseData(template) as any).service_template;
  return {
    inputs,
    nodes: node_templates,
    policies: Object.assign({}, ...policies),
    notes,
    keys: notes.map(({ kind, key }) => `${kind} ${key}`),
  };
}
