import { inComposeTerms, isCompose, type Message, withParts } from "../../../../base/mod.ts";
import type { ServiceState } from "../../../services/state/service_state.ts";
import type { Explanation, ExplanationDraft } from "./views.ts";

/** Renders an explanation in the terms of the file from which the service was deployed. */
export function renderExplanation(
  { lines, fix, ...rest }: ExplanationDraft,
  { asked }: ServiceState,
): Explanation {
  const inTerms = (each: Message): Message =>
    isCompose(asked?.spec.template) ? inComposeTerms(each) : each;
  return withParts({
    ...rest,
    lines: lines.map((each) => String(inTerms(each))),
    ...(fix !== undefined && { fix: inTerms(fix) }),
  });
}
