import type { YamlNode } from "../../yaml/mod.ts";
import type { Draft, NodeDraft, TemplatePath } from "../draft/mod.ts";
import type { KeyImports } from "./service_import.ts";
import { entriesOf, get, isTrue, itemsOf, namedOf, textOf } from "./tree.ts";

/** Converters for start order (`depends_on`) and optional services (`profiles`). */
export const orderKeys: KeyImports = {
  depends_on(service, value) {
    let place: TemplatePath | undefined;
    for (const { name, value: more, at } of namedOf(value)) {
      if (!service.context.services.has(name)) {
        const isNeeded = !/^false$/i.test(textOf(get(more, "required")) ?? "");
        if (isNeeded) {
          service.addNote("lost", at, `the dependency on "${name}", which was not imported`);
        }
        continue;
      }
      place = service.node.require("dependency", name);
      service.context.draft.recordOrigin(at, place);
      if (
        textOf(get(more, "condition")) === "service_healthy" &&
        !get(service.context.services.get(name), "healthcheck", "test")
      ) {
        service.addNote(
          "differs",
          at,
          `the service waits only until "${name}" runs, because the health check in its image cannot be imported`,
          {
            place,
            fix: "To wait for readiness, add a HealthCheck policy",
          },
        );
      }
      if (isTrue(get(more, "restart"))) {
        service.addNote("differs", at, `the service does not restart when "${name}" restarts`, {
          place,
        });
      }
    }
    return place;
  },

  profiles(service, value) {
    const names = itemsOf(value).map((item) => textOf(item) ?? "").filter((name) => name !== "");
    const [first, ...more] = names;
    if (first === undefined) return;
    const { inputs } = service.context.draft;
    if (!inputs.has(first)) {
      inputs.set(first, {
        type: "integer",
        default: 0,
        description: `Set to 1 to run the services of profile "${first}"`,
      });
    }
    service.node.count = { $get_input: first };
    const place = service.node.at("count");
    if (more.length > 0) {
      service.addNote(
        "differs",
        value,
        `only profile "${first}" enables the service, not ${more.join(", ")}`,
        { place },
      );
    }
    return place;
  },
};

/** Returns the services that must complete before others start. They become jobs. */
export function jobsOf(services: ReadonlyMap<string, YamlNode>): ReadonlySet<string> {
  const found = [...services.values()].flatMap((service) =>
    entriesOf(get(service, "depends_on")).filter(({ value }) =>
      textOf(get(value, "condition")) === "service_completed_successfully"
    ).map(({ name }) => name)
  );
  return new Set(found.filter((name) => services.has(name)));
}

/** Returns the service whose network namespace this service joins through `network_mode`, or `undefined`. */
function ownerOf(services: ReadonlyMap<string, YamlNode>, name: string): string | undefined {
  const mode = /^(service|container):(.*)$/.exec(
    textOf(get(services.get(name), "network_mode")) ?? "",
  );
  if (!mode) return undefined;
  if (services.has(mode[2])) return mode[2];
  return [...services].find(([, service]) => textOf(get(service, "container_name")) === mode[2])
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
