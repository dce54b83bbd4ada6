import { Item, panic, Relation } from "../../plugin-pdk/assemblyscript/mod";

/** A host directory that is shared with a workload. */
export class SharedDirectory {
  constructor(
    readonly node: string,
    readonly path: string,
    readonly inside: string,
    readonly isReadOnly: bool,
  ) {}
}

export function relationsOf(item: Item, requirement: string): Relation[] {
  const found: Relation[] = [];
  for (let i = 0; i < item.relations.length; i++) {
    const each = item.relations[i];
    if (each.side == "source" && each.requirement == requirement) found.push(each);
  }
  return found;
}

/** Returns the path of the relationship's target directory, or an empty string if the path is not known yet. */
export function pathOf(relation: Relation): string {
  const given = relation.other.at("properties").textOr("path", "");
  return relation.other.at("attributes").textOr("path", given);
}

export function portOf(relation: Relation): i64 {
  const given = relation.other.at("properties").integerOr("port", 0);
  return relation.other.at("attributes").integerOr("port", given);
}

export function directoriesOf(item: Item): SharedDirectory[] {
  const relations = relationsOf(item, "directory");
  const found: SharedDirectory[] = [];
  for (let i = 0; i < relations.length; i++) {
    const id = relations[i].other.at("id").asText();
    const path = pathOf(relations[i]);
    const inside = relations[i].properties.textOr("inside", path);
    if (inside.length > 0) checkPath(item, "inside", inside);
    const isReadOnly = relations[i].properties.booleanOr("read_only", false);
    found.push(new SharedDirectory(id.substring(0, id.lastIndexOf("-")), path, inside, isReadOnly));
  }
  return found;
}

/** Returns the sorted, unique names of the secrets that an item receives as files. */
export function secretNames(item: Item): string[] {
  const secrets = item.properties.objectOr("secrets");
  const variables = secrets.keys();
  const names: string[] = [];
  for (let i = 0; i < variables.length; i++) {
    const name = secrets.at(variables[i]).asText();
    if (!names.includes(name)) names.push(name);
  }
  return names.sort();
}

export function checkPath(item: Item, property: string, path: string): void {
  if (path.startsWith("/") && !path.includes("\n")) return;
  panic(`${item.id}: ${property} must be an absolute path, found "${path}"`);
}

/**
 * Rejects an item that sets any of these properties or requirements, because this kind of workload does not support
 * them.
 */
export function rejectSettings(item: Item, kind: string, names: string[], fix: string = ""): void {
  for (let i = 0; i < names.length; i++) {
    if (!item.properties.has(names[i]) && relationsOf(item, names[i]).length == 0) continue;
    panic(
      `${item.id}: ${kind} cannot have "${names[i]}"`,
      fix.length > 0 ? fix : "Remove the setting",
    );
  }
}

/**
 * Rejects features that only processes and containers support: schedules, and certificates that are renewed at run
 * time.
 */
export function rejectProgramFeatures(item: Item, kind: string): void {
  const fix = "Use a Process or a Container for this feature";
  rejectSettings(item, kind, ["schedule", "certificate"], fix);
  if (item.properties.has("trusted_files")) {
    panic(`${item.id}: ${kind} cannot be the source or target of a Trusted connection`, fix);
  }
}

/** Rejects ports with an `inside` number, which would need port forwarding. */
export function rejectInsidePorts(item: Item, kind: string): void {
  const ports = relationsOf(item, "port");
  for (let i = 0; i < ports.length; i++) {
    if (!ports[i].properties.has("inside")) continue;
    panic(
      `${item.id}: ${kind} uses the host's network, so a port cannot have "inside"`,
      `Set the Port's property "port" to the number that the program listens on`,
    );
  }
}
