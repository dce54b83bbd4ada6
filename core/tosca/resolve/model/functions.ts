/** Resolved definitions of custom functions. */
import type { YamlNode } from "../../../yaml/mod.ts";
import type { ImplementationDefinition } from "../../read/artifact.ts";
import type { ToscaFile } from "./tosca_file.ts";
import type { Schema } from "./value_types.ts";

/** A function that a template or profile defines (TOSCA 2.0, section 10.4). */
export interface CustomFunction {
  readonly name: string;
  readonly key: YamlNode;
  readonly signatures: readonly Signature[];
}

/** One signature of a custom function. A call uses the first matching signature. */
export interface Signature {
  readonly args: readonly (Schema | undefined)[];
  readonly optional: readonly (Schema | undefined)[];
  readonly isVariadic: boolean;
  /** `undefined` if the result may have any type. */
  readonly result: Schema | undefined;
  readonly implementation?: {
    readonly definition: ImplementationDefinition;
    readonly toscaFile: ToscaFile;
  };
}
