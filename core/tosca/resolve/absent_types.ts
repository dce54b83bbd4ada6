import { type Fix, suggestCorrection } from "../read/suggestions.ts";
import { sections, type TypeSection } from "./model.ts";

/** The explanation for a type name that is not part of TOSCA 2.0 but is known from another language or version. */
export interface AbsentType {
  readonly why: string;
  readonly fix: Fix;
}

/** Explains a type name that comes from another language or from an earlier TOSCA version. */
export function absentType(section: TypeSection, name: string): AbsentType | undefined {
  const earlier = section === "data_types" &&
    earlierDataTypes.find(([pattern]) => pattern.test(name));
  if (earlier) {
    return { why: `"${name}" belongs to an earlier TOSCA, not to 2.0`, fix: earlier[1] };
  }
  if (earlierTypes.test(name)) {
    return {
      why: `"${name}" belongs to an earlier TOSCA; 2.0 has no built-in ${sections[section]}s`,
      fix: "Import a profile that defines it",
    };
  }
  const word = section === "data_types" ? foreignTypeNames.get(name.toLowerCase()) : undefined;
  return word === undefined ? undefined : {
    why: `TOSCA has no data type "${name}"`,
    fix: word.includes(" ") ? `Write ${word}` : suggestCorrection(name, word),
  };
}

/** Matches the type names of the Simple Profile, which was part of TOSCA 1.3. */
const earlierTypes = /^(tosca[.:].+|Root|Compute|SoftwareComponent)$/;

/** The data types of earlier TOSCA versions, each with the fix for TOSCA 2.0. */
const earlierDataTypes: readonly (readonly [RegExp, string])[] = [
  [
    /^(tosca:)?scalar-unit\.(size|time|frequency|bitrate)$/,
    'Define a data type with "derived_from: scalar" and "units"',
  ],
  [/^range$/, "Use a list of two integers, or two properties"],
  [/^(tosca:)?(json|xml)$/, "Use string, or a data type derived from it"],
];

/** Maps type names of other languages to TOSCA's built-in data types. */
const foreignTypeNames: ReadonlyMap<string, string> = new Map(
  Object.entries({
    integer: "int long short int32 int64 uint uint32 uint64 unsigned",
    float: "double decimal real float32 float64",
    string: "str text char varchar",
    boolean: "bool flag",
    bytes: "binary blob byte base64",
    list: "array sequence seq tuple",
    map: "dict dictionary object hash mapping",
    timestamp: "datetime date time",
    nil: "null none",
    version: "semver",
    '"integer" or "float"': "number numeric",
  }).flatMap(([type, words]) => words.split(" ").map((word) => [word, type] as const)),
);
