import type { JsonObject } from "../../../base/mod.ts";
import { hasType } from "../../../clout/mod.ts";
import { hasTrait, type Item } from "../../../plugin/mod.ts";
import { sha256 } from "../../../store/mod.ts";

/** The environment variable that holds the path of a program's mesh socket. */
const meshVariable = "KHUTULUN_MESH";

/** Linux limits the path of a Unix socket to 108 bytes, including the terminating zero (unix(7)). */
const pathBytesMax = 107;

/** The length of the digest that replaces a long name. */
const digitsShown = 32;

/** The mount point of the socket directory inside a container. */
const directoryInside = "/run/khutulun";

/** The socket through which an instance calls its host's agent. */
export interface MeshSocket {
  readonly path: string;
  /** The path as the program sees it. `path` is the path on the host. */
  readonly seenAt: string;
  /** The host directory that is mounted into the container. Any user in that container may open the socket. */
  readonly directory?: string;
}

/** Whether an instance is allowed to call its host's agent. */
export function hasMeshSocket(
  { types, properties, own }: Pick<Item, "types" | "properties" | "own">,
): boolean {
  return properties.mesh === true && !own?.includes("mesh") &&
    (hasType({ types }, "org.khutulun:1.0::Process") || hasTrait({ types }, "mountsFiles"));
}

/** Adds an item's mesh socket to the properties that its plugin receives. */
export function withSocket(properties: JsonObject, socket: MeshSocket | undefined): JsonObject {
  if (socket === undefined) return properties;
  const { directory, seenAt } = socket;
  return {
    ...properties,
    environment: { ...properties.environment as JsonObject | undefined, [meshVariable]: seenAt },
    ...(directory !== undefined && { mesh_directory: directory }),
  };
}

/** Returns the mesh socket of a process that runs directly on the host. */
export function socketOnHost(runtime: string, item: string): MeshSocket {
  const path = `${meshDirectory(runtime, item)}/socket`;
  return { path, seenAt: path };
}

/** Returns the mesh socket of a container, or of a program inside the container. */
export function socketInContainer(
  runtime: string,
  container: string,
  program?: string,
): MeshSocket {
  const directory = `${meshDirectory(runtime, container)}/inside`;
  const file = program === undefined ? "socket" : short(program, digitsShown);
  return { path: `${directory}/${file}`, seenAt: `${directoryInside}/${file}`, directory };
}

export function meshDirectory(runtime: string, item: string): string {
  const above = `${runtime}/mesh`;
  const rest = bytesOf(`${above}//inside/`) + digitsShown;
  return `${above}/${short(item, pathBytesMax - rest)}`;
}

function short(name: string, bytesMax: number): string {
  if (bytesOf(name) <= bytesMax) return name;
  const start = "sha256:".length;
  return sha256(new TextEncoder().encode(name)).slice(start, start + digitsShown);
}

function bytesOf(text: string): number {
  return new TextEncoder().encode(text).length;
}
