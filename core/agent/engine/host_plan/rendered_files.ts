import {
  assert,
  formatPosition,
  lowerFirst,
  LruCache,
  ProblemError,
  stableJson,
} from "../../../base/mod.ts";
import { type KnownService, viewFrom } from "../../../mesh/mod.ts";
import { type Instance, servesSites, type Step } from "../../../plan/mod.ts";
import type { HostFacts, ItemArtifact } from "../../../plugin/mod.ts";
import type { Files, Renderer } from "../../../ports/mod.ts";
import { sha256 } from "../../../store/mod.ts";
import { isRendered } from "../../services/items/artifact_names.ts";
import type { BuiltItem, ServiceSnapshot } from "../../services/items/built_item.ts";
import { rereadsFiles } from "../../services/items/replica_clients.ts";
import { knownService } from "../../services/items/known_service.ts";
import { type TemplateSubject, valuesOf, valuesToTry } from "./template_values.ts";

/** Rendered files, by their path on the host. */
export type RenderedTexts = ReadonlyMap<string, RenderedText>;

interface RenderedText {
  readonly digest: string;
  readonly text: string;
  readonly mode: string;
  readonly check?: readonly string[];
}

/** Limits of the cache of rendered files. An entry's weight is its length in characters. */
const cacheLimits = { entriesMax: 1_000, weightMax: 4 * 1_024 * 1_024 };

interface RenderedProperties {
  readonly mode?: string;
  readonly check?: readonly string[];
}

interface RenderPorts {
  readonly renderer: Pick<Renderer, "render">;
  /** Shared storage, which holds the packages. */
  readonly stateFiles: Pick<Files, "readText">;
}

/**
 * Renders Jinja artifacts from each instance's view. Plugins receive the rendered text's digest as the artifact's
 * digest, so they install the file and restart the program as usual. `withTexts` then puts the text into their write
 * steps.
 */
export class RenderedFiles {
  readonly #ports: RenderPorts;
  readonly #host: HostFacts;
  /** Caches rendered text, because most reconcile passes have the same values. */
  readonly #cache = new LruCache<string>(cacheLimits);

  constructor(ports: RenderPorts, host: HostFacts) {
    this.#ports = ports;
    this.#host = host;
  }

