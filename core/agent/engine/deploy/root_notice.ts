import { type Clout, hasType, type Vertex } from "../../../clout/mod.ts";
import { isInside } from "../../../plan/mod.ts";
import type { EngineContext } from "../engine_context.ts";
import type { PlanView } from "./requests.ts";

/** Finds the processes that run as root by default. This is not a `Problem`, so that it affects no exit code and no deploy. */
export function rootNotice(
  { options: { mode, isRelocated } }: Pick<EngineContext, "options">,
  clout: Clout | undefined,
): Pick<PlanView, "asRoot"> {
  if (mode !== "system" || clout === undefined) return {};
  const unnamed = [...clout.vertexes.values()].filter(isProcessWithoutUser);
  const older = unnamed.filter((vertex) => !hasType(vertex, "org.khutulun:1.1::Process"));
  const nodes = [...new Set((isRelocated ? unnamed : older).map(({ name }) => name))];
  if (nodes.length === 0) return {};
  const fix = isRelocated
    ? "An agent with --root creates no service users. Run it as another user, or set user."
    : "To run as the service's own user in a sandbox, import org.khutulun:1.1 instead of 1.0.";
  return { asRoot: { nodes, fix } };
}

function isProcessWithoutUser(vertex: Vertex): boolean {
  const settings = vertex.properties.get("settings");
  return hasType(vertex, "org.khutulun:1.0::Process") && !vertex.edges.some(isInside) &&
    !vertex.properties.has("user") && !(settings instanceof Map && settings.has("DynamicUser"));
}
