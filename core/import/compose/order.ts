import type { YamlNode } from "../../yaml/mod.ts";
import type { Draft, NodeDraft, TemplatePath } from "../draft/mod.ts";
import { extensionKey } from "./extension.ts";
import { isDefault } from "./load/mod.ts";
import type { KeyImports, ServiceImport } from "./service_import.ts";
import { entriesOf, get, ignore, isTrue, itemsOf, peek, textOf } from "./tree.ts";

/** Converters for start order (`depends_on`) and optional services (`profiles`). */
export const orderKeys: KeyImports = {
  depends_on(service, value) {
    let place: TemplatePath | undefined;
    for (const { name, value: options, at } of entriesOf(value)) {
      const isRequired = textOf(get(options, "required")) !== "false";
      if (!service.context.services.has(name)) {
        // The loader reports a dependency that is not defined at all.
        if (isRequired && (service.context.inactive.has(name) || !service.context.isCompose)) {
          service.addNote("lost", at, `the dependency "${name}" is missing`);
        } else ignore(options);
        continue;
      }
      place = service.node.require("dependency", name);
      service.context.draft.recordOrigin(at, place);
      noteDependency(service, name, options, place);
    }
    return place;
  },

  // A service of an inactive profile has no instances, unless an input enables the profile.
  profiles(service, value) {
    const [first, ...others] = itemsOf(value).map((item) => textOf(item) ?? "");
    if (!first || !service.context.inactive.has(service.name)) return;
    service.context.inputs.exclude(first);
    service.context.draft.inputs.set(first, {
      type: "integer",
      default: 0,
      description: `Set to 1 to run the services of profile "${first}"`,
    });
    service.node.count = { $get_input: first };
    const place = service.node.at("count");
    if (others.length > 0) {
      const what = `only the input "${first}" enables the service, not ${others.join(", ")}`;
      service.addNote("differs", value, what, { place });
    }
    return place;
  },
};

/** Reports where a `dependency`, which waits until its target is ready, differs from the options of `depends_on`. */
function noteDependency(
  service: ServiceImport,
  name: string,
  options: YamlNode,
  place: TemplatePath,
): void {
  const [condition, required, restart] = ["condition", "required", "restart"].map((key) =>
    get(options, key)
  );
  const hasCheck =
    itemsOf(get(service.context.services.get(name), "healthcheck", "test")).length > 1;
  const addNote = (at: YamlNode, what: string, fix?: string) =>
    service.addNote("differs", at, what, { place, fix });
  if (textOf(condition) === "service_healthy" && !hasCheck) {
    const what =
      `the service waits only until "${name}" runs, because the health check in an image does not affect readiness`;
    addNote(condition!, what, `Add a "healthcheck" with a "test" to "${name}"`);
  }
  if (peek(condition) === "service_started" && hasCheck) {
    addNote(condition!, `the service waits until "${name}" is healthy, not only until it starts`);
  }
  if (peek(required) === "false" && !service.context.inactive.has(name)) {
    addNote(required!, `the service does not start if "${name}" fails to start`);
  }
  if (isTrue(restart) && !isDefault(restart)) {
    addNote(restart!, `the service does not restart when "${name}" restarts`);
  }
}

/** Returns the services that become jobs: others wait for their completion, or they have a job mode or a schedule. */
export function jobsOf(services: ReadonlyMap<string, YamlNode>): ReadonlySet<string> {
  const found = [...services.values()].flatMap((service) =>
    entriesOf(get(service, "depends_on")).filter(({ value }) =>
      peek(get(value, "condition")) === "service_completed_successfully"
    ).map(({ name }) => name)
  );
  const isJob = ([name, service]: readonly [string, YamlNode]) =>
    found.includes(name) || peek(get(service, "deploy", "mode"))?.endsWith("-job") ||
    peek(get(service, extensionKey, "schedule"));
  return new Set([...services].filter(isJob).map(([name]) => name));
}

/** Returns the service whose network namespace this service joins through `network_mode`, or `undefined`. */
function ownerOf(services: ReadonlyMap<string, YamlNode>, name: string): string | undefined {
  const mode = /^(service|container):(.*)$/.exec(
    peek(get(services.get(name), "network_mode")) ?? "",
  );
  if (!mode) return undefined;
  if (services.has(mode[2])) return mode[2];
  return [...services].find(([, service]) => peek(get(service, "container_name")) === mode[2])
    ?.[0];
}

/** A key that compose does not have, with which the quadlet import names a container's pod. */
export const podKey = "Pod";

/** Creates a `Pod` node for each group of services that share a network namespace. */
export function makePods(
  draft: Draft,
  services: ReadonlyMap<string, YamlNode>,
): ReadonlyMap<string, NodeDraft> {
  const pods = new Map<string, NodeDraft>();
  const named = new Map<string, NodeDraft>();
  for (const [name, service] of services) {
    const podName = textOf(get(service, podKey));
    if (podName !== undefined) {
      if (!named.has(podName)) {
        named.set(podName, draft.node(draft.freeName(podName, `${podName}-pod`), "Pod"));
      }
      pods.set(name, named.get(podName)!);
      continue;
    }
    let root = name;
    const passed = new Set<string>();
    for (let next = ownerOf(services, name); next !== undefined; next = ownerOf(services, root)) {
      if (passed.has(next)) break;
      passed.add(next);
      root = next;
    }
    if (root === name || get(services.get(root), "network_mode")) continue;
    const pod = pods.get(root) ?? draft.node(draft.freeName(`${root}-pod`), "Pod");
    pods.set(root, pod).set(name, pod);
  }
  return pods;
}
