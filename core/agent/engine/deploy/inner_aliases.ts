/** Gives each container or pod of a substituting template its local name as an alias, so that `app.web` also resolves as `web`. */
import { type Clout, Nesting, type Value, type Vertex } from "../../../clout/mod.ts";
import { hasTrait } from "../../../plugin/mod.ts";

/** @param kept A graph whose containers must not restart. If an older version has deployed a node without the alias, it gets none. */
export function withInnerAliases(clout: Clout, kept: Clout | undefined): Clout {
  const missing = missingAliases(clout);
  for (const id of kept ? missingAliases(kept).keys() : []) missing.delete(id);
  if (missing.size === 0) return clout;
  const vertexes = new Map(clout.vertexes);
  for (const [id, alias] of missing) {
    const vertex = vertexes.get(id)!;
    const aliases = [...aliasesOf(vertex)!, alias];
    vertexes.set(id, {
      ...vertex,
      properties: new Map(vertex.properties).set("aliases", aliases),
      attributes: new Map(vertex.attributes).set("aliases", aliases),
    });
  }
  return { ...clout, vertexes };
}

/** Returns the alias to add, by vertex id. Omits a name that another node has on a shared network, because it would resolve to both nodes. */
function missingAliases(clout: Clout): Map<string, string> {
  const all = [...clout.vertexes.values()];
  if (!all.some(({ substitution }) => substitution)) return new Map();
  const nesting = new Nesting(clout);
  const members = all.filter((each) => !each.substitution && !each.own?.properties.has("aliases"))
    .map((vertex) => ({
      vertex,
      local: vertex.name.slice(nesting.prefixOf(vertex.name).length),
      networks: new Set(
        vertex.edges.map(({ target }) => clout.vertexes.get(target))
          .flatMap((each) => each && hasTrait(each, "offersIsolation") ? each.name : []),
      ),
    }))
    .filter(({ vertex, networks }) =>
      networks.size > 0 && (hasTrait(vertex, "mountsFiles") || hasTrait(vertex, "groupsWorkloads"))
    );
  const missing = members.filter(({ vertex, local, networks }) =>
    local !== vertex.name && aliasesOf(vertex)?.includes(local) === false &&
    !members.some((other) =>
      other.vertex.name !== vertex.name && !other.networks.isDisjointFrom(networks) &&
      (other.local === local || aliasesOf(other.vertex)?.includes(local))
    )
  );
  return new Map(missing.map(({ vertex, local }) => [vertex.id, local]));
}

/** Returns `undefined` if the list is known only at run time. */
function aliasesOf({ properties }: Vertex): readonly Value[] | undefined {
  const aliases = properties.get("aliases") ?? [];
  return Array.isArray(aliases) ? aliases : undefined;
}
