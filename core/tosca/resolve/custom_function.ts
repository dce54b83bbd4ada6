import type { FunctionDefinition, SignatureDefinition } from "../read/function_definition.ts";
import type { Entry } from "../read/grammar.ts";
import { placeOf } from "../read/report.ts";
import type { CustomFunction, Model, Signature, ToscaFile } from "./model.ts";
import { resolveSchema } from "./schema.ts";

/** Resolves a function definition. `outer` is the file-level function that a service template refines, if any. */
export function resolveFunction(
  model: Model,
  toscaFile: ToscaFile,
  entry: Entry<FunctionDefinition>,
  outer?: CustomFunction,
): CustomFunction {
  const label = `function "${entry.name}"`;
  const written = entry.value.signatures;
  if (written && written.length === 0) {
    model.report.error("TOSCA_FUNCTION_DEFINITION", entry.key, {
      what: `Cannot call ${label}: it has no signatures`,
      why: "A function has at least one signature",
      fix: "Add a signature: - { arguments: [ … ], result: TYPE }",
    });
  }
  const signatures = (written ?? []).map((each, index) => {
    const known = outer?.signatures[index];
    if (known) return refineSignature(model, toscaFile, each, known, label, outer!);
    return resolveSignature(model, toscaFile, each, `signature ${index} of ${label}`);
  });
  return {
    name: entry.name,
    key: entry.key,
    signatures: [...signatures, ...outer?.signatures.slice(signatures.length) ?? []],
  };
}

function resolveSignature(
  model: Model,
  toscaFile: ToscaFile,
  definition: SignatureDefinition,
  label: string,
): Signature {
  const schemas = (list: SignatureDefinition["arguments"], noun: string) =>
    (list ?? []).map((each, index) =>
      resolveSchema(model, toscaFile, each, `${noun} ${index} of ${label}`)
    );
  return {
    args: schemas(definition.arguments, "argument"),
    optional: schemas(definition.optional_arguments, "optional argument"),
    isVariadic: definition.variadic?.value ?? false,
    result: definition.result &&
      resolveSchema(model, toscaFile, definition.result, `the result of ${label}`),
    ...(definition.implementation
      ? { implementation: { definition: definition.implementation, toscaFile } }
      : {}),
  };
}

/** Refines a signature in a service template. Only the implementation may change, not the arguments or the result. */
function refineSignature(
  model: Model,
  toscaFile: ToscaFile,
  definition: SignatureDefinition,
  known: Signature,
  label: string,
  outer: CustomFunction,
): Signature {
  const changed = (["arguments", "optional_arguments", "variadic", "result"] as const).find((
    each,
  ) => definition[each] !== undefined);
  if (changed) {
    const at = definition.at.kind === "map" ? definition.at.entry(changed)!.key : definition.at;
    model.report.error("TOSCA_FUNCTION_DEFINITION", at, {
      what: `Cannot change "${changed}" of ${label} inside a service template`,
      why: `The function is defined at ${
        placeOf(outer.key)
      }; here only its implementation may change`,
      fix: "Remove the keyname, or add a new signature at the end",
    });
  }
  return definition.implementation
    ? { ...known, implementation: { definition: definition.implementation, toscaFile } }
    : known;
}
