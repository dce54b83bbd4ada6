import type { ServiceRef } from "../../base/mod.ts";
import { jsonToClout } from "../../clout/mod.ts";
import { type StoreContext, uniqueName } from "../files/context.ts";
import { removeTree } from "../files/directories.ts";
import { guarded, isFileError } from "../files/file_problems.ts";
import type { Generations } from "../documents/types.ts";
import type { StateDocument } from "../schemas/documents.ts";
import type { GraphSpec } from "../schemas/services.ts";
import type { SeenGenerations } from "../documents/generations.ts";
import { decodeName, type Layout } from "../files/layout.ts";
import { removeEntriesOf } from "./reference_files.ts";

/** Marks a service directory that was renamed for removal and must be checked again before it is deleted. */
const asidePrefix = ".removed-";
/** Marks a service directory that any host may delete. */
const gonePrefix = ".gone-";

/**
 * Removes services. A removal is first written as a generation of the graph, so that only one of a concurrent removal
 * and change succeeds. The directory is deleted afterwards, and any reader completes an interrupted removal.
 */
export class ServiceRemoval {
  readonly #context: StoreContext;
  readonly #layout: Layout;
  readonly #seen: SeenGenerations;
  readonly #graphs: (ref: ServiceRef) => Generations<GraphSpec>;

  /** `graphs` returns the raw graph documents, including removal markers. */
  constructor(
    context: StoreContext,
    layout: Layout,
    seen: SeenGenerations,
    graphs: (ref: ServiceRef) => Generations<GraphSpec>,
  ) {
    this.#context = context;
    this.#layout = layout;
    this.#seen = seen;
    this.#graphs = graphs;
  }

  async remove(ref: ServiceRef, decidedOn: StateDocument<GraphSpec> | undefined): Promise<void> {
    const graphs = this.#graphs(ref);
    const isThere = await this.#context.files.stat(this.#layout.service(ref)).catch(() => true);
    const last = await graphs.listed();
    let removal = last?.generation;
    if (isThere && !last?.spec.isRemoved) {
      const spec = last?.spec ?? { serviceGeneration: 0, clout: emptyClout() };
      const gone: GraphSpec = { ...spec, instances: [], isRemoved: true };
      const written = await graphs.write(gone, decidedOn?.generation ?? 0, { read: decidedOn });
      removal = written.generation;
    }
    await this.#complete(ref, removal);
  }

  /** Returns a service's graph document with removal markers hidden. Reading a marker completes the removal. */
  graphs(ref: ServiceRef): Generations<GraphSpec> {
    const graphs = this.#graphs(ref);
    const visible = async (found: StateDocument<GraphSpec> | undefined) => {
      if (!found?.spec.isRemoved) return found;
      await this.#complete(ref, found.generation);
      return undefined;
    };
    return {
      listed: async () => await visible(await graphs.listed()),
      newest: async () => await visible(await graphs.newest()),
      at: (generation) => graphs.at(generation),
      history: () => graphs.history(),
      write: (spec, base, options) => graphs.write(spec, base, options),
    };
  }

  isLeftover(name: string): boolean {
    return name.startsWith(asidePrefix) || name.startsWith(gonePrefix);
  }

  /** Completes all interrupted removals in a namespace's service directory. */
  async sweepAll(namespace: string): Promise<void> {
    const above = this.#layout.services(namespace);
    for (const name of await this.#context.files.list(above).catch(() => [])) {
      if (this.isLeftover(name)) await this.sweep(namespace, name);
    }
  }

