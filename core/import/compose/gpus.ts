import type { Writable, YamlNode } from "../../yaml/mod.ts";
import { literal, sourceLine, type TemplatePath } from "../draft/mod.ts";
import type { ServiceImport } from "./service_import.ts";
import { get, ignore, itemsOf, peek, textOf } from "./tree.ts";

/** A larger `count` of GPUs is treated as "all". */
const gpusMax = 64;

/** Converts device requests. Requests for devices other than NVIDIA GPUs stay unconverted. */
export function addGpus(service: ServiceImport, value: YamlNode): TemplatePath | void {
  let place: TemplatePath | undefined;
  for (const request of itemsOf(value)) {
    const driver = peek(get(request, "driver")) ?? "nvidia";
    if (driver !== "nvidia" && driver !== "cdi") continue;
    ignore(get(request, "driver"));
    // A device name selects all of a GPU's capabilities.
    ignore(get(request, "capabilities"));
    const ids = itemsOf(get(request, "device_ids")).map((id) => textOf(id) ?? "");
    const count = Number(textOf(request.kind === "map" ? get(request, "count") : request));
    const first = count > 0 && count <= gpusMax &&
      Array.from({ length: count }, (_, at) => `${at}`);
    place = addGpuDevices(service, request, ids.length > 0 ? ids : first || ["all"]);
  }
  return place;
}

/** Adds GPUs by their names in the Container Device Interface (CDI). */
export function addGpuDevices(
  service: ServiceImport,
  at: YamlNode,
  ids: readonly string[],
): TemplatePath {
  const before = service.node.properties.get("devices") as Writable[] | undefined ?? [];
  const devices = ids.map((id) => literal(id.includes("=") ? id : `nvidia.com/gpu=${id}`));
  const place = service.set("devices", [...new Set([...before, ...devices])]);
  service.context.draft.addNote("decide", {
    at: sourceLine(at),
    service: service.name,
    place,
    key: "gpus",
    what:
      "the container gets its GPUs through the device names that the NVIDIA Container Toolkit defines",
    fix: "On each host: nvidia-ctk cdi generate --output=/etc/cdi/nvidia.yaml",
  });
  return place;
}
