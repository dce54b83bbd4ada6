import type { YamlNode } from "../../yaml/mod.ts";
import { literal, type NodeDraft } from "../draft/mod.ts";
import type { ServiceImport } from "./service_import.ts";
import { get, isTrue, pairsOf, textOf } from "./tree.ts";

/** Returns the `Directory` node for a named volume, creating the node on first use. */
export function volumeNode(service: ServiceImport, item: YamlNode, name: string): NodeDraft {
  const { directories, draft, root } = service.context;
  const known = directories.get(`volume ${name}`);
  if (known) return known;
  const node = draft.node(draft.freeName(name, `${name}-data`), "Directory");
  directories.set(`volume ${name}`, node);
  const volume = get(root, "volumes", name);
  if (volume) draft.recordOrigin(volume, node.at());
  applyDefinition(service, volume ?? item, name, node);
  node.properties.set("keep", true);
  return node;
}

/** Applies a volume's top-level definition to its `Directory` node. */
function applyDefinition(
  service: ServiceImport,
  volume: YamlNode,
  name: string,
  node: NodeDraft,
): void {
  const driver = textOf(get(volume, "driver")) ?? "local";
  const place = node.at();
  if (isTrue(get(volume, "external")) || get(volume, "external")?.kind === "map") {
    service.addNote(
      "decide",
      volume,
      `volume "${name}" is external, but becomes a directory that belongs to this service`,
      {
        place,
        fix:
          "To keep its data, copy the data to the directory, or set the directory's path to the volume's location",
      },
    );
  }
  if (driver !== "local") {
    service.addNote(
      "lost",
      volume,
      `volume "${name}" uses driver "${driver}", but becomes a plain directory on the host`,
      { place },
    );
  }
  const options = new Map(
    pairsOf(get(volume, "driver_opts")).map(({ name, value }) => [
      name,
      service.context.variables.resolve(value, service.name) ?? "",
    ]),
  );
  if (options.size > 0) mountOptions(service, volume, node, options);
}

/** Converts the `driver_opts` of the local volume driver, which are mount(8) options. */
function mountOptions(
  service: ServiceImport,
  volume: YamlNode,
  node: NodeDraft,
  options: ReadonlyMap<string, string>,
): void {
  const { type = "", device = "", o = "" } = Object.fromEntries(options);
  const words = o.split(",").filter((word) => word !== "");
  if (words.includes("bind") || type === "none") {
    const isWhole = device.startsWith("/");
    const path = isWhole ? device : service.context.files.absolute(service.path(device, volume));
    node.properties.set("path", literal(path));
    return;
  }
  if (type === "tmpfs") {
    service.addNote("lost", volume, "the tmpfs volume becomes a directory on disk", {
      place: node.at(),
    });
    return;
  }
  const server = words.find((word) => word.startsWith("addr="))?.slice(5);
  const rest = words.filter((word) => !word.startsWith("addr="));
  node.properties.set("path", `/mnt/${service.context.options.project}/${node.name}`);
  node.properties.set(
    "source",
    literal(device.startsWith(":") && server ? server + device : device),
  );
  if (type !== "" && type !== "nfs") node.properties.set("filesystem", type);
  if (rest.length > 0) node.properties.set("options", rest.join(","));
}
