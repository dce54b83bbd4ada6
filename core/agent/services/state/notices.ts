import { type JsonObject, type Problem, problem } from "../../../base/mod.ts";

/** Returns what a plugin wants people to know of an instance, though it works: its attribute `notices`. */
export function noticesOf(attributes: JsonObject | undefined): string[] {
  const notices = attributes?.notices;
  return Array.isArray(notices) ? notices.filter((each) => typeof each === "string") : [];
}

/** Returns those of some instances as warnings of a plan. */
export function noticeWarnings(
  found: readonly (readonly [instance: string, attributes: JsonObject | undefined])[],
  host: string,
): Problem[] {
  return found.flatMap(([subject, attributes]) =>
    noticesOf(attributes).map((what) =>
      problem("AGENT_NOTICE", { severity: "warning", what, where: { host, subject } })
    )
  );
}
