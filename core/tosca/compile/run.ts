import {
  Float,
  type Json,
  type JsonObject,
  type Outcome,
  type Problem,
  Redactor,
} from "../../base/mod.ts";
import type { Clout, Value } from "../../clout/mod.ts";
import type { YamlNode } from "../../yaml/mod.ts";
import { checkFiles } from "../check/check_files.ts";
import { checkService } from "../check/check_service.ts";
import { valueChecks } from "../check/check_types.ts";
import { checkArtifactFiles, type FindArtifact } from "../nodes/artifact_files.ts";
import { Instantiation } from "../nodes/instantiation.ts";
import { checkPlaybooks } from "../nodes/playbooks.ts";
import { Report } from "../read/report.ts";
import type { ServiceTemplateDefinition } from "../read/service_template.ts";
import { resolveFunction } from "../resolve/custom_function.ts";
import { Loader } from "../resolve/load_files.ts";
import type { CustomFunction, Model, ToscaFile } from "../resolve/model.ts";
import { resolveParameters } from "../resolve/parameters.ts";
import type { ProfileSource, SourceFiles } from "../resolve/source_files.ts";
import {
  readRelationshipTemplates,
  readTemplates,
  type ServiceParts,
} from "../resolve/templates.ts";
import type { ToscaFileCache } from "../resolve/tosca_file_cache.ts";
import { TypeResolver } from "../resolve/type_resolver.ts";
import { toClout } from "../write/to_clout.ts";
import { buildGraph } from "./build_graph.ts";
import { applySubstitutions, Catalog, mappedRequirementKeys } from "./substitution.ts";

/** The files and profiles to compile. */
export interface CompileRequest {
  readonly files: SourceFiles;
  /** The path of the root file among `files`. */
  readonly entry: string;
  readonly profiles: readonly ProfileSource[];
  /** Candidate service templates for nodes with the `substitute` directive. */
  readonly substitutes?: readonly { readonly files: SourceFiles; readonly entry: string }[];
  /** A cache of parsed and checked files, shared between compilations. */
  readonly cache?: ToscaFileCache;
  /** Locates artifact files. If absent, the existence of artifact files is not checked. */
  readonly findArtifact?: FindArtifact;
}

/** A compile request with input values. */
export interface CompileOptions extends CompileRequest {
  readonly inputs?: JsonObject;
  /** The YAML nodes of inputs that come from a file, used for problem positions. */
  readonly inputNodes?: ReadonlyMap<string, YamlNode>;
  /** Whether it is an error that the script in a file cannot run. By default, such a script causes a warning. */
  readonly mustRun?: (file: string) => boolean;
}

/** Statistics about a validated template. */
export interface ValidationSummary {
  readonly files: number;
  readonly nodes: number;
  readonly relationships: number;
  readonly hasServiceTemplate: boolean;
}

/**
 * Compiles a service template with its inputs. Returns all problems, and the Clout unless a problem is an error.
 *
 * Compilation is deterministic: the same files and inputs produce a byte-identical Clout.
 */
export async function compile(options: CompileOptions): Promise<Outcome<Clout | undefined>> {
  const { service, toscaFile, report } = await prepare(options);
  if (!service || !toscaFile) return { value: undefined, problems: report.sorted() };
  const clout = toClout(service);
  service.model.runDeferred();
  if (options.findArtifact) {
    await checkArtifactFiles(service.model, options.findArtifact);
    await checkPlaybooks(service.model, options.findArtifact, options.mustRun);
  }
  checkUnused(toscaFile, service.model);
  const problems = new Redactor(service.model.secretValues).view(report.sorted());
  return { value: report.errorCount > 0 ? undefined : clout, problems };
}

/**
 * Builds the representation graph without converting it to a Clout, so that callers can inspect the origins of values.
 */
export async function instantiate(
  options: CompileOptions,
): Promise<{ readonly service: Instantiation | undefined; readonly problems: readonly Problem[] }> {
  const { service, report } = await prepare(options);
  return {
    service,
    problems: new Redactor(service?.model.secretValues ?? []).view(report.sorted()),
  };
}

async function prepare(
  options: CompileOptions,
): Promise<{ service?: Instantiation; toscaFile?: ToscaFile; report: Report }> {
  const report = new Report();
  const loaded = await loadAll(options, report);
  if (!loaded) return { report };
  const { toscaFile, model } = loaded;
  const { service_template: definition } = toscaFile.definition;
  if (!definition) {
    if (report.errorCount === 0) reportNoTemplate(toscaFile, report);
    return { report };
  }
  const parts = resolveService(model, toscaFile, definition);
  checkService(parts);
  model.runDeferred();
  const service = new Instantiation(parts, {
    inputs: new Map(
      Object.entries(options.inputs ?? {}).map(([name, each]) => [name, jsonToValue(each)]),
    ),
    ...(options.inputNodes ? { inputNodes: options.inputNodes } : {}),
    isLenient: false,
    externallyFulfilled: new Set(),
  });
  buildGraph(service);
  applySubstitutions(service, loaded.catalog);
  return { service, toscaFile, report };
}

/**
 * Validates a file, its imports and its service template. Skips checks that need input values, external nodes or
 * substituting templates.
 */
