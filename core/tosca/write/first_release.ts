import type { ToscaFile } from "../resolve/model.ts";

/** Whether a template imports the first release of the built-in profile, which had no `Workload` type. */
export function usesFirstRelease(template: ToscaFile): boolean {
  const seen = new Set([template]);
  for (const { imports } of seen) for (const { toscaFile } of imports) seen.add(toscaFile);
  const files = [...seen].filter(({ profile }) => profile === "org.khutulun:1.0");
  return files.length > 0 && !files.some(({ added }) => added.has("Workload"));
}
