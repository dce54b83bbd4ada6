/** Describes a request for the history. The description is stored, because old graphs and templates are pruned. It has no values. */
import { sameJson } from "../../../base/mod.ts";
import { type Clout, type Vertex, vertexToJson } from "../../../clout/mod.ts";
import { isProgram } from "../../../plan/mod.ts";
import { imageTraitOf } from "../../../plugin/mod.ts";
import { type AskedSpec, skipDamaged } from "../../../store/mod.ts";
import { indexKeyOf } from "../../services/items/artifact_names.ts";
import type { ArtifactIndex } from "../../services/items/snapshots.ts";
import { profileFile, scriptsOf } from "../../services/packages/profile_files.ts";
import { substituteFile } from "../../services/packages/substitutes.ts";
import { jobSecretsProperty } from "../../services/state/job_secrets.ts";
import type { EngineContext } from "../engine_context.ts";
import type { Draft } from "./draft.ts";

type Description = Pick<AskedSpec, "changed" | "note">;

/** The comparable parts of a program's node. */
interface Parts {
  readonly image: unknown;
  /** The digest of each file or folder that is not part of the image, by its path in the template. */
  readonly files: Readonly<Record<string, unknown>>;
  readonly variables: Readonly<Record<string, unknown>>;
  readonly settings: unknown;
}

export async function describeRelease(
  { snapshots, store }: EngineContext,
  { clout, comparable = clout, state: { graph, ref }, template, upload }: Draft,
  { note: given, rollbackTo }: Pick<AskedSpec, "note" | "rollbackTo">,
): Promise<Description> {
  const requestAt = async (generation: number) =>
    (await store.asked(ref).at(generation).catch(skipDamaged))?.spec;
  const before = graph && await requestAt(graph.spec.serviceGeneration);
  // A request without files keeps the commit of its template.
  const source = rollbackTo === undefined ? before : await requestAt(rollbackTo);
  const { message: _, ...commit } =
    !upload && source?.template.digest === template.digest && source.asked.note || {};
  const note = { ...commit, ...given };
  const described = Object.keys(note).length > 0 ? { note } : {};
  if (!graph || !before || before.deleting) return described;
  // If the earlier template is unreadable, the deploy may be its repair. The history then shows the digests.
  const oldFiles = await snapshots.artifactsOf(before.template)
    .then((own) => snapshots.withSubstitutes(own, graph.spec.clout)).catch(() => undefined);
  if (oldFiles === undefined) return described;
  const own = upload ? snapshots.indexOf(template, upload) : await snapshots.artifactsOf(template);
  const files = await snapshots.withSubstitutes(own, comparable!);
  const changed = changedNames(partsOf(graph.spec.clout, oldFiles), partsOf(comparable!, files));
  return { ...described, ...(Object.keys(changed).length > 0 && { changed }) };
}

function changedNames(
  before: ReadonlyMap<string, Parts>,
  after: ReadonlyMap<string, Parts>,
): NonNullable<AskedSpec["changed"]> {
  const kept = [...after.keys()].filter((node) => before.has(node));
  const differing = (part: keyof Parts): string[] =>
    kept.filter((node) => !sameJson(before.get(node)![part], after.get(node)![part]));
  const differingKeys = (part: "files" | "variables"): string[] => {
    const keys = kept.flatMap((node) => {
      const [old, now] = [before.get(node)![part], after.get(node)![part]];
      return Object.keys({ ...old, ...now }).filter((name) => !sameJson(old[name], now[name]));
    });
    return [...new Set(keys)].sort();
  };
  const all = {
    added: [...after.keys()].filter((node) => !before.has(node)),
    removed: [...before.keys()].filter((node) => !after.has(node)),
    images: differing("image"),
    files: differingKeys("files"),
    variables: differingKeys("variables"),
    settings: differing("settings"),
  };
  return Object.fromEntries(Object.entries(all).filter(([, names]) => names.length > 0));
}

function partsOf({ vertexes }: Clout, files: ArtifactIndex): ReadonlyMap<string, Parts> {
  return new Map(
    [...vertexes.values()].filter(isProgram).map((each) => [each.name, partsOfNode(each, files)]),
  );
}

function partsOfNode(vertex: Vertex, files: ArtifactIndex): Parts {
  const { property = "", ...imageFiles } = imageTraitOf(vertex) ?? {};
  const json = vertexToJson(vertex, { withoutSources: true }) as Record<
    string,
    Record<string, object> | undefined
  >;
  const {
    [property]: image,
    environment,
    secret_values: secrets,
    [jobSecretsProperty]: _,
    ...properties
  } = json.properties ?? {};
  const artifacts = Object.groupBy(
    [...vertex.artifacts].map(([name, each]) => ({
      name,
      json: { ...json.artifacts![name], file: pathOf(each.file) },
      digest: files.get(indexKeyOf(name, each))?.digest,
    })),
    ({ name }) => Object.values(imageFiles).includes(name) ? "image" : "other",
  );
  // An operation names either an artifact or a file.
  const scripts = [vertex, ...vertex.edges].flatMap(scriptsOf).filter((name) =>
    !vertex.artifacts.has(name)
  );
  const others = artifacts.other ?? [];
  return {
    image: [image, artifacts.image],
    files: Object.fromEntries([
      ...others.map(({ digest, json }) => [json.file.replace(/(?<=.)\/$/, ""), digest]),
      ...scripts.map((file) => [pathOf(file), files.get(file)?.digest]),
    ]),
    variables: { ...environment, ...secrets },
    settings: [properties, others.map(({ name, json }) => [name, json]), json.edges],
  };
}

/** The full path of a file of a substituting template or a profile changes with every version of that package. */
function pathOf(file: string): string {
  return (substituteFile(file) ?? profileFile(file))?.path ?? file;
}
