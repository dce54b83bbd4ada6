/**
 * The kit for plugins in AssemblyScript: messages, strict JSON, host functions and steps. See README.md.
 */
export { Drift } from "./drift";
export { Finding } from "./finding";
export {
  callPlugin,
  digestFile,
  exec,
  ExecResult,
  listDirectory,
  log,
  lookup,
  Query,
  ReadFile,
  readFile,
} from "./host";
export { ItemPlugin, pending, Plan, ready, SeenHost } from "./items";
export { Json, JsonKind } from "./json";
export { parseJson } from "./json_parser";
export { Answer, Host, Item, Peer, Relation, Request, SeenInstance } from "./messages";
export { cannotCheck, panic } from "./panic";
export { Plugin, serve } from "./plugin";
export { retrying } from "./retrying";
export { Step } from "./step";
export {
  plainValue,
  quoteArgument,
  quoteAssignment,
  quotedPaths,
  quoteWord,
  unitNames,
} from "./unit_quote";
