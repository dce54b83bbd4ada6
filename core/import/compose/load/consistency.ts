/** The checks that involve more than one value: undefined references, conflicting settings and dependency cycles. */
import { didYouMean } from "../../../base/mod.ts";
import type { YamlMap, YamlNode } from "../../../yaml/mod.ts";
import type { Diagnostics } from "./diagnostics.ts";
import {
  entries,
  field,
  formatPath,
  inService,
  items,
  nameOf,
  PathTable,
  rewrite,
  type Rule,
  textAt,
  valueAt,
} from "./nodes.ts";
import { isIpAddress } from "./quantities.ts";
import { hasUnsetUse } from "./scalars.ts";

/** Reports a fault, unless the value is still incomplete because a variable is unset. */
function reject(diagnostics: Diagnostics, at: YamlNode, what: string, fix: string): void {
  if (diagnostics.allowMissing && hasUnsetUse(at)) return;
  diagnostics.reject("invalid-value", { at, what, fix });
}

/** Checks the resources and mounts of a merged model, including those of inactive services. */
export function checkResources(model: YamlMap, diagnostics: Diagnostics): void {
  rewrite(model, resourceChecks, diagnostics);
}

/** Returns a rule that reports the fault and the fix that `find` returns. */
function check(find: (node: YamlNode) => readonly [string, string] | false): Rule<Diagnostics> {
  return (node, diagnostics, path) => {
    const found = find(node);
    if (found) reject(diagnostics, node, `"${formatPath(path)}" ${found[0]}`, found[1]);
    return node;
  };
}

function oneSource(...keys: string[]): Rule<Diagnostics> {
  return check((node) => {
    const count = keys.filter((key) => field(node, key)).length;
    const fix = `Set exactly one of ${keys.join(", ")}`;
    if (count > 1) return ["has more than one source", fix];
    return count === 0 && !field(node, "driver") && !field(node, "external") &&
      ["has no source", fix];
  });
}

const resourceChecks = new PathTable<Rule<Diagnostics>>({
  "secrets.*": oneSource("file", "environment"),
  "configs.*": oneSource("file", "environment", "content"),
  "volumes.*": check((volume) => {
    const extra = entries(volume).map(nameOf).find((key) => !/^(name$|external$|x-)/.test(key));
    return valueAt(volume, "external") === true && extra !== undefined &&
      [`is external, so it cannot have "${extra}"`, `Remove "${extra}" or "external"`];
  }),
  "services.*.ports.*.host_ip": check((address) =>
    !isIpAddress(textAt(address)) && ["is not an IP address", "Write an address, or remove the key"]
  ),
  "services.*.volumes.*": check((mount) =>
    textAt(mount, "type") === "bind" && !field(mount, "source") &&
    ["has a bind mount without a source", 'Add "source"']
  ),
  "services.*.develop.watch.*.path": check((path) => !textAt(path) && ["is empty", "Write a path"]),
  [inService("gpus.* deploy.resources.reservations.devices.*")]: check((request) =>
    !!field(request, "count") && !!field(request, "device_ids") &&
    ['has both "count" and "device_ids"', "Remove one of the two"]
  ),
});

/** Checks the active services of a normalised model. */
export function checkConsistency(root: YamlMap, inactive: YamlMap, diagnostics: Diagnostics): void {
  const containerNames = new Map<string, string>();
  for (const entry of entries(root.get("services"))) {
    const [name, service] = [nameOf(entry), entry.value];
    const report: Report = (at, fault, fix) =>
      reject(diagnostics, at, `The service "${name}" ${fault}`, fix);
    if (!["image", "build", "provider"].some((key) => field(service, key))) {
      report(entry.key, "has no image", 'Add "image" or "build"');
    }
    checkReferences(service, root, inactive, report);
    checkBuild(service, root, report);
    checkSettings(service, report);
    checkLimits(service, report);
    const container = field(service, "container_name");
    const owner = containerNames.get(textAt(container));
    if (container && owner) report(container, `has the container name of "${owner}"`, "Rename one");
    containerNames.set(textAt(container), name);
  }
  for (const { key, value } of entries(root.get("secrets"))) {
    if (["external", "file", "environment"].some((source) => field(value, source))) continue;
    reject(
      diagnostics,
      key,
      `The secret "${textAt(key)}" has no source`,
      "Set file or environment",
    );
  }
  checkCycles(root.get("services"), diagnostics);
}

type Report = (at: YamlNode, fault: string, fix: string) => void;

