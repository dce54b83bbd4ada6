import type { JsonObject, Outcome } from "../../../base/mod.ts";
import type { Clout, Value } from "../../../clout/mod.ts";
import type {
  BindingContext,
  InputDefinition,
  TypeDetail,
  TypeKind,
  TypeSummary,
} from "../../../tosca/mod.ts";
import type { EvaluationPlace } from "../state/evaluation.ts";
import type { Evaluation } from "../state/values.ts";
import type { SubstituteFiles } from "./substitutes.ts";
import type { PackageFiles } from "./upload.ts";

/** Files that a template may import as a profile. */
export interface ProfileFiles {
  readonly package: string;
  /** The prefix of its artifacts' paths in a graph. */
  readonly prefix?: string;
  readonly files: PackageFiles;
}

/** What the agent needs of the language in which services are written. It is loaded when it is first needed. */
export interface Language {
  compile(
    template: {
      readonly files: PackageFiles;
      readonly entry: string;
      readonly inputs: JsonObject;
      readonly profiles: readonly ProfileFiles[];
      /** Templates that may stand in for nodes, besides those of the files themselves. */
      readonly substitutes?: readonly SubstituteFiles[];
    },
  ): Promise<Outcome<Clout | undefined>>;
  /** Checks files that are to be registered, without inputs. */
  validate(
    template: {
      readonly files: PackageFiles;
      readonly entry: string;
      readonly profiles: readonly ProfileFiles[];
    },
  ): Promise<Outcome<unknown>>;
  /** Describes the inputs of a template. */
  describeInputs(
    template: {
      readonly files: PackageFiles;
      readonly entry: string;
      readonly profiles: readonly ProfileFiles[];
    },
  ): Promise<InputDefinition[]>;
  /** Returns the types that templates may use by importing profiles. */
  listTypes(profiles: readonly ProfileFiles[]): Promise<TypeSummary[]>;
  /** Describes the types of a name, or of a full name (`org.khutulun:1.0::Process`). */
  describeTypes(
    profiles: readonly ProfileFiles[],
    name: string,
    kind?: TypeKind,
  ): Promise<TypeDetail[]>;
  /** Loads what `evaluate` needs: it is called before. */
  load(): Promise<void>;
  /** Gives a value of a workflow or trigger its meaning, so that it can be evaluated. */
  bind(value: Value, place: BindingContext): Evaluation;
  /** Evaluates what the compiler left for run time. */
  evaluate(value: Value, place: EvaluationPlace): Evaluation;
}
