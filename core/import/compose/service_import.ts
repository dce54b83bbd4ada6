import { joinPath, normalPath, parentOf, relativePath } from "../../base/mod.ts";
import type { Writable, YamlNode } from "../../yaml/mod.ts";
import {
  cleanName,
  type Draft,
  type ImportFiles,
  type ImportOptions,
  literal,
  type NodeDraft,
  type NoteKind,
  type NoteParts,
  type SecretNames,
  type TemplatePath,
} from "../draft/mod.ts";
import { textOf } from "./tree.ts";
import type { Variables } from "./variables.ts";

/** The state that all services of a project share during an import. */
export interface ProjectContext {
  readonly draft: Draft;
  readonly variables: Variables;
  readonly files: ImportFiles;
  readonly options: ImportOptions & { readonly project: string };
  readonly secrets: SecretNames;
  readonly root: YamlNode;
  /** The folder of the compose file. */
  readonly folder: string;
  /**
   * The files named on the command line. Their paths are relative to `folder`; paths in included files are relative to
   * those files.
   */
  readonly given: ReadonlySet<string>;
  readonly services: ReadonlyMap<string, YamlNode>;
  /** The pod of each service that shares a network namespace with another service. */
  readonly pods: ReadonlyMap<string, NodeDraft>;
  /** The aliases that `links` define, keyed by service name. */
  readonly links: ReadonlyMap<string, readonly string[]>;
  /** Services that must complete before others start. */
  readonly jobs: ReadonlySet<string>;
  /** `Network` nodes, keyed by compose network name. */
  readonly networks: ReadonlyMap<string, NodeDraft>;
  /** `Directory` nodes, keyed by mount source (`volume NAME` or `path PATH`). */
  readonly directories: Map<string, NodeDraft>;
}

/** The conversion state of one compose service. */
export class ServiceImport {
  readonly #fileNames = new Map<string, string>();

  constructor(
    readonly context: ProjectContext,
    readonly name: string,
    readonly definition: YamlNode,
    /** The `Container` node that is generated for the service. */
    readonly node: NodeDraft,
  ) {}

  /** The node that owns the network namespace: the service's pod, or else its container. */
  get networkOwner(): NodeDraft {
    return this.context.pods.get(this.name) ?? this.node;
  }

  /** Converts a scalar to a template value, turning variables into inputs. */
  text(node: YamlNode | undefined): Writable {
    return node ? this.context.variables.text(textOf(node) ?? "", node) : "";
  }

  /** Converts a name to a map key. Variables are substituted at import time, because keys cannot contain inputs. */
  key(name: string, at: YamlNode): string {
    if (!name.includes("$")) return name;
    return literal(this.context.variables.resolveText(name, at, this.name) ?? name);
  }

  /** Sets a property of the container, and returns the property's path in the template. */
  set(property: string, value: Writable): TemplatePath {
    this.node.properties.set(property, value);
    return this.node.at("properties", property);
  }

  addNote(
    kind: NoteKind,
    at: YamlNode,
    what: string,
    more: Omit<NoteParts, "at" | "what" | "service"> = {},
  ): void {
    this.context.draft.addNote(kind, { at, what, service: this.name, ...more });
  }

  /** Resolves a path from a compose file to a path relative to the working directory. */
  path(name: string, at: YamlNode): string {
    const { file } = at.source;
    const folder = this.context.given.has(file) ? this.context.folder : parentOf(file);
    return normalPath(joinPath(folder, name)) || ".";
  }

  /**
   * Adds a file to the container as an artifact, and returns the artifact's name. Returns `undefined` if another
   * artifact has the same file name, because both would be stored in one folder on the host.
   */
  addArtifact(
    path: string,
    type = "File",
    properties?: Record<string, Writable>,
    name?: string,
  ): string | undefined {
    const fileName = path.slice(path.lastIndexOf("/") + 1);
    const before = this.#fileNames.get(fileName);
    if (before !== undefined && before !== path) return undefined;
    const { artifacts } = this.node;
    const { absolute } = this.context.files;
    const file = relativePath(this.context.options.folder, absolute(path));
    const known = [...artifacts].find(([, each]) => (each as { file: string }).file === file)?.[0];
    if (known !== undefined) return known;
    this.#fileNames.set(fileName, path);
    const stem = cleanName(fileName.replace(/(?<=.)\.\w+$/, ""));
    const names = name ? [name] : [stem, cleanName(fileName), `${stem}-${artifacts.size}`];
    const free = names.find((each) =>
      !artifacts.has(each) && (name || !/^(image|containerfile)$/.test(each))
    )!;
    artifacts.set(free, { type, file, ...(properties && { properties }) });
    return free;
  }
}

/** Converts one key of a compose service. Returns the resulting path in the template, if there is a single one. */
export type KeyImport = (
  it: ServiceImport,
  value: YamlNode,
) => TemplatePath | void | Promise<TemplatePath | void>;

export type KeyImports = Readonly<Record<string, KeyImport>>;