  async render(
    items: readonly BuiltItem[],
    snapshot: ServiceSnapshot,
  ): Promise<{ readonly items: readonly BuiltItem[]; readonly texts: RenderedTexts }> {
    const texts = new Map<string, RenderedText>();
    let service: KnownService | undefined;
    const rendered: BuiltItem[] = [];
    for (const built of items) {
      const hasAny = built.item.want !== "absent" &&
        Object.values(built.item.artifacts).some(isRendered);
      if (!hasAny || built.waitsFor !== undefined || built.problem !== undefined) {
        rendered.push(built);
        continue;
      }
      service ??= this.#knownService(snapshot);
      rendered.push(await this.#renderFor(built, { ...snapshot, service }, texts));
    }
    return { items: rendered, texts };
  }

  #knownService(snapshot: ServiceSnapshot): KnownService {
    const { state, steadiness } = snapshot;
    assert(state !== undefined, "a snapshot for planning includes the service's state");
    // Templates cannot see the time at which the state was read.
    return { ...knownService(snapshot, state, { asOf: "", host: this.#host }), steadiness };
  }

  /** If a template cannot be rendered, the item is left unchanged and keeps its current file. */
  async #renderFor(
    built: BuiltItem,
    { service, unstored, ...snapshot }: ServiceSnapshot & { readonly service: KnownService },
    texts: Map<string, RenderedText>,
  ): Promise<BuiltItem> {
    const { item } = built;
    const instance = service.instances.find(({ id, epoch }) =>
      id === item.id && epoch === item.epoch
    )!;
    const unknown = unreadableTarget(snapshot, instance);
    if (unknown !== undefined) {
      return {
        ...built,
        ...heldBack(`its files cannot be rendered until "${unknown}" can be read`),
      };
    }
    const isFront = servesSites(snapshot.clout.vertexes.get(instance.vertex));
    if (isFront && snapshot.front?.problem) {
      const { what } = snapshot.front.problem;
      return {
        ...built,
        ...heldBack(`its files cannot be rendered without the sites: ${lowerFirst(what)}`),
      };
    }
    const closed = awaitedSite(snapshot);
    // The front would be ready, but answer the site's requests with errors.
    if (isFront && closed && item.owned.length === 0) {
      return {
        ...built,
        ...heldBack(`no replica of ${closed} admits this host through its firewall yet`),
      };
    }
    const subject = {
      clout: service.clout,
      vertex: instance.vertex,
      view: viewFrom(service, instance),
      trusted: built.trusted?.shown,
    };
    const artifacts: Record<string, ItemArtifact> = { ...item.artifacts };
    for (const [name, artifact] of Object.entries(item.artifacts)) {
      if (!isRendered(artifact)) continue;
      const { mode = "0644", check } = artifact.properties as RenderedProperties;
      if (check?.every((word) => !word.includes("%s"))) {
        return {
          ...built,
          problem: `"check" of "${artifact.fileName}" must refer to the file as %s`,
        };
      }
      try {
        const text = await this.#textOf(artifact.path, subject, unstored);
        const digest = sha256(text);
        texts.set(artifact.hostPath, { digest, text, mode, ...(check && { check }) });
        artifacts[name] = { ...artifact, digest };
      } catch (error) {
        if (!(error instanceof ProblemError)) throw error;
        // If the template was stored earlier, the error may come from changed values and may be temporary.
        const mayPass = !unstored?.has(artifact.path);
        return { ...built, ...obstacleOf(artifact, error), mayPass };
      }
    }
    return { ...built, item: { ...item, artifacts } };
  }

  async #textOf(
    path: string,
    subject: TemplateSubject,
    unstored: ServiceSnapshot["unstored"],
  ): Promise<string> {
    // The path contains the package's digest, so it identifies the template's content.
    const key = `${path} ${sha256(stableJson(valuesOf(subject)))}`;
    const known = this.#cache.get(key);
    if (known !== undefined) return known;
    const name = path.slice(path.lastIndexOf("/") + 1);
    const text = unstored?.get(path) ?? await this.#ports.stateFiles.readText(path);
    const { renderer } = this.#ports;
    const [first, second] = valuesToTry(subject, text);
    const rendered = await renderer.render({ name, text }, first).catch((error) => {
      const isFault = error instanceof ProblemError && error.problem.code === "PLATFORM_TEMPLATE";
      if (!isFault || second === undefined) throw error;
      return renderer.render({ name, text }, second);
    });
    // The file of a front with thousands of sites exceeds the limit, but takes seconds to render. One such file is cached.
    this.#cache.set(key, rendered, Math.min(rendered.length, cacheLimits.weightMax * 0.75));
    return rendered;
  }
}

/** Returns a site whose firewalls a new front must wait for. */
export function awaitedSite(
  { front, hasFrontJustLeft, isFrontNew }: Pick<
    ServiceSnapshot,
    "front" | "hasFrontJustLeft" | "isFrontNew"
  >,
): string | undefined {
  return isFrontNew ? front?.found?.[hasFrontJustLeft ? "firewalled" : "closed"] : undefined;
}

/** Returns a target of an instance whose service cannot be read. Rendering it as an empty list would cut off its running replicas. */
function unreadableTarget(
  { clout, remote }: Pick<ServiceSnapshot, "clout" | "remote">,
  { vertex }: Instance,
): string | undefined {
  const edges = clout.vertexes.get(vertex)?.edges ?? [];
  return edges.find(({ target }) => remote?.unreadable.has(target))?.target;
}

function heldBack(waitsFor: string): Pick<BuiltItem, "waitsFor" | "isFileHeldBack"> {
  return { waitsFor, isFileHeldBack: true };
}

function obstacleOf(
  { fileName }: ItemArtifact,
  { problem: { code, what, where, why } }: ProblemError,
): Pick<BuiltItem, "problem" | "waitsFor" | "isFileHeldBack"> {
  if (code !== "PLATFORM_TEMPLATE") return heldBack(`file "${fileName}": ${why ?? what}`);
  const place = where?.position ? formatPosition(where.position) : `file "${fileName}"`;
  return { problem: `${place}: ${why}` };
}

/** Returns the items for which the steps write a rendered file. */
export function itemsRendered(
  steps: readonly Step[],
  items: readonly BuiltItem[],
): ReadonlySet<string> {
  const paths = new Set(
    items.flatMap(({ item }) =>
      Object.values(item.artifacts).filter(isRendered).map(({ hostPath }) => hostPath)
    ),
  );
  const writing = steps.filter(({ do: effect }) =>
    "write" in effect && paths.has(effect.write.path)
  );
  return new Set(writing.map(({ item }) => item));
}

/** Whether a step writes a rendered file. */
export function writesRendered(
  { item: id, do: effect }: Step,
  items: readonly BuiltItem[],
): boolean {
  if (!("write" in effect)) return false;
  const artifacts = items.find(({ item }) => item.id === id)?.item.artifacts ?? {};
  return Object.values(artifacts).some((each) =>
    isRendered(each) && each.hostPath === effect.write.path
  );
}

/** Returns the items that the steps change, other than by writing and reloading rendered files. */
export function itemsChanged(
  steps: readonly Step[],
  items: readonly BuiltItem[],
): ReadonlySet<string> {
  const others = steps.filter((step) =>
    !(step.gate === undefined && rereadsFiles(step)) && !writesRendered(step, items)
  );
  return new Set(others.map(({ item }) => item));
}

/** Replaces each step that copies a Jinja template with a step that writes the rendered text. */
export function withTexts(steps: readonly Step[], texts: RenderedTexts): readonly Step[] {
  if (texts.size === 0) return steps;
  return steps.map((step) => {
    if (!("write" in step.do) || step.do.write.artifact === undefined) return step;
    const { artifact, ...write } = step.do.write;
    const { digest, ...rendered } = texts.get(write.path) ?? {};
    if (digest !== artifact.digest) return step;
    const name = write.path.slice(write.path.lastIndexOf("/") + 1);
    const why = `render "${name}" of ${step.item}`;
    return { ...step, why, do: { write: { ...write, ...rendered } } };
  });
}
