import type { YamlMap } from "../../../yaml/mod.ts";
import type { CommentedFile, SourceLine } from "../../draft/mod.ts";

export interface LoadOptions {
  /** The shell's variables, which take precedence over `.env`. */
  readonly environment: ReadonlyMap<string, string>;
  /** The files to read instead of `.env`, like `--env-file`. */
  readonly envFiles?: readonly string[];
  /** The enabled profiles, like `--profile`. */
  readonly profiles?: readonly string[];
  /** The project name, like `--project-name`. */
  readonly name?: string;
  /**
   * Report a warning instead of an error if loading can continue: for a required variable without a value, a missing
   * env file, an unknown key, an invalid value or an undefined volume, for example. A value that is empty or invalid
   * only because a variable is unset stays in the model as a string.
   */
  readonly allowMissing?: boolean;
  /** Called with the name of each variable that is looked up. */
  readonly onVariable?: (name: string) => void;
}

export interface LoadWarning {
  /**
   * Docker Compose accepts the first three cases. The others are errors, unless `allowMissing` is set.
   *
   * - `unset-variable`: a variable without a value or default became an empty string.
   * - `truncated-command`: the rest of a command, after an operator such as `&&`, was dropped.
   * - `ignored-line`: the last line of an env file has no effect.
   * - `required-variable`: `${NAME:?}` has no value.
   * - `missing-file`: a file was not read.
   * - `unknown-key`: the key stays in the model.
   * - `invalid-value`: the value was repaired, or stays in the model.
   * - `ignored-value`: the value was removed from the model.
   */
  readonly key:
    | "unset-variable"
    | "truncated-command"
    | "ignored-line"
    | "required-variable"
    | "missing-file"
    | "unknown-key"
    | "invalid-value"
    | "ignored-value";
  /** The variable that the warning concerns. */
  readonly variable?: string;
  readonly at: SourceLine;
  readonly what: string;
  readonly fix?: string;
}

/** A Compose project after interpolation, merging and normalisation. */
export interface ComposeProject {
  readonly name: string;
  /** The absolute path of the project directory. */
  readonly folder: string;
  /**
   * The model, in the shape of `docker compose config --format json`. Integers are `bigint`, other numbers are `Float`,
   * and a dollar sign is not doubled. A node's position is the text that it came from, which may differ from its value.
   * Unused resources are kept, and a secret or config with `environment` also has the variable's value as `content`.
   */
  readonly root: YamlMap;
  /** The normalised services that no enabled profile selects. */
  readonly inactiveServices: YamlMap;
  /** The YAML files that were read. */
  readonly texts: readonly CommentedFile[];
  /** The absolute paths of the env files, both for interpolation and for `env_file`. */
  readonly envFiles: ReadonlySet<string>;
  /** The number of references to each variable: in the model, in settings, in paths of files and in other variables. */
  readonly variableUses: ReadonlyMap<string, number>;
  readonly warnings: readonly LoadWarning[];
}
