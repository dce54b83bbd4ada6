import { hasType } from "../../../clout/mod.ts";
import { type Instance, isInside } from "../../../plan/mod.ts";
import { containerType } from "../state/secrets_read.ts";
import type { ItemValues } from "./item_values.ts";
import { hasMeshSocket, type MeshSocket, socketInContainer, socketOnHost } from "./mesh_socket.ts";
import { tellOwn, tellValues } from "./tell_values.ts";

/** Returns where an instance asks the agent, if it may. A program in a container has its socket there, if that has one itself. */
export function socketOf(known: ItemValues, instance: Instance): MeshSocket | undefined {
  if (!mayAsk(known, instance)) return undefined;
  const { runtime } = known.host.paths;
  const { nameOf } = known.snapshot;
  if (isContainer(known, instance)) return socketInContainer(runtime, nameOf(instance.id));
  const around = known.outgoing(instance).find(({ edge }) => isInside(edge))?.target;
  if (around === undefined) return socketOnHost(runtime, nameOf(instance.id));
  return isContainer(known, around) && mayAsk(known, around)
    ? socketInContainer(runtime, nameOf(around.id), instance.id)
    : undefined;
}

function mayAsk(known: ItemValues, instance: Instance): boolean {
  const { vertex, plugin } = known.parts(instance);
  if (vertex === undefined || plugin === undefined) return false;
  const properties = tellValues(known.properties(instance).json, vertex, plugin);
  return hasMeshSocket({ types: vertex.types, ...tellOwn(vertex, plugin), properties });
}

function isContainer(known: ItemValues, instance: Instance): boolean {
  return hasType({ types: known.parts(instance).vertex?.types ?? [] }, containerType);
}
