/**
 * YAML parsing and serialisation. `parseYaml` returns a tree of `YamlNode`s with source positions, `parseData` returns
 * plain JSON values, and `writeYaml` serialises values.
 *
 * The parser implements YAML 1.2.2 with the core schema, as narrowed by TOSCA: integers are `bigint`, floats are
 * `Float`, keys must be unique, aliases and merge keys are resolved, and other tags are rejected. The module does not
 * depend on `tosca/`.
 *
 *     const { value, problems } = parseYaml("port: 80", "shop.yaml");
 *     parseData("port: 80"); // { port: 80 }
 *     writeYaml({ port: 80 }); // "port: 80" and a newline
 */
export { readNumber } from "./core_schema.ts";
export { type Comment, commentsOf } from "./comments.ts";
export { parseData, toJson } from "./data.ts";
export { lookalikeSpaceOf, lookalikeSpaceProblems } from "./lookalike_spaces.ts";
export { parseRawDocuments, parseYaml, type RawDocuments } from "./read.ts";
export { yamlLimits } from "./input.ts";
export { topLevelString } from "./top_level_string.ts";
export { SourceText } from "./source_text.ts";
export {
  type AliasSite,
  describeNode,
  positionOf,
  type ScalarValue,
  stringOf,
  type YamlEntry,
  YamlList,
  YamlMap,
  type YamlNode,
  YamlScalar,
} from "./tree.ts";
export { type Writable, writeYaml } from "./write.ts";
export { type Layout, pathKey, writeCommented } from "./write_commented.ts";
