/**
 * Decides whether a generated service is valid. Each rule is either a rule of the profile or the manual, or something
 * that a witness needs in order to work, such as a port for its requests.
 */
import {
  type Case,
  connectionTypes,
  isOneOf,
  type Link,
  type Nodes,
  type Policy,
  resourceTypes,
  watchTypes,
  workloadTypes,
} from "./model.ts";
import {
  carriesRequests,
  enclosingOf,
  folderOf,
  holdsData,
  isJob,
  isOnceJob,
  isProgram,
  listenerOf,
  outermostOf,
  replicasOf,
  shareNetwork,
  sitesOf,
  sourcesOf,
  targetsOf,
  tcpPortsOf,
} from "./queries.ts";
import { composeProperties, requiredProperties } from "./values.ts";

export const [nodesMin, nodesMax] = [2, 8];

export function isValid(nodes: Nodes, format: Case["format"]): boolean {
  const ids = Object.keys(nodes);
  return ids.length <= nodesMax && !hasCycle(nodes) &&
    ids.some((id) => !isOneOf(resourceTypes, nodes[id].type)) &&
    ids.every((id) =>
      Object.entries(nodes[id].links).every(([to, link]) => isValidLink(nodes, id, to, link))
    ) &&
    ids.every((id) =>
      isValidNode(nodes, id) && (format === "tosca" || isComposable(nodes, id)) &&
      Object.entries(nodes[id].policies).every(([type, policy]) =>
        isValidPolicy(nodes, id, type, policy)
      )
    );
}

function hasCycle(nodes: Nodes): boolean {
  const visit = (id: string, above: readonly string[]): boolean =>
    above.includes(id) ||
    Object.entries(nodes[id].links).some(([to, { type }]) =>
      !isOneOf(watchTypes, type) && visit(to, [...above, id])
    );
  return Object.keys(nodes).some((id) => visit(id, []));
}

function isValidLink(nodes: Nodes, from: string, to: string, link: Link): boolean {
  const [source, target] = [nodes[from], nodes[to]];
  const isEnclosed = enclosingOf(nodes, from) !== undefined;
  const isContained = source.type === "Container" && !source.properties.host_network;
  const hasNetwork = source.type === "Pod" || isContained && !isEnclosed;
  const mayScript = link.type === "Dependency" ||
    isOneOf(connectionTypes, link.type) && !isOneOf(resourceTypes, target.type);
  if (link.scripts && !mayScript || link.lookup && !carriesRequests(link)) return false;
  switch (link.type) {
    case "Reserves":
      return target.type === "Port" && (isProgram(source) || source.type === "Pod") &&
        !isEnclosed && !isJob(source) && (hasNetwork || link.properties.inside === undefined);
    case "Uses":
      if (target.type === "Directory") {
        return source.type === "Container" ||
          source.type === "Process" && !isEnclosed && Object.keys(link.properties).length === 0;
      }
      if (Object.keys(link.properties).length > 0) return false;
      if (target.type === "Network") return hasNetwork;
      if (source.type === "Process" && !isEnclosed && target.type === "SourceFolder") {
        return folderOf(nodes, from) === to;
      }
      return target.type === "Package" &&
        (/^(Software|SourceFolder)$/.test(source.type) || source.type === "Process" && !isEnclosed);
    case "Inside":
      return Object.values(source.links).filter(({ type }) => type === "Inside").length === 1 &&
        (source.type === "Process" && target.type === "Container" && !isJob(target) ||
          isContained && target.type === "Pod");
    case "Presents":
      return target.type === "Certificate" && isProgram(source) && !isInContainer(nodes, from) &&
        (!target.properties.for_sites || source.properties.serves_sites === true);
    case "Dependency":
      return !isOneOf(resourceTypes, source.type) && !isOneOf(resourceTypes, target.type) &&
        (target.properties.schedule ?? "once") === "once";
    default:
      return isValidConnection(nodes, from, to, link);
  }
}

function isInContainer(nodes: Nodes, id: string): boolean {
  return nodes[id].type === "Process" && enclosingOf(nodes, id) !== undefined;
}

