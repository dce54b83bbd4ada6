import { type JsonObject, stableJson } from "../../../base/mod.ts";
import {
  Call,
  type Interface,
  type Operation,
  readGraphCall,
  type Value,
  type ValueMap,
  type Vertex,
} from "../../../clout/mod.ts";
import type { Item, ItemOperation } from "../../../plugin/mod.ts";
import { sha256 } from "../../../store/mod.ts";
import type { KnownValues } from "../state/values.ts";
import { fileNameOf } from "./artifact_names.ts";
import type { BuiltItem } from "./built_item.ts";

/** What has operations: a node, or a relationship of it. */
export interface OperationOwner extends Pick<Vertex, "interfaces" | "artifacts"> {
  /** Whether the script of an operation is run for whom it is told. */
  readonly isRun: (of: Interface, operation: string) => boolean;
  /** Inputs that it has besides. */
  readonly inputs?: JsonObject;
  /** The vertex whose artifacts its scripts are given by their paths, as nothing else brings them. */
  readonly bringsFor?: string;
}

/** What the values and files of an operation are found by. */
export interface OperationParts {
  readonly evaluate: (values: ValueMap) => KnownValues;
  /** A file of the service's package; nothing where there is no such file. */
  readonly artifact: (
    file: string,
  ) => { readonly path: string; readonly digest: string } | undefined;
}

/**
 * Returns the scripts of interfaces as a plugin is told of them, with why their item has to wait, or cannot be made, where a value is
 * not known or something is wrong.
 */
export function tellOperations(
  owner: OperationOwner,
  parts: OperationParts,
): Pick<Item, "operations"> & Pick<BuiltItem, "waitsFor" | "problem"> {
  const operations: Record<string, ItemOperation> = {};
  const obstacles: Pick<BuiltItem, "waitsFor" | "problem">[] = [];
  for (const [name, of] of owner.interfaces) {
    for (const [operation, each] of of.operations) {
      const isScript = each.implementation?.primary !== undefined;
      if (!isScript || !owner.isRun(of, operation)) continue;
      const key = `${name}.${operation}`;
      const { files, missing } = filesOf(each, owner, parts);
      const { json, waits, problems } = parts.evaluate(each.inputs);
      const inputs = { ...owner.inputs, ...json };
      const digests = files.map(({ fileName, digest }) => [fileName, digest]);
      const digest = sha256(stableJson([digests, inputs]));
      operations[key] = { types: of.types, files, inputs, digest };
      if (missing !== undefined) {
        obstacles.push({ problem: `the file "${missing}" of "${key}" did not come with it` });
      }
      for (const [input, why] of problems) {
        obstacles.push({ problem: `input "${input}" of "${key}": ${why}` });
      }
      for (const [input, why] of waits) {
        obstacles.push({ waitsFor: `input "${input}" of "${key}" waits for ${why}` });
      }
    }
  }
  return {
    ...(Object.keys(operations).length > 0 && { operations }),
    ...(obstacles.find(({ problem }) => problem !== undefined) ?? obstacles[0]),
  };
}

/** Returns the files that an operation needs, and the first that is not there. */
function filesOf(
  { implementation, inputs }: Operation,
  { artifacts, bringsFor }: Pick<OperationOwner, "artifacts" | "bringsFor">,
  { artifact }: OperationParts,
): { readonly files: ItemOperation["files"]; readonly missing?: string } {
  const files: ItemOperation["files"][number][] = [];
  const named = bringsFor === undefined ? [] : artifactsIn([...inputs.values()], bringsFor);
  const names = [implementation!.primary!, ...implementation!.dependencies, ...named];
  for (const name of new Set(names)) {
    const { file, types } = artifacts.get(name) ?? { file: name, types: [] };
    const stored = artifact(file);
    if (stored === undefined) return { files, missing: file };
    files.push({ ...stored, fileName: fileNameOf({ file, types }) });
  }
  return { files };
}

/** Returns the artifacts of a vertex whose paths are somewhere in values. */
function artifactsIn(value: Value, vertex: string): string[] {
  if (Array.isArray(value)) return value.flatMap((each) => artifactsIn(each, vertex));
  if (value instanceof Map) return artifactsIn([...value.values()], vertex);
  if (!(value instanceof Call)) return [];
  const call = readGraphCall(value);
  if (call?.function !== "get_artifact") return artifactsIn(value.args, vertex);
  return call.path.vertex === vertex ? [call.name] : [];
}
