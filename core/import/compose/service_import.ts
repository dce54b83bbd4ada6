import { relativePath } from "../../base/mod.ts";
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
import type { DirectoryNames } from "./directory_names.ts";
import type { Inputs } from "./inputs.ts";
import type { Passwords } from "./passwords.ts";
import { ignore, textOf } from "./tree.ts";

/** The state that all services of a project share during an import. */
export interface ProjectContext {
  readonly draft: Draft;
  readonly inputs: Inputs;
  readonly passwords: Passwords;
  /** Whether the model comes from compose files, rather than from quadlets. */
  readonly isCompose: boolean;
  readonly files: ImportFiles;
  readonly options: ImportOptions & { readonly project: string };
  readonly secrets: SecretNames;
  readonly root: YamlNode;
  /** The absolute path of the project folder. */
  readonly folder: string;
  readonly services: ReadonlyMap<string, YamlNode>;
  /** The services that no active profile selects. */
  readonly inactive: ReadonlySet<string>;
  /** The pod of each service that shares a network namespace with another service. */
  readonly pods: ReadonlyMap<string, NodeDraft>;
  /** The aliases that `links` define, keyed by service name. */
  readonly links: ReadonlyMap<string, readonly string[]>;
  /** Services that run to completion. */
  readonly jobs: ReadonlySet<string>;
  /** `Network` nodes, keyed by compose network name. */
  readonly networks: ReadonlyMap<string, NodeDraft>;
  /** `Directory` nodes, keyed by mount source (`volume NAME` or `path PATH`). */
  readonly directories: Map<string, NodeDraft>;
  readonly directoryNames: DirectoryNames;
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

  /** Converts a scalar to a template string, with the current values of its variables. */
  text(node: YamlNode | undefined): string {
    return literal(textOf(node) ?? "");
  }

  /** Converts a scalar to a number or an integer input. Returns `undefined` if it is neither. */
  integer(node: YamlNode | undefined): Writable | undefined {
    return node && this.context.inputs.integer(node);
  }

  /** Marks a setting that has no effect, so that it is not reported as unsupported. */
  ignore(node: YamlNode | undefined): void {
    ignore(node);
  }

  /** Sets a property of the container, and returns the property's path in the template. */
  set(property: string, value: Writable): TemplatePath {
    this.node.properties.set(property, value);
    return this.node.at("properties", property);
  }

  /** Adds a policy for the container, named `SERVICE-suffix`, and returns the policy's path in the template. */
  addPolicy(suffix: string, type: string, properties: Record<string, Writable>): TemplatePath {
    const { name } = this.node;
    return this.context.draft.policy(`${name}-${suffix}`, type, name, properties);
  }

  /** Adds a note. The note covers all settings in `at`, which are then not reported as unsupported. */
  addNote(
    kind: NoteKind,
    at: YamlNode,
    what: string,
    more: Omit<NoteParts, "at" | "what" | "service"> = {},
  ): void {
    this.context.draft.addNote(kind, { at, what, service: this.name, ...more });
  }

  /** Returns an absolute path as the user would type it: relative if it is below the working directory. */
  shown(path: string): string {
    const start = this.context.files.absolute(".");
    return path === start
      ? "."
      : path.startsWith(`${start}/`)
      ? path.slice(start.length + 1)
      : path;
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
    const file = relativePath(this.context.options.folder, path);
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