  /** Completes the removal of a directory that was already renamed. */
  async sweep(namespace: string, name: string): Promise<void> {
    const path = `${this.#layout.services(namespace)}/${name}`;
    if (name.startsWith(gonePrefix)) return await removeTree(this.#context, path);
    const service = name.slice(asidePrefix.length, name.lastIndexOf("~"));
    await this.#finish({ namespace, service: decodeName(service) }, path);
  }

  /**
   * Renames the service directory whose graph ends with the generation `removal`, then deletes all renamed directories.
   */
  #complete(ref: ServiceRef, removal?: number): Promise<void> {
    return guarded(this.#context, `remove service "${ref.service}"`, async () => {
      const path = this.#layout.service(ref);
      const above = this.#layout.services(ref.namespace);
      const service = path.slice(above.length + 1);
      for (const name of ["service", "clout"]) this.#seen.delete(`${path}/${name}`);
      const aside = `${above}/${asidePrefix}${service}~${uniqueName(this.#context)}`;
      try {
        // Another host may have completed the removal, and the service may have been recreated since. Leave the new
        // service alone.
        if (removal !== undefined && !await this.#isRemoval(`${path}/clout.${removal}`)) {
          return await this.sweepAll(ref.namespace);
        }
        // Rename first, so that a partly deleted service is never listed.
        await this.#context.files.rename(path, aside);
        await this.#context.files.syncDirectory(above);
      } catch (error) {
        if (!isFileError(error, "ENOENT")) throw error;
      }
      await this.sweepAll(ref.namespace);
    });
  }

  /**
   * Deletes a renamed directory. If the directory turns out to belong to a service that was recreated in the meantime,
   * renames the directory back.
   */
  async #finish(ref: ServiceRef, aside: string): Promise<void> {
    const { files } = this.#context;
    const above = this.#layout.services(ref.namespace);
    try {
      if (await this.#isGone(aside)) {
        await rescueKept(this.#context, this.#layout, `${aside}/kept`);
        await removeEntriesOf(this.#context, this.#layout, ref, aside);
        const gone = `${above}/${gonePrefix}${uniqueName(this.#context)}`;
        await files.rename(aside, gone);
        await removeTree(this.#context, gone);
      } else await files.rename(aside, this.#layout.service(ref));
    } catch (error) {
      if (!isFileError(error, "ENOENT")) throw error; // Another host completed the removal.
    }
  }

  /** Whether the last graph generation in a directory is a removal marker. */
  async #isGone(directory: string): Promise<boolean> {
    const { files } = this.#context;
    const generations = (await files.list(directory))
      .map((name) => Number(name.match(/^clout\.(\d+)$/)?.[1] ?? 0));
    const last = Math.max(0, ...generations);
    if (last === 0) {
      return !(await files.list(directory)).some((name) => /^service\.\d+$/.test(name));
    }
    return await this.#isRemoval(`${directory}/clout.${last}`);
  }

  /** Whether a graph file is a removal marker. Throws `ENOENT` if the file is missing. */
  async #isRemoval(path: string): Promise<boolean> {
    return /^ {2}isRemoved: true$/m.test(await this.#context.files.readText(path));
  }
}

function emptyClout(): GraphSpec["clout"] {
  return jsonToClout({ format: 1, policies: [], outputs: {}, vertexes: [] });
}

/** A plugin creates this marker file in an item's shared folder while the folder must not be lost. */
const keepMark = ".keep";

/**
 * Moves marked item folders to `rescued/`, which is never cleaned up. The marker remains if the item's host is lost or
 * the item was ejected.
 *
 * @param names The items to check. Defaults to all items in the folder `kept`.
 */
export async function rescueKept(
  context: StoreContext,
  layout: Layout,
  kept: string,
  names?: readonly string[],
): Promise<void> {
  const { files } = context;
  const unlessGone = (error: unknown) => isFileError(error, "ENOENT") ? [] : Promise.reject(error);
  for (const name of names ?? await files.list(kept).catch(unlessGone)) {
    const isFolder = (await files.stat(`${kept}/${name}`))?.kind === "directory";
    if (!isFolder || await files.stat(`${kept}/${name}/${keepMark}`) === undefined) continue;
    await files.makeDirectory(layout.rescued, { parents: true });
    const to = `${layout.rescued}/${name}~${uniqueName(context)}`;
    await files.rename(`${kept}/${name}`, to).catch(unlessGone);
    await files.syncDirectory(layout.rescued);
  }
}
