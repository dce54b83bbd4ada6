import { joinPath, normalPath } from "../../base/mod.ts";
import type { YamlNode } from "../../yaml/mod.ts";
import { literal, type NodeDraft } from "../draft/mod.ts";
import { isDefault } from "./load/mod.ts";
import type { ServiceImport } from "./service_import.ts";
import { get, ignore, isTrue, textOf } from "./tree.ts";
import { dataFolder } from "./host_paths.ts";

/** Returns the `Directory` node for a named volume, creating the node on first use. */
export function volumeNode(service: ServiceImport, name: string): NodeDraft {
  const { directories, directoryNames, draft, root } = service.context;
  const known = directories.get(`volume ${name}`);
  if (known) return known;
  const request = {
    kind: "volume",
    source: name,
    preferred: name,
    fallback: `${name}-data`,
  } as const;
  const node = draft.node(directoryNames.nameOf(request), "Directory");
  directories.set(`volume ${name}`, node);
  const volume = get(root, "volumes", name);
  if (volume) {
    draft.recordOrigin(volume, node.at());
    applyDefinition(service, volume, name, node);
  }
  node.properties.set("keep", true).set("single_copy", true);
  return node;
}

/** Applies a volume's top-level definition to its `Directory` node. */
function applyDefinition(
  service: ServiceImport,
  volume: YamlNode,
  name: string,
  node: NodeDraft,
): void {
  const [external, driver, labels, ownName, options] = [
    "external",
    "driver",
    "labels",
    "name",
    "driver_opts",
  ]
    .map((key) => get(volume, key));
  const place = node.at();
  if (isTrue(external)) {
    ignore(ownName);
    const what = `volume "${name}" is external, but becomes a new, empty directory of this service`;
    const fix =
      "To keep its data, mount the volume's folder by its absolute path, or copy the data after the deploy";
    service.addNote("lost", external!, what, { place, fix });
  } else if (ownName && !isDefault(ownName)) {
    const what =
      `volume "${name}" belongs to this service, so other projects cannot use it by its name`;
    service.addNote("differs", ownName, what, { place });
  }
  if (labels) service.addNote("differs", labels, "volumes have no labels", { place });
  if ((textOf(driver) ?? "local") !== "local") {
    ignore(options);
    const what = `volume "${name}" uses driver "${
      textOf(driver)
    }", but becomes a plain directory on the host`;
    service.addNote("lost", driver!, what, { place });
  } else if (options) applyMountOptions(service, options, node);
}

/** Converts the `driver_opts` of the local volume driver, which are mount(8) options. */
function applyMountOptions(service: ServiceImport, options: YamlNode, node: NodeDraft): void {
  const [type, device, o] = ["type", "device", "o"].map((key) => textOf(get(options, key)) ?? "");
  const words = o.split(",").filter((word) => word !== "");
  const place = node.at();
  if (words.includes("bind") || words.includes("rbind") || type === "none") {
    node.properties.set("path", literal(normalPath(joinPath(service.context.folder, device))));
    const others = words.filter((word) => !/^(r?bind|rw|defaults)$/.test(word));
    if (others.length === 0) return;
    const what = `the options "${others.join(",")}" of a bound volume are not applied`;
    return service.addNote("lost", get(options, "o")!, what, { place });
  }
  if (type === "tmpfs") {
    return service.addNote("differs", options, "the tmpfs volume becomes a directory on disk", {
      place,
    });
  }
  if (device === "") {
    if (type + o === "") return;
    return service.addNote(
      "lost",
      options,
      "the options of a volume without a device are not applied",
      { place },
    );
  }
  const server = words.find((word) => word.startsWith("addr="))?.slice(5);
  const hasServer = device.startsWith(":") && server !== undefined;
  const rest = words.filter((word) => !hasServer || !word.startsWith("addr="));
  node.properties.set("path", `/mnt/${dataFolder(service.context)}/${node.name}`);
  node.properties.set("source", literal(hasServer ? server + device : device));
  if (type !== "" && type !== "nfs") node.properties.set("filesystem", literal(type));
  if (rest.length > 0) node.properties.set("options", literal(rest.join(",")));
}