function isValidConnection(nodes: Nodes, from: string, to: string, link: Link): boolean {
  const [source, target] = [nodes[from], nodes[to]];
  if (!isProgram(source)) {
    return source.type === "Software" && link.type === "Connection" && !link.lookup &&
      tcpPortsOf(nodes, to).length > 0;
  }
  if (link.lookup === "file" && (isJob(source) || isInContainer(nodes, from))) return false;
  if (link.lookup !== "name" && isOnInternalNetwork(nodes, from)) return false;
  if (target.type === "Account") {
    return link.type === "Connection" && !link.lookup && !isInContainer(nodes, from);
  }
  if (target.type === "Elsewhere") {
    return /^Connections?$/.test(link.type) && link.lookup !== "name";
  }
  if (tcpPortsOf(nodes, to).length === 0) return false;
  if (link.type.startsWith("Trusted") && (!isProgram(target) || isInContainer(nodes, from))) {
    return false;
  }
  return link.lookup === "name"
    ? shareNetwork(nodes, from, to) && outermostOf(nodes, from) !== to &&
      "inside" in target.links[tcpPortsOf(nodes, to)[0]].properties
    : !isOnInternalNetwork(nodes, to);
}

/** A container that has only internal networks cannot reach the hosts, and the hosts cannot reach its ports. */
function isOnInternalNetwork(nodes: Nodes, id: string): boolean {
  const networks = targetsOf(nodes, outermostOf(nodes, id), "Network");
  return networks.length > 0 && networks.every((each) => nodes[each].properties.internal);
}

function isValidNode(nodes: Nodes, id: string): boolean {
  const node = nodes[id];
  const { type, properties } = node;
  const has = (...names: string[]): boolean => names.some((name) => name in properties);
  const sources = sourcesOf(nodes, id);
  if (isOneOf(resourceTypes, type) && sources.length === 0) return false;
  if ((node.scripts || node.hasWorkflow) && type !== "Process" && type !== "Software") return false;
  if (node.artifact && (!isProgram(node) || isInContainer(nodes, id))) return false;
  if (node.isBuilt && type !== "Container") return false;
  switch (type) {
    case "Process":
    case "Container":
      return isValidProgram(nodes, id);
    case "Software":
      return node.scripts !== undefined;
    case "Unit":
      return has("unit") || has("container") && !has("memory_limit");
    case "Pod":
      return listenerOf(nodes, id) !== undefined &&
        (!has("aliases") || mayHaveAliases(nodes, id));
    case "Port":
      return sources.length === 1 && !(has("port") && has("from", "to")) &&
        (sitesOf(node).length === 0 && !has("metrics") ||
          !has("protocol") && !isOnInternalNetwork(nodes, sources[0]));
    case "Directory":
      return isValidDirectory(nodes, id);
    case "Network":
      return !has("across_hosts") || has("subnet") && !has("elastic");
    case "Certificate":
      return has("names") !== has("for_sites");
    case "SourceFolder":
      return Object.keys(node.policies).length === 0;
    default:
      return true;
  }
}

function isValidProgram(nodes: Nodes, id: string): boolean {
  const node = nodes[id];
  const { properties } = node;
  const has = (...names: string[]): boolean => names.some((name) => name in properties);
  const enclosing = enclosingOf(nodes, id);
  const isRendered = Object.values(node.links).some(({ lookup }) => lookup === "file");
  if (
    isJob(node)
      ? has("may_exit", "replaces", "serves_sites", "restart")
      : has("retries", "retry_delay", "time_limit")
  ) {
    return false;
  }
  if (node.secretVersion !== undefined && (!isOnceJob(node) || isInContainer(nodes, id))) {
    return false;
  }
  if (has("site_features") && !has("serves_sites")) return false;
  if (has("reload_signal") && !isRendered && !has("serves_sites")) return false;
  if (isInContainer(nodes, id)) {
    const allowed =
      /^(environment|working_directory|auto_environment|restart\w*|schedule|retr\w+)$/;
    return Object.keys(properties).every((name) => allowed.test(name));
  }
  if (enclosing !== undefined) {
    if (has("aliases", "user_namespace", "exclusive", "podman_arguments")) return false;
    if (has("allow_new_privileges") && !nodes[enclosing].properties.allow_new_privileges) {
      return false;
    }
  }
  return (!has("mount_options") || has("files")) &&
    (!has("build_secrets") || node.isBuilt === true) &&
    !(node.isBuilt && has("user_namespace", "pull")) &&
    (!has("aliases") || mayHaveAliases(nodes, id)) &&
    !(has("service_user") && has("user", "user_namespace", "add_capabilities")) &&
    !(has("may_exit") && properties.restart === "always") &&
    !(node.type === "Container" && has("user") && node.artifact === "PrivateFile") &&
    !(has("service_user", "user_namespace") && node.artifact === "PrivateFile");
}

/** On a network with `across_hosts`, only the names of required nodes resolve. */
function mayHaveAliases(nodes: Nodes, id: string): boolean {
  const networks = targetsOf(nodes, id, "Network");
  return networks.length > 0 && networks.every((each) => !nodes[each].properties.across_hosts);
}

