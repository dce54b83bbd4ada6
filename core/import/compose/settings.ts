import type { YamlNode } from "../../yaml/mod.ts";
import type { ComposeProject } from "./load/mod.ts";
import { entriesOf, get } from "./tree.ts";

/** The resolved model to convert. The quadlet import provides only the required fields. */
export type Project =
  & Pick<ComposeProject, "folder" | "texts">
  & Partial<Omit<ComposeProject, "root">>
  & { readonly root: YamlNode };

/** A node of the model, with its place in the model. */
export interface Setting {
  readonly node: YamlNode;
  /** The node's map key, or the node itself in a list. */
  readonly at: YamlNode;
  /** The path without list indexes and user-chosen names, such as `deploy.endpoint_mode` or `volumes.driver`. */
  readonly key: string;
  readonly parent?: Setting;
  readonly service?: string;
  /** Whether the node belongs to an `x-` key of another tool, or to a holder of YAML anchors. */
  readonly isForeign: boolean;
}

/** Maps whose keys are names that the user chooses. */
const namedMap =
  /^(volumes|secrets|configs|models)$|(^|\.)(networks|depends_on|ulimits|environment|labels|annotations|sysctls|args|driver_opts|options|storage_opt|extra_hosts|aux_addresses|additional_contexts)$/;

/** Lists all nodes of the model, parents first. */
export function settingsOf({ root, inactiveServices }: Project): readonly Setting[] {
  const settings: Setting[] = [];
  const visit = (setting: Setting, hasNames: boolean): void => {
    settings.push(setting);
    const { node, key, isForeign } = setting;
    for (const item of node.kind === "list" ? node.items : []) {
      visit({ ...setting, node: item, at: item, parent: setting }, false);
    }
    for (const { name, value, at } of entriesOf(node)) {
      const path = hasNames ? key : key === "" ? name : `${key}.${name}`;
      const isOurs = name === "x-khutulun" || path === "x-sites";
      const isExtension = !hasNames && name.startsWith("x-") && !isOurs;
      const child = { node: value, at, key: path, isForeign: isForeign || isExtension };
      visit({ ...setting, ...child, parent: setting }, !hasNames && namedMap.test(path));
    }
  };
  const sections = entriesOf(root).filter(({ name }) => name !== "services");
  for (const { name, value, at } of sections) {
    const isForeign = name.startsWith("x-") && !/^x-(khutulun|sites)$/.test(name);
    visit({ node: value, at, key: name, isForeign }, namedMap.test(name));
  }
  const services = [...entriesOf(get(root, "services")), ...entriesOf(inactiveServices)];
  for (const { name, value, at } of services) {
    visit({ node: value, at, key: "", service: name, isForeign: false }, false);
  }
  return settings;
}

/** Whether a setting or one of its ancestors satisfies a condition. */
export function isWithin(setting: Setting, test: (setting: Setting) => boolean): boolean {
  for (let at: Setting | undefined = setting; at; at = at.parent) if (test(at)) return true;
  return false;
}