export async function validate(
  request: CompileRequest,
): Promise<Outcome<ValidationSummary | undefined>> {
  const report = new Report();
  const loaded = await loadAll(request, report);
  if (!loaded) return { value: undefined, problems: report.sorted() };
  const { toscaFile, model, fileCount } = loaded;
  const { service_template: definition } = toscaFile.definition;
  let nodes = 0;
  let relationships = 0;
  if (definition) {
    const parts = resolveService(model, toscaFile, definition);
    checkService(parts);
    model.runDeferred();
    const service = new Instantiation(parts, {
      inputs: new Map(),
      isLenient: true,
      externallyFulfilled: mappedRequirementKeys(parts),
    });
    buildGraph(service);
    applySubstitutions(service, loaded.catalog);
    toClout(service);
    for (const node of service.allNodes()) {
      nodes++;
      for (const edges of node.edges.values()) relationships += edges.length;
    }
  }
  model.runDeferred();
  if (request.findArtifact) {
    await checkArtifactFiles(model, request.findArtifact);
    await checkPlaybooks(model, request.findArtifact);
  }
  checkUnused(toscaFile, model);
  const value = {
    files: fileCount,
    nodes,
    relationships,
    hasServiceTemplate: Boolean(definition),
  };
  return { value, problems: report.sorted() };
}

/** Returns the profiles that the entry file or a substituting template imports, directly or indirectly. */
export async function importedProfiles(request: CompileRequest): Promise<ProfileSource[]> {
  const loader = new Loader(new Report(), request.profiles, request.cache);
  for (const { files, entry } of [request, ...request.substitutes ?? []]) {
    await loader.loadEntry(files, entry);
  }
  return request.profiles.filter(({ files }) => loader.hasLoadedFrom(files));
}

/** The result of statically analysing a possibly incomplete file, for editor features. */
export interface Analysis {
  readonly model: Model;
  readonly toscaFile: ToscaFile;
  /** The resolved service template, if the file has one. */
  readonly parts?: ServiceParts;
}

/** Resolves and statically checks a file without creating nodes. */
export async function analyze(request: CompileRequest): Promise<Outcome<Analysis | undefined>> {
  const report = new Report();
  const loaded = await loadAll(request, report);
  if (!loaded) return { value: undefined, problems: report.sorted() };
  const { toscaFile, model } = loaded;
  const { service_template: definition } = toscaFile.definition;
  const parts = definition && resolveService(model, toscaFile, definition);
  if (parts) checkService(parts);
  model.runDeferred();
  return { value: { model, toscaFile, ...(parts && { parts }) }, problems: report.sorted() };
}

/**
 * Warns about unused imports in a file with a service template. Type-only files are exempt, because they may re-export
 * imports.
 */
function checkUnused({ imports, definition }: ToscaFile, { names, report }: Model): void {
  if (!definition.service_template || report.errorCount > 0) return;
  for (const each of imports) {
    const { url, profile } = each.definition;
    if (names.isUsed(each)) continue;
    report.warn("TOSCA_IMPORT_UNUSED", (url ?? profile)!.node, {
      what: `The import of "${(url ?? profile)!.value}" is unused`,
      why: "This file uses no name from the import",
      fix: "Remove the import",
    });
  }
}

interface Loaded {
  readonly toscaFile: ToscaFile;
  readonly fileCount: number;
  readonly model: Model;
  readonly catalog: Catalog;
}

async function loadAll(request: CompileRequest, report: Report): Promise<Loaded | undefined> {
  const loader = new Loader(report, request.profiles, request.cache);
  const toscaFile = await loader.loadEntry(request.files, request.entry);
  const substitutes: ToscaFile[] = [];
  for (const { files, entry } of request.substitutes ?? []) {
    const found = await loader.loadEntry(files, entry);
    if (found?.definition.service_template) substitutes.push(found);
  }
  if (!toscaFile) return undefined;
  const model = new TypeResolver(report);
  model.checks = valueChecks(model);
  const current = checkFiles(model, loader.toscaFiles, request.cache);
  const templates = substitutes.map((each) => current.get(each)!);
  return {
    toscaFile: current.get(toscaFile)!,
    fileCount: loader.toscaFiles.length,
    model,
    catalog: new Catalog(templates, resolveService),
  };
}

function resolveService(
  model: Model,
  toscaFile: ToscaFile,
  definition: ServiceTemplateDefinition,
): ServiceParts {
  const functions = new Map<string, CustomFunction>();
  for (const entry of definition.functions?.values() ?? []) {
    const outer = model.names.findIgnoringAdded(toscaFile, "functions", entry.name);
    functions.set(
      entry.name,
      resolveFunction(
        model,
        toscaFile,
        entry,
        outer && model.functionOf(outer.toscaFile, outer.entry),
      ),
    );
  }
  return {
    model,
    toscaFile,
    definition,
    functions,
    templates: readTemplates(model, toscaFile, definition.node_templates),
    relationshipTemplates: readRelationshipTemplates(
      model,
      toscaFile,
      definition.relationship_templates,
    ),
    parameters: resolveParameters(model, toscaFile, definition.inputs, {
      noun: "input",
      direction: "incoming",
      owner: "the service",
    }),
    outputs: resolveParameters(model, toscaFile, definition.outputs, {
      noun: "output",
      direction: "outgoing",
      owner: "the service",
    }),
  };
}

function reportNoTemplate(toscaFile: ToscaFile, report: Report): void {
  report.error("TOSCA_KEYNAME_MISSING", toscaFile.definition.at, {
    what: "Cannot compile a file without a service template",
    why: "The file contains only types, for other files to import",
    fix: 'Compile a file with "service_template", or use validate',
  });
}

/** Converts a JSON input to a value. Whole numbers become integers. */
function jsonToValue(json: Json): Value {
  if (typeof json === "number") return Number.isSafeInteger(json) ? BigInt(json) : new Float(json);
  if (Array.isArray(json)) return json.map(jsonToValue);
  if (typeof json === "object" && json !== null) {
    return new Map(Object.entries(json).map(([key, each]) => [key, jsonToValue(each)]));
  }
  return json as Value;
}