function isValidDirectory(nodes: Nodes, id: string): boolean {
  const { properties } = nodes[id];
  const has = (...names: string[]): boolean => names.some((name) => name in properties);
  const users = sourcesOf(nodes, id).map((each) => nodes[each]);
  const accounts = new Set(
    users.map(({ type, properties: { user, service_user, user_namespace } }) =>
      JSON.stringify([type, user, service_user, user_namespace])
    ),
  );
  // Each user writes to the directory.
  const isOwnedByUsers = accounts.size === 1 && !has("owner") &&
    (!has("shared_volume") || nodes[id].isInOwnFolder) &&
    users.every(({ type, properties }) => type === "Process" || !("user" in properties));
  if (!isOwnedByUsers && !has("mode")) return false;
  if (has("source", "filesystem", "options")) {
    return has("source") && has("filesystem") && has("options") && !has("shared_volume", "keep") &&
      properties.content === "scratch";
  }
  return !has("shared_volume") || !has("path", "content");
}

function isValidPolicy(nodes: Nodes, id: string, type: string, policy: Policy): boolean {
  const node = nodes[id];
  const { properties, partner } = policy;
  const has = (...names: string[]): boolean => names.some((name) => name in properties);
  if (!(requiredProperties[type] ?? []).every((name) => has(name))) return false;
  const isWorkload = isOneOf(workloadTypes, node.type);
  const isPlaced = (each: string): boolean =>
    !isOneOf(resourceTypes, nodes[each].type) && nodes[each].type !== "Unit" &&
    enclosingOf(nodes, each) === undefined;
  const isServer = isWorkload && !isJob(node);
  const [port] = tcpPortsOf(nodes, id);
  if (partner !== undefined && (partner === id || !isPlaced(partner))) return false;
  switch (type) {
    case "Redundancy":
      return isPlaced(id) && !isJob(node) && !node.policies.Placement?.properties.each_host &&
        Number(properties.min ?? 1) <= Number(properties.max);
    case "Colocation":
      return isPlaced(id) && partner !== undefined;
    case "Separation":
    case "Scattering":
    case "Distribution":
      return isPlaced(id);
    case "Placement":
      return isPlaced(id) &&
        (has("each_host")
          ? !has("hosts", "labels", "count", "ratio") && !isJob(node)
          : !has("host_local"));
    case "Delegation":
      return properties.plugin === { Process: "process", Container: "podman" }[node.type as string];
    case "HealthCheck":
      if (!isServer || has("inside") && node.type !== "Container") return false;
      if (has("command")) return isProgram(node) && !has("port", "path", "url");
      return port !== undefined && !has("inside") && !isOnInternalNetwork(nodes, id) &&
        (!has("url") || "port" in nodes[port].properties && !has("port", "path"));
    case "Update":
      return isServer;
    case "Isolation":
      return isServer && (!node.properties.exclusive || properties.on_isolation === "stop");
    case "Restart":
      return isServer && node.type !== "Unit" &&
        !(node.properties.may_exit && properties.when === "always");
    case "Reaction":
      return node.hasWorkflow === true && !isJob(node);
    case "Backup":
      return holdsData(node) && has("tool") === has("password") &&
        (has("tool") || !has("environment", "secret_values")) &&
        !(has("pause") && has("stop", "before")) &&
        (has("before", "after") ? !isJob(nodes[sourcesOf(nodes, id)[0]]) : !has("node"));
    case "Control":
      return node.type === "Process" && node.properties.mesh === true;
    case "Offer":
      return port !== undefined && targetsOf(nodes, id, "Port")[0] === port &&
        Object.values(nodes).filter(({ policies }) => policies.Offer).length === 1;
    case "Replication":
      return holdsData(node) && !node.properties.single_copy &&
        sourcesOf(nodes, id).every((each) => replicasOf(nodes, each) > 1) &&
        (!has("recovery") || Object.values(nodes).some(({ hasWorkflow }) => hasWorkflow));
    default:
      return true;
  }
}

function isComposable(nodes: Nodes, id: string): boolean {
  const { type, properties, policies, links, artifact } = nodes[id];
  const fits = (kind: string, names: object): boolean =>
    kind in composeProperties &&
    Object.keys(names).every((name) => composeProperties[kind].includes(name));
  return fits(type, properties) && artifact === undefined &&
    (type !== "Container" || targetsOf(nodes, id, "Network").length > 0) &&
    Object.entries(policies).every(([kind, policy]) => fits(kind, policy.properties)) &&
    Object.entries(links).every(([to, link]) =>
      !link.scripts &&
      (carriesRequests(link)
        ? link.lookup === "name" && /^(Connection|Watch)$/.test(link.type)
        : !/^(Port|Directory)$/.test(nodes[to].type) || "inside" in link.properties)
    );
}
