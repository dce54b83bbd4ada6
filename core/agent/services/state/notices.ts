import { type JsonObject, type Problem, problem } from "../../../base/mod.ts";

/** Returns the informational messages that a plugin has set in an instance's `notices` attribute. */
export function noticesOf(attributes: JsonObject | undefined): string[] {
  const notices = attributes?.notices;
  return Array.isArray(notices) ? notices.filter((each) => typeof each === "string") : [];
}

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
