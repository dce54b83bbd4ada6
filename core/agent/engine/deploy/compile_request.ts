import { hasTrait } from "../../../plugin/mod.ts";
import {
  hasErrors,
  type JsonObject,
  privateFilesName,
  type Problem,
  problem,
  Redactor,
  type ServiceRef,
} from "../../../base/mod.ts";
import {
  type Artifact,
  type Clout,
  flatten,
  hasType,
  secretInputValues,
  type Vertex,
} from "../../../clout/mod.ts";
import { withApplicableTargets, withQualifiedReferences, withStorage } from "../../../plan/mod.ts";
import type { GraphSpec } from "../../../store/mod.ts";
import { isRendered, isUnpacked } from "../../services/items/artifact_names.ts";
import type { ProfileFiles } from "../../services/packages/language.ts";
import { pinsOf } from "../../services/packages/pins.ts";
import { profilePrefix, scriptsOf } from "../../services/packages/profile_files.ts";
import type { ProfileSelection } from "../../services/packages/profiles.ts";
import {
  mentions,
  substituteFile,
  type SubstituteFiles,
  substitutesIn,
} from "../../services/packages/substitutes.ts";
import type { PackageFiles } from "../../services/packages/upload.ts";
import type { RequestPins } from "../../services/state/package_pins.ts";
import type { EngineContext } from "../engine_context.ts";
import { withInnerAliases } from "./inner_aliases.ts";
import { withPackedImages } from "./packed_folders.ts";
import { withPlatformBuilds } from "./platform_builds.ts";
import { withIsolatedNetworks, withRebuild } from "./request_values.ts";
import { withAccounts } from "./accounts.ts";

const profile = "org.khutulun:1.0::";
const privateType = `${profile}PrivateFile`;
export interface TemplateRequest {
  readonly files: PackageFiles;
  readonly entry: string;
  readonly inputs: JsonObject;
  readonly rebuilt?: number;
  /** The versions to keep. If absent, the current version of each registered package applies. */
  readonly kept?: RequestPins;
  /** A user has sent the template. Other changes, such as an upgrade, apply no new defaults. */
  readonly isDeploy?: boolean;
}

interface ResolvedRequest extends Omit<TemplateRequest, "kept"> {
  readonly selection: ProfileSelection;
  readonly substitutes: readonly SubstituteFiles[];
}

export interface Compiled {
  /** `undefined` if the template has errors. */
  readonly clout: Clout | undefined;
  /**
   * The graph compiled with the built-in profiles of the deployed graph. Comparing the two shows only changes by users,
   * not profile upgrades.
   */
  readonly comparable: Clout | undefined;
  /** The built-in profiles that the graph was compiled with. */
  readonly profiles: GraphSpec["profiles"];
  /** The registered packages that the graph was compiled with. */
  readonly pins?: RequestPins;
  readonly problems: readonly Problem[];
}

/** Compiles a service's template. `deployed` is the graph that the result replaces, if any. */
export async function compileRequest(
  context: EngineContext,
  ref: ServiceRef,
  { kept, ...request }: TemplateRequest,
  deployed: GraphSpec | undefined,
): Promise<Compiled> {
  const selection = await context.profiles.select(
    ref.namespace,
    kept && { pins: kept.profiles, builtIn: deployed?.profiles },
  );
  const compile = async (substitutes: readonly SubstituteFiles[]): Promise<Compiled> => {
    const resolved = { ...request, selection, substitutes };
    const compiled = await compileWith(context, ref, resolved, deployed);
    return {
      ...compiled,
      pins: compiled.clout && await usedPins(context, resolved, compiled.clout),
    };
  };
  if (!mentions(request.files, "substitute")) return await compile([]);
  const pinned = await context.substitutes.pinned(ref.namespace, kept?.substitutes ?? {});
  const compiled = kept?.substitutes && await compile(pinned);
  // Another input value may create a node that no pinned template matches.
  if (compiled && !compiled.problems.some(({ code }) => code === "TOSCA_SUBSTITUTE")) {
    return compiled;
  }
  const others = (await context.substitutes.current(ref.namespace))
    .filter(({ name }) => !pinned.some((each) => each.name === name));
  return await compile([...pinned, ...others]);
}

/** Pins only the packages that a graph needs, so that an unrelated package is no change and can be removed. */
async function usedPins(
  { language }: EngineContext,
  { files, entry, selection: { profiles, registered }, substitutes: candidates }: ResolvedRequest,
  clout: Clout,
): Promise<RequestPins> {
  const used = substitutesIn(clout);
  const substitutes = candidates.filter(({ prefix }) => used.some((it) => it.prefix === prefix));
  const prefixes = registered.length > 0
    ? await language.importedProfiles({ files, entry, profiles, substitutes })
    : new Set();
  const imported = registered.filter((ref) => prefixes.has(profilePrefix(ref)));
  return {
    ...(mentions(files, "substitute") && { substitutes: pinsOf(used.map(({ ref }) => ref)) }),
    ...(imported.length > 0 && { profiles: pinsOf(imported) }),
  };
}

