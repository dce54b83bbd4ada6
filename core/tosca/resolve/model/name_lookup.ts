/** The interface for looking up a name in a file's namespaces. */
import type { Report } from "../../read/report.ts";
import type { Text } from "../../read/scalars.ts";
import type { Fix } from "../../read/suggestions.ts";
import type { FoundDefinition, ResolvedImport, Section, ToscaFile } from "./tosca_file.ts";

/** Hints for reporting an unknown name. */
export interface UnknownName {
  /** The explanation to use if no similar name exists. */
  readonly absent?: { readonly why: string; readonly fix: Fix };
  /** Built-in names to suggest in addition to the names defined in files. */
  readonly builtIn?: readonly string[];
  /** Whether a name is valid in this position and may be suggested. */
  readonly isFit?: (name: string) => boolean;
}

/** Resolves names in the namespaces of a file (TOSCA 2.0, section 6.8.4). */
export interface Names {
  /** Whether any name was resolved through an import. */
  isUsed(each: ResolvedImport): boolean;
  /** Marks imports as used. */
  markUsed(imports: Iterable<ResolvedImport>): void;
  /** Returns the definition that `name` refers to in `toscaFile`. */
  find(toscaFile: ToscaFile, section: Section, name: string): FoundDefinition | undefined;
  /**
   * Like `find`, but ignores definitions added in later profile versions. Used if the name could also refer to another
   * kind of entity.
   */
  findIgnoringAdded(
    toscaFile: ToscaFile,
    section: Section,
    name: string,
  ): FoundDefinition | undefined;
  /** Reports an unknown name and suggests the most similar known name. */
  reportUnknown(
    toscaFile: ToscaFile,
    section: Section,
    name: Text,
    report: Report,
    label: string,
    hints?: UnknownName,
  ): void;
  /** Whether a name could be defined in a file that failed to import. The failed import was already reported. */
  mayBeMissing(toscaFile: ToscaFile, name: string): boolean;
  /**
   * Returns a bounded list of the names visible in a file, as spelling suggestions for `name`. Names with more
   * namespace prefixes than `name` are omitted, because they are never similar.
   */
  visibleNames(toscaFile: ToscaFile, section: Section, name: string): readonly string[];
}
