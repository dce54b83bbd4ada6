/** Builds the command line that tells a witness its ports, directories, files and peers. */
import type { Json } from "../../../core/base/mod.ts";
import type { Nodes } from "../cases/model.ts";
import {
  carriesRequests,
  enclosingOf,
  folderOf,
  isJob,
  listenerOf,
  targetsOf,
} from "../cases/queries.ts";
import { packageNameOf } from "./names.ts";
import { releaseFiles } from "./source_folder.ts";

/** How a template or a compose file refers to the values of a witness. A value may be a TOSCA function. */
export interface References {
  port(id: string): Json;
  directory(id: string): Json;
  artifact(name: string): Json;
  certificate(target: string): Json;
  endpoints(target: string): Json;
  secret(name: string): Json;
}

export const peersPath = "/etc/law/peers";

export function hasRenderedFile(nodes: Nodes, id: string): boolean {
  const { links, properties } = nodes[id];
  return Object.values(links).some(({ lookup }) => lookup === "file") ||
    "serves_sites" in properties;
}

/** Returns the ids of the ports on which a program listens. */
export function listenedPortsOf(nodes: Nodes, id: string): string[] {
  const pod = enclosingOf(nodes, id);
  const owner = pod && nodes[pod].type === "Pod" && listenerOf(nodes, pod) === id ? pod : id;
  return targetsOf(nodes, owner, "Port");
}

export function witnessCommand(nodes: Nodes, id: string, refer: References): Json[] {
  const node = nodes[id];
  if (node.isBroken && !node.fault && !node.breaksInScripts) return ["false"];
  const { properties, links } = node;
  const isContainer = node.type === "Container";
  const words: Json[] = ["witness", id, String(node.version ?? 0)];
  const add = (key: string, value: Json): void =>
    void words.push(
      typeof value === "string" ? `${key}=${value}` : { $concat: [`${key}=`, value] },
    );
  if (node.fault) words.push(node.fault);
  if (node.isSlow) words.push("slow");
  if (isJob(node)) words.push("job");
  if (properties.reload_signal) words.push("reloads");
  for (const port of listenedPortsOf(nodes, id)) {
    add(`${nodes[port].properties.protocol ?? "tcp"}:${port}`, refer.port(port));
  }
  for (const each of targetsOf(nodes, id, "Directory")) {
    add(`${links[each].properties.read_only ? "read" : "write"}:${each}`, refer.directory(each));
  }
  for (const each of targetsOf(nodes, id, "Package")) {
    add(`file:${each}`, `/usr/share/${packageNameOf(each)}/version`);
  }
  if (node.secretArgument) add("text:argument", refer.secret(node.secretArgument));
  if (isContainer) add("file:image", "/version");
  if (node.isBuilt) add("file:built", "/built");
  for (const property of ["files", "inline_files", "secret_files"]) {
    for (const path of Object.keys(properties[property] ?? {})) add(`file:${path}`, path);
  }
  if (node.artifact) {
    const path = isContainer ? "/etc/law/artifact" : refer.artifact("artifact");
    add("file:artifact", node.artifact === "Archive" ? { $concat: [path, "/text"] } : path);
  }
  const folder = folderOf(nodes, id);
  for (const name of Object.keys(folder ? releaseFiles(nodes, folder) : {})) {
    // The built folder is the default working directory.
    const isElsewhere = "working_directory" in properties;
    add(`keep:${name}`, isElsewhere ? { $concat: [refer.artifact("source"), `/${name}`] } : name);
  }
  if (hasRenderedFile(nodes, id)) {
    add("list:peers", isContainer ? peersPath : refer.artifact("peers"));
  }
  for (const [target, link] of Object.entries(links)) {
    if (/Trusted|Presents/.test(link.type)) add(`pem:${target}`, refer.certificate(target));
    if (nodes[target].type === "Account") add(`url:${target}`, accountVariableOf(target));
    else if (carriesRequests(link) && link.lookup !== "file") {
      add(`peer:${target}`, refer.endpoints(target));
    }
  }
  return words;
}

export function accountVariableOf(id: string): string {
  return `${id.toUpperCase()}_URL`;
}