async function compileWith(
  context: EngineContext,
  ref: ServiceRef,
  { isDeploy, rebuilt, selection, ...request }: ResolvedRequest,
  deployed: GraphSpec | undefined,
): Promise<Compiled> {
  const { language, store } = context;
  const { namespace } = ref;
  const earlierDefaults = isDeploy ? undefined : deployed?.clout;
  const { profiles: selected, digests: profiles, asRecorded } = selection;
  // A deployed service may work without one of its scripts, and must stay changeable.
  const mustRun = (file: string): boolean =>
    isDeploy === true && !(deployed && hasScript(deployed.clout, file));
  const compile = async (profiles: readonly ProfileFiles[]) => {
    const compiled = await language.compile({ ...request, profiles, mustRun });
    const completed = compiled.value && !hasErrors(compiled.problems) &&
      withStorage(
        withPrivateArtifacts(flatten(compiled.value), { ...request, isDeploy }, deployed?.clout),
      );
    if (!completed) return { problems: compiled.problems };
    const named = withInnerAliases(withQualifiedReferences(completed.value), earlierDefaults);
    const packed = withPackedImages(withApplicableTargets(named), request.files);
    const redactor = new Redactor(secretInputValues([compiled.value]));
    const problems = [
      ...compiled.problems,
      ...redactor.view(completed.problems),
      ...packed.problems,
      ...redactor.view(templateWarnings(packed.value)),
    ];
    if (hasErrors(problems)) return { problems };
    let clout = await withAccounts(store, ref, withRebuild(packed.value, rebuilt), earlierDefaults);
    clout = await withPlatformBuilds(context, namespace, clout, deployed?.clout);
    return {
      clout: await withIsolatedNetworks(context, namespace, clout, earlierDefaults),
      problems,
    };
  };
  const { clout, problems } = await compile(selected);
  const earlier = clout && deployed &&
    await asRecorded(deployed.profiles);
  if (!earlier) return { clout, comparable: clout, profiles, problems };
  // The template may use features that the earlier profiles lack.
  const comparable = (await compile(earlier)).clout ?? clout;
  return { clout, comparable, profiles, problems };
}

function hasScript({ vertexes }: Clout, file: string): boolean {
  return vertexes.values().some((vertex) =>
    [vertex, ...vertex.edges].flatMap(scriptsOf)
      .some((name) => (vertex.artifacts.get(name)?.file ?? name) === file)
  );
}

function templateWarnings({ service }: Clout): Problem[] {
  return service.policies.filter((each) =>
    hasType(each, "org.khutulun:1.1::Warning") && each.properties.get("when") === true
  )
    .map(({ properties }) =>
      problem("AGENT_TEMPLATE_WARNING", {
        severity: "warning",
        what: String(properties.get("what")),
        fix: String(properties.get("fix")),
      })
    );
}

/**
 * Makes a `PrivateFile` of each artifact whose source only its owner could read, so that it stays private on the host. Files that
 * are mounted into a container are left out: the user in an image is unknown, and may need the file.
 *
 * @param current The deployed graph. An artifact that loses its mode gets the default explicitly, so that hosts apply it.
 */
function withPrivateArtifacts(
  clout: Clout,
  { files, substitutes, isDeploy }: Omit<ResolvedRequest, "selection">,
  current: Clout | undefined,
): Clout {
  const listed = new Map(
    [{ prefix: "", files }, ...substitutes].flatMap(({ prefix, files }) =>
      new TextDecoder().decode(files.get(privateFilesName)?.bytes).split("\n")
        .map((path) => [prefix + path, files.get(path)] as const)
    ),
  );
  const modeOf = (vertex: Vertex, name: string, artifact: Artifact): string | undefined => {
    if (artifact.properties.has("mode") || isRendered(artifact) || isUnpacked(artifact)) return;
    const isProcess = hasType(vertex, `${profile}Process`);
    if (!isProcess && !hasTrait(vertex, "mountsFiles")) return;
    const mounted = vertex.properties.get("files");
    const isMounted = mounted instanceof Map && [...mounted.values()].includes(name);
    const variableFiles = vertex.properties.get("environment_files");
    const isForPodman = !isMounted && Array.isArray(variableFiles) && variableFiles.includes(name);
    const before = current?.vertexes.get(vertex.id)?.artifacts.get(name);
    const wasPrivate = before !== undefined && hasType(before, privateType);
    // Older versions ignored the list of a substituting template, and only a deploy may restart the program.
    if (
      !isDeploy && !wasPrivate && before?.file === artifact.file && substituteFile(artifact.file)
    ) return;
    if ((isProcess || isForPodman) && listed.has(artifact.file)) {
      // A command may run any artifact that is not known to be data.
      const command = vertex.properties.get("command");
      const isProgram = listed.get(artifact.file)?.executable ||
        hasType(artifact, `${profile}Script`) ||
        (Array.isArray(command) && typeof command[0] !== "string");
      return isProgram ? "0700" : "0600";
    }
    return wasPrivate ? "0755" : undefined;
  };
  const vertexes = [...clout.vertexes].map(([id, vertex]): [string, Vertex] => {
    const artifacts = [...vertex.artifacts].map(([name, artifact]): [string, Artifact] => {
      const mode = modeOf(vertex, name, artifact);
      if (mode === undefined) return [name, artifact];
      const properties = new Map([...artifact.properties, ["mode", mode]]);
      return [name, { ...artifact, types: [...artifact.types, privateType], properties }];
    });
    return [id, artifacts.length > 0 ? { ...vertex, artifacts: new Map(artifacts) } : vertex];
  });
  return { ...clout, vertexes: new Map(vertexes) };
}
