import { type JsonObject, passesThroughShell, stableJson } from "../../../base/mod.ts";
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
import {
  formatSecretsVariable,
  rerunsForSecret,
  type ScriptSecret,
  secretInputsIn,
  secretsVariable,
  secretVersionInput,
} from "../state/script_secrets.ts";
import type { KnownValues } from "../state/values.ts";
import { fileNameOf } from "./artifact_names.ts";
import type { Obstacle, ServiceSnapshot } from "./built_item.ts";

const versionDigits = 8;

export interface OperationOwner extends Pick<Vertex, "interfaces" | "artifacts"> {
  /** Whether an operation's script runs for this item. */
  readonly isRun: (of: Interface, operation: string) => boolean;
  /** Additional inputs for every operation. */
  readonly inputs?: JsonObject;
  /**
   * The vertex whose artifacts are delivered with the scripts that refer to them, because no workload delivers them.
   */
  readonly bringsFor?: string;
}

interface OperationParts {
  readonly evaluate: (values: ValueMap) => KnownValues;
  readonly artifact: ServiceSnapshot["artifact"];
  readonly secretVersions?: ServiceSnapshot["secretVersions"];
}

/** Returns an item's scripts as a plugin receives them, with the first error or else the first unknown input. */
export function buildOperations(
  owner: OperationOwner,
  parts: OperationParts,
): Pick<Item, "operations"> & Obstacle {
  const operations: Record<string, ItemOperation> = {};
  const obstacles: Obstacle[] = [];
  for (const [name, of] of owner.interfaces) {
    for (const [operation, each] of of.operations) {
      const isScript = each.implementation?.primary !== undefined;
      if (!isScript || !owner.isRun(of, operation)) continue;
      const key = `${name}.${operation}`;
      const { files, missing } = filesOf(each, owner, parts);
      const secrets = secretInputsIn(each.inputs);
      const plain = [...each.inputs].filter(([input]) => !secrets.some(([it]) => it === input));
      const { json, waits, problems } = parts.evaluate(new Map(plain));
      const inputs = {
        ...owner.inputs,
        ...json,
        ...(secrets.length > 0 && { [secretsVariable]: formatSecretsVariable(secrets) }),
      };
      const digests = files.map(({ fileName, digest }) => [fileName, digest]);
      const digest = sha256(stableJson([digests, inputs]));
      operations[key] = {
        types: of.types,
        files,
        inputs: { ...inputs, ...versionOf(operation, secrets, parts) },
        digest,
      };
      if (missing !== undefined) {
        obstacles.push({
          problem: `the file "${missing}" of "${key}" is missing from the package`,
        });
      }
      for (const [input, why] of [...problems, ...secretProblems(secrets, json)]) {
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

/** The version is not part of the operation's digest, because the script plugin decides when a new value takes effect. */
function versionOf(
  operation: string,
  secrets: readonly ScriptSecret[],
  { secretVersions }: OperationParts,
): JsonObject {
  if (secrets.length === 0 || !rerunsForSecret(operation)) return {};
  const versions = secrets.map(([, name]) => secretVersions?.get(name) ?? "").sort();
  return { [secretVersionInput]: sha256(versions.join()).slice(-versionDigits) };
}

/** Returns the inputs that cannot be passed, each with the reason. */
function secretProblems(
  secrets: readonly ScriptSecret[],
  plain: JsonObject,
): (readonly [input: string, why: string])[] {
  // The value of any other variable would be passed as an argument, which all users of the host can read.
  const why = "a secret needs a name of letters, digits and underscores that shells do not reserve";
  return [
    ...secrets.filter(([input]) => !passesThroughShell(input)).map(([input]) =>
      [input, why] as const
    ),
    ...secretsVariable in plain ? [[secretsVariable, "this name is reserved"] as const] : [],
  ];
}

/** Returns the files that an operation needs, and the first missing file. */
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

function artifactsIn(value: Value, vertex: string): string[] {
  if (Array.isArray(value)) return value.flatMap((each) => artifactsIn(each, vertex));
  if (value instanceof Map) return artifactsIn([...value.values()], vertex);
  if (!(value instanceof Call)) return [];
  const call = readGraphCall(value);
  if (call?.function !== "get_artifact") return artifactsIn(value.args, vertex);
  return call.path.vertex === vertex ? [call.name] : [];
}
