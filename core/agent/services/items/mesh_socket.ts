import type { JsonObject } from "../../../base/mod.ts";
import { hasType } from "../../../clout/mod.ts";
import { hasTrait, type Item } from "../../../plugin/mod.ts";
import { bytesDigest } from "../../../store/mod.ts";

/** The variable that tells a program where its socket is. */
export const meshVariable = "KHUTULUN_MESH";

/** Linux keeps the path of a Unix socket in 108 bytes, with a zero at its end (unix(7)). */
const pathBytesMax = 107;

/** As many digits of a digest as tell names apart. */
const digitsShown = 32;

/** Where containers have the directory with the sockets of all that runs in them. */
const directoryInside = "/run/khutulun";

/** The socket at which an instance asks its host's agent. */
export interface MeshSocket {
  /** Where it is on the host. */
  readonly path: string;
  /** Where its program finds it. */
  readonly seenAt: string;
  /** The directory on the host that is mounted into its container. Only that container reaches it, and all of its users may open the socket. */
  readonly directory?: string;
}

/** Whether an instance may ask its host's agent. */
export function hasMeshSocket(
  { types, properties, own }: Pick<Item, "types" | "properties" | "own">,
): boolean {
  return properties.mesh === true && !own?.includes("mesh") &&
    (hasType({ types }, "org.khutulun:1.0::Process") || hasTrait({ types }, "mountsFiles"));
}

/** Returns what a plugin is told of an item that has a socket: its program finds that by a variable. */
export function withSocket(properties: JsonObject, socket: MeshSocket | undefined): JsonObject {
  if (socket === undefined) return properties;
  const { directory, seenAt } = socket;
  return {
    ...properties,
    environment: { ...properties.environment as JsonObject | undefined, [meshVariable]: seenAt },
    ...(directory !== undefined && { mesh_directory: directory }),
  };
}

/** Returns the socket of a process on its host, by the name of its item. */
export function socketOnHost(runtime: string, item: string): MeshSocket {
  const path = `${meshDirectory(runtime, item)}/socket`;
  return { path, seenAt: path };
}

/** Returns the socket of a container, by the name of its item, or that of a program in it. */
export function socketInContainer(
  runtime: string,
  container: string,
  program?: string,
): MeshSocket {
  const directory = `${meshDirectory(runtime, container)}/inside`;
  const file = program === undefined ? "socket" : short(program, digitsShown);
  return { path: `${directory}/${file}`, seenAt: `${directoryInside}/${file}`, directory };
}

/** Returns the directory of all sockets of an item. */
export function meshDirectory(runtime: string, item: string): string {
  const above = `${runtime}/mesh`;
  const rest = bytesOf(`${above}//inside/`) + digitsShown;
  return `${above}/${short(item, pathBytesMax - rest)}`;
}

/** Returns a name, or a digest of one that is too long. */
function short(name: string, bytesMax: number): string {
  if (bytesOf(name) <= bytesMax) return name;
  const start = "sha256:".length;
  return bytesDigest(new TextEncoder().encode(name)).slice(start, start + digitsShown);
}

function bytesOf(text: string): number {
  return new TextEncoder().encode(text).length;
}
