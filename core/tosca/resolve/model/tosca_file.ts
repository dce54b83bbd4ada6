/** A loaded TOSCA file, and the sections that hold its definitions. */
import type { FileDefinition, ImportDefinition } from "../../read/file.ts";
import type { Entry } from "../../read/grammar.ts";

/** A parsed TOSCA file with its resolved imports. */
export interface ToscaFile {
  /** Unique in the process, because a run may use cached files of earlier runs. */
  readonly id: string;
  readonly path: string;
  /** The file name that problems show. */
  readonly file: string;
  /** The root of the repository that the file was imported from, or `undefined` for a file of the package itself. */
  readonly root: string | undefined;
  /** Whether paths in the file must stay within the root of its package or archive. */
  readonly isContained: boolean;
  /** The prefix for the file's artifact paths in the Clout. */
  readonly artifactPrefix: string;
  /** See `SourceFiles.profilePaths`. */
  readonly profilePaths?: ReadonlySet<string>;
  readonly definition: FileDefinition;
  /**
   * The names that later profile versions added, from the `khutulun.added` metadata. Other definitions of these names
   * take priority.
   */
  readonly added: ReadonlySet<string>;
  /** The earlier profile version whose definitions this file's definitions hide, from `khutulun.supersedes`. */
  readonly supersededProfile?: string;
  /**
   * The profile that the file's types belong to: the file's own profile, or else the importer's (TOSCA 2.0, section
   * 6.7).
   */
  readonly profile: string | undefined;
  readonly imports: ResolvedImport[];
  /** The namespaces of failed imports. Unknown names in these namespaces are not reported. */
  readonly failed: (string | undefined)[];
}

/** An import whose file was loaded successfully. */
export interface ResolvedImport {
  readonly toscaFile: ToscaFile;
  readonly namespace: string | undefined;
  readonly definition: ImportDefinition;
}

/** The file sections whose names are namespaced, each with the noun for its entries. */
export const sections = {
  artifact_types: "artifact type",
  data_types: "data type",
  capability_types: "capability type",
  interface_types: "interface type",
  relationship_types: "relationship type",
  node_types: "node type",
  group_types: "group type",
  policy_types: "policy type",
  functions: "function",
} as const;

export type Section = keyof typeof sections;

/** The sections that hold types. */
export type TypeSection = Exclude<Section, "functions">;

/** A definition and the file that contains it. */
export interface FoundDefinition {
  readonly toscaFile: ToscaFile;
  // deno-lint-ignore no-explicit-any
  readonly entry: Entry<any>;
}
