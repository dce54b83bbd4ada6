/** Removes input values from responses, for the roles that may not read them. */
import { hiddenValue, type JsonObject, textsIn } from "../../../base/mod.ts";

/** Keeps the names, and replaces every value. */
export function hideValues(values: JsonObject): JsonObject {
  return Object.fromEntries(Object.keys(values).map((name) => [name, hiddenValue]));
}

/** Replaces the values that contain the text of an input, such as an output that is a URL with a password. */
export function hideValuesWithInputs(values: JsonObject, inputs: JsonObject): JsonObject {
  const inputTexts = textsIn(inputs).filter((text) => text !== "");
  const hasInput = (text: string): boolean => inputTexts.some((input) => text.includes(input));
  return Object.fromEntries(
    Object.entries(values).map((
      [name, value],
    ) => [name, textsIn(value).some(hasInput) ? hiddenValue : value]),
  );
}
