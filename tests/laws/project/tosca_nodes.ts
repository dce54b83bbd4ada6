/** Converts generated nodes to TOSCA node templates, and collects their files. */
import type { Json, JsonObject } from "../../../core/base/mod.ts";
import { isOneOf, type Link, type Nodes, type Packaging, watchTypes } from "../cases/model.ts";
import { carriesRequests, folderOf, isProgram, outermostOf, tcpPortsOf } from "../cases/queries.ts";
import {
  fileTextOf,
  imageOf,
  nameOf,
  ownSecretOf,
  packageNameOf,
  packageVersionOf,
  sharedPathOf,
} from "./names.ts";
import { programFiles } from "./program_files.ts";
import { operationsOf, relationshipOperationsOf, scriptOf, toscaOperations } from "./scripts.ts";
import { sourceFiles, sourceProperties } from "./source_folder.ts";
import {
  accountVariableOf,
  hasRenderedFile,
  peersPath,
  type References,
  witnessCommand,
} from "./witness_command.ts";

export class ToscaNodes {
  readonly files: Record<string, string> = {};

  constructor(readonly nodes: Nodes, readonly packaging: Packaging) {}

  name(id: string): string {
    return nameOf(this.nodes, id, this.packaging);
  }

  template(id: string): JsonObject {
    const node = this.nodes[id];
    const artifacts = this.#artifacts(id);
    const requirements = Object.entries(node.links).filter(([to]) =>
      to !== folderOf(this.nodes, id)
    )
      .map(([to, link]) => this.#requirement(id, to, link));
    const interfaces = {
      ...node.scripts &&
        { standard: { operations: toscaOperations(id, node, id, operationsOf(node)) } },
      ...node.hasWorkflow &&
        { admin: { operations: toscaOperations(id, node, id, ["audit", "react"]) } },
    };
    if (
      node.scripts || node.hasWorkflow || Object.values(node.links).some(({ scripts }) => scripts)
    ) {
      this.files[`${id}.sh`] = scriptOf(node);
    }
    const parts = { properties: this.#properties(id), artifacts, interfaces, requirements };
    return {
      type: node.hasWorkflow ? `Managed${node.type}` : node.type,
      ...Object.fromEntries(
        Object.entries(parts).filter(([, part]) => Object.keys(part).length > 0),
      ),
      ...node.policies.Offer &&
        { capabilities: { connectable: { directives: ["internal", "external"] } } },
    };
  }

  #properties(id: string): JsonObject {
    const node = this.nodes[id];
    const secret = ownSecretOf(this.nodes, id);
    const properties = {
      ...node.properties,
      ...secret &&
        { secret_values: { ...node.properties.secret_values as JsonObject, LAW_KEY: secret.name } },
    } as JsonObject;
    const command = isProgram(node) ? witnessCommand(this.nodes, id, this.#references(id)) : [];
    switch (node.type) {
      case "Process":
        return { command, ...properties };
      case "Container": {
        const files = {
          ...properties.files as JsonObject,
          ...node.artifact && { "/etc/law/artifact": "artifact" },
          ...hasRenderedFile(this.nodes, id) && { [peersPath]: "peers" },
        };
        const image = node.isBuilt ? {} : { image: imageOf(node, this.packaging) } as JsonObject;
        return { ...image, command, ...properties, ...Object.keys(files).length > 0 && { files } };
      }
      case "Package":
        return { names: { debian: packageNameOf(id) }, ...properties };
      case "Directory":
        return {
          ...properties,
          ...properties.shared_volume === true &&
            { path: sharedPathOf(this.nodes, id, this.packaging) },
        };
      case "Elsewhere":
        return { service: this.packaging.isSubstituted ? "facade" : "stock", node: "server" };
      case "Account":
        return { service: "stock", name: "reader", variable: accountVariableOf(id) };
      default:
        return properties;
    }
  }

  #artifacts(id: string): JsonObject {
    const node = this.nodes[id];
    const artifacts: Record<string, Json> = {};
    const add = (name: string, type: string, file: string, text = this.files[file]): void => {
      artifacts[name] = { type, file };
      this.files[file] = text;
    };
    Object.assign(this.files, programFiles(id, node));
    if (node.properties.files) add("settings", "File", `${id}.conf`);
    if (node.properties.environment_files) add("variables", "File", `${id}.env`);
    if (node.isBuilt) {
      add("containerfile", "Containerfile", `${id}/Containerfile`);
      add("built", "File", `${id}/built`);
    }
    if (node.artifact) {
      add(
        "artifact",
        node.artifact,
        `${id}.${node.artifact === "Archive" ? "tar" : "txt"}`,
        fileTextOf(id, node),
      );
    }
    if (node.type === "Package") {
      add(
        "deb",
        "File",
        `${id}.deb`,
        `Package: ${packageNameOf(id)}\nVersion: ${packageVersionOf(node)}\n`,
      );
    }
    const folder = folderOf(this.nodes, id);
    if (folder) {
      const file = this.name(folder);
      const properties = sourceProperties(this.nodes, folder, this.packaging);
      artifacts.source = {
        type: "SourceFolder",
        file,
        ...Object.keys(properties).length > 0 && { properties },
      };
      for (const [name, text] of Object.entries(sourceFiles(folder, this.nodes[folder]))) {
        this.files[`${file}/${name}`] = text;
      }
    }
    if (hasRenderedFile(this.nodes, id)) {
      add("peers", "RenderedFile", `${id}.peers.j2`, this.#peersFile(id));
    }
    return artifacts;
  }

  /** Each line has the role of a peer, and its endpoints. A witness ignores the comments with a front's sites. */
  #peersFile(id: string): string {
    const { links, properties } = this.nodes[id];
    const each = (list: string): string =>
      `{% for each in ${list} %} {{ each.address }}:{{ each.port }}{% endfor %} .\n`;
    // Without a signal, each change restarts the program, so replicas that list each other's readiness would never rest.
    const listOf = (to: string): string =>
      isOneOf(watchTypes, links[to].type) && !properties.reload_signal ? "all" : "to";
    const lines = Object.keys(links).filter((to) => links[to].lookup === "file")
      .map((to) => `${to}${each(`${listOf(to)}["${this.name(to)}"]`)}`);
    const replicas = properties.reload_signal ? each("site.to") : "\n";
    const sites = `{% for site in sites %}\n# {{ site.name }}${replicas}{% endfor %}\n`;
    return [...lines, ...properties.serves_sites ? [sites] : []].join("");
  }

  #requirement(id: string, to: string, link: Link): JsonObject {
    const node = this.nodes[id];
    const ports = carriesRequests(link) ? Object.values(this.nodes[to].links) : [];
    const hasSeveralPorts = ports.filter(({ type }) => type === "Reserves").length > 1;
    const properties = {
      ...link.properties,
      ...hasSeveralPorts && { port_name: this.name(tcpPortsOf(this.nodes, to)[0]) },
    };
    const { type, properties: { schedule } } = this.nodes[to];
    const hasServer = link.scripts === "account" && type === "Process" && schedule === undefined;
    const operations = toscaOperations(
      id,
      node,
      `${id}-${to}`,
      relationshipOperationsOf(link),
      { ...hasServer && { SERVER: to }, ...link.scripts === "login" && { LOGIN: "shared" } },
    );
    const relationship = {
      type: link.type,
      ...Object.keys(properties).length > 0 && { properties },
      ...link.scripts && { interfaces: { configure: { operations } } },
    };
    return { [this.#requirementName(id, to)]: { node: this.name(to), relationship } };
  }

  #requirementName(id: string, to: string): string {
    const { type } = this.nodes[id].links[to];
    const target = this.nodes[to].type;
    if (type === "Inside") return target === "Pod" ? "pod" : "inside";
    if (type === "Dependency") return "dependency";
    if (isOneOf(watchTypes, type)) return "watch";
    return carriesRequests(this.nodes[id].links[to]) ? "connection" : target.toLowerCase();
  }

  #references(id: string): References {
    const { nodes } = this;
    const { links, properties } = nodes[id];
    const ofRelationship = (to: string, ...path: Json[]): Json => {
      const name = this.#requirementName(id, to);
      const index = Object.keys(links).filter((each) => this.#requirementName(id, each) === name)
        .indexOf(to);
      return { $get_attribute: ["SELF", "RELATIONSHIP", name, index, ...path] };
    };
    const variable = (to: string, suffix: string): string | undefined =>
      properties.auto_environment || folderOf(nodes, id)
        ? `{{${this.name(to).toUpperCase().replaceAll(/\W/g, "_")}_${suffix}}}`
        : undefined;
    return {
      port: (port) => {
        const inside = nodes[outermostOf(nodes, id)].links[port].properties.inside;
        const reserved = port in links ? ofRelationship(port, "TARGET", "port") : {
          $get_attribute: [
            "SELF",
            "RELATIONSHIP",
            "pod",
            0,
            "TARGET",
            "RELATIONSHIP",
            "port",
            this.#portIndex(port),
            "TARGET",
            "port",
          ],
        };
        return variable(port, "PORT") ??
          (inside === undefined ? { $text: [reserved] } : String(inside));
      },
      directory: (each) =>
        variable(each, "DIR") ?? links[each].properties.inside ??
          ofRelationship(each, "TARGET", "path"),
      secret: (name) => ({ $secret: name }),
      artifact: (name) => ({ $get_artifact: ["SELF", name] }),
      certificate: (to) => ofRelationship(to, "certificate"),
      endpoints: (to) => {
        const link = links[to];
        if (link.lookup === "name") {
          const [port] = tcpPortsOf(nodes, to);
          return `${this.name(to)}:${nodes[to].links[port].properties.inside}`;
        }
        const isSingle = link.type === "Connection" || link.type === "Trusted";
        const hasPortName =
          Object.values(nodes[to].links).filter(({ type }) => type === "Reserves").length > 1;
        return (hasPortName ? undefined : variable(to, isSingle ? "ENDPOINT" : "ENDPOINTS")) ??
          { $join: [ofRelationship(to, "endpoints"), ","] };
      },
    };
  }

  /** Returns the position of a port among the ports of its owner. */
  #portIndex(port: string): number {
    const { links } = Object.values(this.nodes).find(({ links }) => port in links)!;
    return Object.keys(links).filter((each) => links[each].type === "Reserves").indexOf(port);
  }
}
