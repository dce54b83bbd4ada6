/** Converts `deploy.placement` to placement policies. Swarm's node labels correspond to host labels. */
import { message, suggest } from "../../base/mod.ts";
import type { Writable, YamlNode } from "../../yaml/mod.ts";
import { literal, type TemplatePath } from "../draft/mod.ts";
import type { ServiceImport } from "./service_import.ts";
import { get, itemsOf, peek, textOf } from "./tree.ts";

const constraintPattern = /^\s*([\w.-]+)\s*(==|!=)\s*(.*?)\s*$/;
const labelPattern = /^(?:node|engine)\.labels\.(.+)$/;
/** Constraints that every host satisfies, because each host runs Linux and can manage the cluster. */
const alwaysTrue = /^(node\.role(==manager|!=worker)|node\.platform\.os(==linux|!=windows))$/i;

export function placement(service: ServiceImport, value: YamlNode): void {
  const { draft } = service.context;
  for (const item of itemsOf(get(value, "constraints"))) {
    const place = constrain(service, item);
    if (place) draft.recordOrigin(item, place);
  }
  for (const item of itemsOf(get(value, "preferences"))) {
    const label = labelPattern.exec(textOf(get(item, "spread")) ?? "")?.[1];
    if (label) {
      const place = service.addPolicy("spread", "Distribution", { label: literal(label) });
      draft.recordOrigin(item, place);
    } else service.addNote("lost", item, "replicas can be spread only over the values of a label");
  }
  const max = get(value, "max_replicas_per_node");
  if (textOf(max) === "1") {
    draft.recordOrigin(max!, service.addPolicy("apart", "Scattering", { mode: "strict" }));
  } else if (Number(peek(max)) > 1) {
    const what = `max_replicas_per_node ${peek(max)} is not supported: the only limit is 1`;
    service.addNote("lost", max!, what);
  }
}

/** Adds one policy for each constraint, so that a host must satisfy all constraints. */
function constrain(service: ServiceImport, item: YamlNode): TemplatePath | void {
  const [, key = "", operator, wanted] = constraintPattern.exec(textOf(item) ?? "") ?? [];
  const label = labelPattern.exec(key)?.[1];
  const add = (properties: Record<string, Writable>) =>
    service.addPolicy("place", "Placement", properties);
  if (operator === "==" && label) return add({ labels: new Map([[label, [literal(wanted)]]]) });
  if (operator === "==" && key === "node.hostname") return add({ hosts: [literal(wanted)] });
  if (alwaysTrue.test(`${key}${operator}${wanted}`)) return;
  const what = `the constraint "${peek(item)}" is not supported`;
  const fix = message(
    'Label the allowed hosts with "',
    suggest("host label"),
    '", and write node.labels.NAME == VALUE',
  );
  service.addNote("lost", item, what, { fix });
}
