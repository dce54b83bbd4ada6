/**
 * Realistic examples for the built-in node and policy types. The TOSCA processor derives an example from a type's
 * definition alone, so that example is valid but may make no sense, such as a backup of a certificate.
 */
import type { TypeDetail } from "../../../api/mod.ts";
import examples from "./type_examples.yaml" with { type: "text" };

export const khutulunProfile = "org.khutulun:1.1";

/** Whether a type belongs to any version of Khutulun's profile. */
export function isKhutulunType({ profile }: Pick<TypeDetail, "profile">): boolean {
  return profile.startsWith("org.khutulun:");
}

const templateStart = `tosca_definitions_version: tosca_2_0
imports:
  - profile: ${khutulunProfile}
service_template:
`;

/** Replaces a type's generated example if `type_examples.yaml` has an example for the type. */
export function withRealisticExample(type: TypeDetail): TypeDetail {
  if (!isKhutulunType(type)) return type;
  // The file is split instead of parsed, which preserves the layout and the comments of each example.
  const heading = `${type.name}:\n`;
  const entry = examples.split("\n\n").find((each) => each.startsWith(heading));
  if (entry === undefined) return type;
  return { ...type, example: `${templateStart}${entry.slice(heading.length).trimEnd()}\n` };
}
