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

/** A profile that a template may import. */
export interface ProfileFiles {
  readonly package: string;
  /** The prefix of the profile's artifact paths in a graph. */
  readonly prefix?: string;
  readonly files: PackageFiles;
}

interface TemplateFiles {
  readonly files: PackageFiles;
  readonly entry: string;
  readonly profiles: readonly ProfileFiles[];
}

export interface ServiceFiles extends TemplateFiles {
  /** Registered templates that may substitute for nodes. */
  readonly substitutes?: readonly SubstituteFiles[];
}

/** The agent's interface to the template language. The implementation is loaded on first use. */
export interface Language {
  compile(
    template: ServiceFiles & {
      readonly inputs: JsonObject;
      /** Whether it is an error that the script in a file cannot run. */
      readonly mustRun?: (file: string) => boolean;
    },
  ): Promise<Outcome<Clout | undefined>>;
  /** Returns the `prefix` of each profile that the template or a substituting template imports, directly or indirectly. */
  importedProfiles(template: ServiceFiles): Promise<ReadonlySet<string | undefined>>;
  validate(template: TemplateFiles): Promise<Outcome<unknown>>;
  describeInputs(template: TemplateFiles): Promise<InputDefinition[]>;
  listTypes(profiles: readonly ProfileFiles[]): Promise<TypeSummary[]>;
  /** Describes the types with a short name or a full name (`org.khutulun:1.0::Process`). */
  describeTypes(
    profiles: readonly ProfileFiles[],
    name: string,
    kind?: TypeKind,
  ): Promise<TypeDetail[]>;
  /** Must be called before `bind` and `evaluate`. */
  load(): Promise<void>;
  /** Resolves the function calls in a workflow's or trigger's value, so that the value can be evaluated. */
  bind(value: Value, place: BindingContext): Evaluation;
  /** Evaluates a value that the compiler has deferred to run time. */
  evaluate(value: Value, place: EvaluationPlace): Evaluation;
}
