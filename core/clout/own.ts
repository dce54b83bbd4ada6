import type { Clout, OwnValues, Vertex } from "./model.ts";
import type { ValueMap } from "./value.ts";

interface Holder {
  readonly properties: ValueMap;
  readonly attributes?: ValueMap;
  readonly own?: OwnValues;
}

const none: ValueMap = new Map();

/** Returns the names of the user-defined values that are stored separately (see `OwnValues`). */
export function ownNames({ own }: Pick<Holder, "own">): ReadonlySet<string> {
  return new Set([...own?.properties.keys() ?? [], ...own?.attributes.keys() ?? []]);
}

/** Moves the named properties and attributes into `own` (see `OwnValues`). */
export function separateOwnValues<T extends Holder>(element: T, names: readonly string[]): T {
  if (names.length === 0) return element;
  const [properties, ownProperties] = split(element.properties, names);
  const [attributes, ownAttributes] = split(element.attributes ?? none, names);
  if (ownProperties.size + ownAttributes.size === 0) return element;
  return {
    ...element,
    properties,
    ...(element.attributes && { attributes }),
    own: { properties: ownProperties, attributes: ownAttributes },
  };
}

/** Merges `own` back into the properties and attributes, for callers that look up values by the template's names. */
export function withAllValues<T extends Holder>(element: T): T {
  const { own } = element;
  if (own === undefined) return element;
  return {
    ...element,
    properties: new Map([...element.properties, ...own.properties]),
    ...(element.attributes && { attributes: new Map([...element.attributes, ...own.attributes]) }),
  };
}

function split(values: ValueMap, names: readonly string[]): [ValueMap, ValueMap] {
  if (!names.some((name) => values.has(name))) return [values, none];
  const entries = [...values];
  return [
    new Map(entries.filter(([name]) => !names.includes(name))),
    new Map(entries.filter(([name]) => names.includes(name))),
  ];
}

const profile = "org.khutulun:1.0::";

/**
 * The property and attribute names in the first release of the built-in profile. In a Clout compiled with that release,
 * every other name is user-defined.
 */
export const firstReleaseNames: ReadonlySet<string> = new Set(
  [
    "address command count cpus delay environment exclusive from group host hosts interval keep",
    "label labels limit max memory min mode on_isolation owner parallel path pause pid plugin port",
    "port_name protocol ratio restart restart_delay rollback secrets start stop_timeout timeout to",
    "unit url user when within working_directory",
  ].flatMap((line) => line.split(" ")),
);

/**
 * Moves the user-defined values into `own` in a Clout that was compiled with the first release of the profile. This is
 * needed because such services can run for years without a deploy, and hosts that are not upgraded still compile such
 * Clouts.
 */
export function separateFirstReleaseValues(clout: Clout): Clout {
  return separateInDerivedTypes(
    clout,
    ({ properties, attributes = none }) =>
      [...properties.keys(), ...attributes.keys()].filter((name) => !firstReleaseNames.has(name)),
  );
}

/** The properties that the types of the built-in profile gained after its second release, by type. */
export const addedAfterSecondRelease: Readonly<Record<string, readonly string[]>> = {
  Backup: ["keep_daily", "keep_monthly", "pause", "keep_weekly"],
  Certificate: ["external_account_id", "external_account_key", "for_sites"],
  Network: ["isolated"],
  Package: ["start"],
  Placement: ["host_local"],
  Port: ["forward_to_container", "site_settings", "sites"],
  Update: ["order"],
};

/** Like `separateFirstReleaseValues`, for a Clout that was compiled with the second release of the profile. */
export function separateSecondReleaseValues(clout: Clout): Clout {
  return separateInDerivedTypes(
    clout,
    ({ types }) =>
      Object.entries(addedAfterSecondRelease)
        .flatMap(([type, names]) => types.includes(profile + type) ? names : []),
  );
}

type TypedHolder = Holder & { readonly types: readonly string[] };

/** Moves the selected values into `own` in every element whose type derives from a type of the built-in profile. */
function separateInDerivedTypes(clout: Clout, select: (element: TypedHolder) => string[]): Clout {
  const separate = <T extends TypedHolder>(element: T): T => {
    const isDerived = !element.types[0]?.startsWith(profile) &&
      element.types.some((type) => type.startsWith(profile));
    return isDerived
      ? separateOwnValues(withAllValues(element), [...ownNames(element), ...select(element)])
      : element;
  };
  const separateVertex = (vertex: Vertex): Vertex => {
    const { substitution } = vertex;
    const service = substitution?.service && separateInDerivedTypes(substitution.service, select);
    return separate({
      ...vertex,
      edges: vertex.edges.map(separate),
      ...(service && { substitution: { ...substitution, service } }),
    });
  };
  return {
    service: { ...clout.service, policies: clout.service.policies.map(separate) },
    vertexes: new Map([...clout.vertexes].map(([id, vertex]) => [id, separateVertex(vertex)])),
  };
}
