/** Adds the values to a graph that come from the request or the namespace, instead of the template. */
import type { Clout, Vertex } from "../../../clout/mod.ts";
import { hasTrait } from "../../../plugin/mod.ts";
import { buildInputsOf, imageKindOf } from "../../services/images/image_need.ts";
import type { EngineContext } from "../engine_context.ts";

/** Makes `ServiceSpec.rebuilt` an input of each build, so that a rebuild has its own image and can be rolled back. */
export function withRebuild(clout: Clout, rebuilt: number | undefined): Clout {
  if (rebuilt === undefined) return clout;
  return mapVertexes(clout, (vertex) => {
    const { artifacts } = vertex;
    if (imageKindOf(vertex, artifacts) !== "built") return vertex;
    const [name] = buildInputsOf(vertex);
    const properties = new Map(artifacts.get(name)!.properties).set(
      "khutulun.rebuild",
      BigInt(rebuilt),
    );
    return {
      ...vertex,
      artifacts: new Map(artifacts).set(name, { ...artifacts.get(name)!, properties }),
    };
  });
}

/** In a confined namespace, networks are isolated by default. The networks that are open in `kept` stay open. */
export async function withIsolatedNetworks(
  { deployHooks }: Pick<EngineContext, "deployHooks">,
  namespace: string,
  clout: Clout,
  kept: Clout | undefined,
): Promise<Clout> {
  const isOpen = (vertex: Vertex): boolean =>
    hasTrait(vertex, "offersIsolation") && !vertex.properties.has("isolated") &&
    kept?.vertexes.get(vertex.id)?.properties.has("isolated") !== false;
  if (
    !clout.vertexes.values().some(isOpen) || !await deployHooks.first("hasConfinement", namespace)
  ) {
    return clout;
  }
  return mapVertexes(
    clout,
    (it) => isOpen(it) ? { ...it, properties: new Map(it.properties).set("isolated", true) } : it,
  );
}

export function mapVertexes(clout: Clout, change: (vertex: Vertex) => Vertex): Clout {
  return {
    ...clout,
    vertexes: new Map([...clout.vertexes].map(([id, vertex]) => [id, change(vertex)])),
  };
}
