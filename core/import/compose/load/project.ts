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
   * Report a warning instead of an error for a required variable without a value, a missing env file, an unknown key
   * and an undefined volume, network, secret, config or service.
   */
  readonly allowMissing?: boolean;
}

export interface LoadWarning {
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
   */
  readonly root: YamlMap;
  /** The normalised services that no enabled profile selects. */
  readonly inactiveServices: YamlMap;
  /** The YAML files that were read. */
  readonly texts: readonly CommentedFile[];
  /** The number of references to each variable: in the model, in settings, in paths of files and in other variables. */
  readonly variableUses: ReadonlyMap<string, number>;
  readonly warnings: readonly LoadWarning[];
}
