import { Float } from "../../base/mod.ts";
import type { CustomFunction } from "../resolve/model.ts";
import type { Content, Datum } from "./datum.ts";

/** Native implementations of functions that profiles declare without an implementation (TOSCA 2.0, section 10.4). */
const functions: Readonly<Record<string, (args: readonly Datum[]) => Content>> = {
  text: ([one]) => textOf(one.content),
};

/**
 * Returns the native implementation of a declared function, or `undefined` if none exists or the declaration has its
 * own.
 */
export function nativeFunction(
  name: string,
  declared?: CustomFunction,
): ((args: readonly Datum[]) => Content) | undefined {
  if (declared?.signatures.some((each) => each.implementation)) return undefined;
  const bare = name.slice(name.lastIndexOf(":") + 1);
  return Object.hasOwn(functions, bare) ? functions[bare] : undefined;
}

function textOf(content: Content): string {
  if (content instanceof Float) return content.toString();
  return typeof content === "string" ? content : String(content);
}