function checkReferences(
  service: YamlNode,
  root: YamlMap,
  inactive: YamlMap,
  report: Report,
): void {
  const keys = (key: string): YamlNode[] => entries(field(service, key)).map((entry) => entry.key);
  const sources = (list: readonly YamlNode[]): YamlNode[] =>
    list.map((item) => field(item, "source") ?? item);
  const listed = (...path: string[]): readonly YamlNode[] => items(field(service, ...path));
  const references = {
    networks: keys("networks"),
    models: keys("models"),
    volumes: sources(
      listed("volumes").filter((each) =>
        textAt(each, "type") === "volume" && field(each, "source")
      ),
    ),
    secrets: sources([...listed("secrets"), ...listed("build", "secrets")]),
    configs: sources(listed("configs")),
  };
  const checkDefined = (section: string, at: YamlNode): void => {
    if (field(root, section, textAt(at))) return;
    report(
      at,
      `refers to the ${section.slice(0, -1)} "${textAt(at)}", which is not defined`,
      didYouMean(textAt(at), entries(root.get(section)).map(nameOf)) ??
        `Define it under the top-level key "${section}"`,
    );
  };
  for (const [section, names] of Object.entries(references)) {
    for (const at of names) checkDefined(section, at);
  }
  for (const { key, value } of entries(field(service, "depends_on"))) {
    const [profile] = items(field(inactive, textAt(key), "profiles"));
    const isRequired = valueAt(value, "required") !== false ||
      textAt(service, "network_mode") === `service:${textAt(key)}`;
    if (!profile) checkDefined("services", key);
    else if (isRequired) {
      const fix = `Enable the profile "${textAt(profile)}", or set "required: false"`;
      report(key, `depends on "${textAt(key)}", whose profile is not enabled`, fix);
    }
  }
}

function checkBuild(service: YamlNode, root: YamlMap, report: Report): void {
  const build = field(service, "build");
  if (!build) return;
  if (field(build, "dockerfile") && field(build, "dockerfile_inline")) {
    report(build, 'has both "dockerfile" and "dockerfile_inline"', "Remove one of the two");
  }
  for (const { value } of entries(field(build, "additional_contexts"))) {
    const name = /^service:(.*)/.exec(textAt(value))?.[1];
    if (name === undefined || field(root, "services", name, "build")) continue;
    report(value, `builds from "${name}", which has no build`, 'Name a service that has "build"');
  }
  const platform = field(service, "platform");
  const platforms = items(field(build, "platforms")).map((each) => textAt(each));
  if (platform && platforms.length > 0 && !platforms.includes(textAt(platform))) {
    report(platform, "is not built for its platform", 'Add the platform to "build.platforms"');
  }
}

function checkSettings(service: YamlNode, report: Report): void {
  const mode = field(service, "network_mode");
  if (mode && field(service, "networks")) {
    report(mode, 'has both "network_mode" and "networks"', "Remove one of the two");
  }
  const [test] = items(field(service, "healthcheck", "test"));
  if (test && !["CMD", "CMD-SHELL", "NONE"].includes(textAt(test))) {
    report(test, "has an invalid health check", 'Start "test" with CMD, CMD-SHELL or NONE');
  }
  for (const rule of items(field(service, "develop", "watch"))) {
    if (field(rule, "target") || /^re(build|start)$/.test(textAt(rule, "action"))) continue;
    report(rule, "has a watch rule without a target", 'Add "target"');
  }
  const targets = new Set<string>();
  for (const mount of [...items(field(service, "tmpfs")), ...items(field(service, "volumes"))]) {
    const at = field(mount, "target") ?? mount;
    const target = mount.kind === "map" ? textAt(at) : textAt(at).split(":")[0];
    if (targets.has(target)) report(at, `mounts "${target}" twice`, "Remove one of the mounts");
    targets.add(target);
  }
}

/** The settings that also exist under `deploy.resources`. */
const resourceAliases = {
  cpus: ["limits", "cpus"],
  mem_limit: ["limits", "memory"],
  pids_limit: ["limits", "pids"],
  mem_reservation: ["reservations", "memory"],
};

function checkLimits(service: YamlNode, report: Report): void {
  const conflict = (at: YamlNode, key: string, other: string): void =>
    report(at, `has different values in "${key}" and "deploy.${other}"`, "Set only one of the two");
  for (const [key, [group, name]] of Object.entries(resourceAliases)) {
    const [own, others] = [field(service, key), field(service, "deploy", "resources", group)];
    if (!own || !others || textAt(own) === textAt(others, name)) continue;
    conflict(own, key, `resources.${group}.${name}`);
  }
  const [scale, replicas] = [field(service, "scale"), field(service, "deploy", "replicas")];
  if (scale && replicas && textAt(scale) !== textAt(replicas)) conflict(scale, "scale", "replicas");
  const count = scale ?? replicas;
  if (!count) return;
  if (Number(textAt(count)) < 0) report(count, "has a negative replica count", "Write 0 or more");
  if (Number(textAt(count)) > 1 && field(service, "container_name")) {
    report(count, "has several replicas and one container name", 'Remove "container_name"');
  }
}

/** Depth-first search with an explicit stack, because a chain of dependencies can be long. */
function checkCycles(services: YamlNode | undefined, diagnostics: Diagnostics): void {
  const finished = new Set<string>();
  const visit = (name: string) => ({
    name,
    remaining: entries(field(services, name, "depends_on")).values(),
  });
  for (const first of entries(services).map(nameOf)) {
    const stack = [visit(first)];
    const open = new Set([first]);
    while (stack.length > 0) {
      const { name, remaining } = stack.at(-1)!;
      const dependency = remaining.next().value;
      const next = dependency && nameOf(dependency);
      if (next === undefined) {
        finished.add(name);
        open.delete(stack.pop()!.name);
      } else if (open.has(next)) {
        const cycle = [...[...open].slice([...open].indexOf(next)), next].join(" → ");
        const what = `The dependencies form a cycle: ${cycle}`;
        return reject(diagnostics, dependency!.key, what, "Remove one of the dependencies");
      } else if (!finished.has(next)) {
        open.add(next);
        stack.push(visit(next));
      }
    }
  }
}
