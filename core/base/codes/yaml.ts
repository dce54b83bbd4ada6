/** Problem codes of `core/yaml`. */
export const yamlCodes = {
  YAML_SYNTAX: "The text is not well-formed YAML",
  YAML_DUPLICATE_KEY: "A map has the same key twice",
  YAML_TAG: "A value has a tag outside YAML's core schema",
  YAML_ALIAS: "An alias refers to an undefined anchor",
  YAML_MERGE: "The value of a merge key is not a map",
  YAML_LIMIT: "The text is too large, too deep, or expands too far",
  YAML_NUMBER: "A number cannot be stored exactly",
} as const;
