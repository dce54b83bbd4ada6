import type { Entry } from "../read/grammar.ts";
import type { AnyType, CustomFunction, ToscaFile } from "./model.ts";

/** The resolved definitions of one file. */
interface ResolvedCache {
  readonly types: Map<Entry<unknown>, AnyType | "resolving">;
  readonly functions: Map<Entry<unknown>, CustomFunction>;
}

/** A cache lasts as long as its file, so a later run that reuses the file also reuses the file's types. */
const caches = new WeakMap<ToscaFile, ResolvedCache>();

export function cacheOf(toscaFile: ToscaFile): ResolvedCache {
  let cache = caches.get(toscaFile);
  if (!cache) {
    cache = { types: new Map(), functions: new Map() };
    caches.set(toscaFile, cache);
  }
  return cache;
}
