/**
 * Typed wrappers for the observing host functions, which return immediately. Changing host functions are methods of
 * `Step`: they append a step, which the agent executes after the plugin returns. After the first step, observing is not
 * allowed.
 */
import {
  hostCallPlugin,
  hostExec,
  hostListDir,
  hostLog,
  hostLookup,
  hostReadFile,
} from "./imports";
import { Json } from "./json";
import { parseJson } from "./json_parser";
import { storeText, takeText } from "./kernel";
import { SeenInstance } from "./messages";

/** The result of an observing command. */
export class ExecResult {
  constructor(
    /** The exit code, or -1 if there is none (see `failure`). */
    readonly exit: i32,
    readonly stdout: string,
    readonly stderr: string,
    /** Why there is no exit code: `not-found`, `not-executable` or `timeout`. Empty if the command exited. */
    readonly failure: string,
  ) {}

  get isOk(): bool {
    return this.exit == 0;
  }
}

/** Runs an observing command and returns its result. The default timeout is 10 seconds. */
export function exec(argv: string[], timeoutMs: i32 = 0): ExecResult {
  const input = Json.object().set("argv", Json.texts(argv));
  if (timeoutMs > 0) input.set("timeoutMs", Json.number(timeoutMs));
  const output = parseJson(takeText(hostExec(storeText(input.toString()))));
  return new ExecResult(
    output.integerOr("exit", -1) as i32,
    output.at("stdout").asText(),
    output.at("stderr").asText(),
    output.textOr("failure", ""),
  );
}

/** The result of `readFile`. */
export class ReadFile {
  constructor(
    readonly text: string,
    /** The octal file mode, such as `0644`. */
    readonly mode: string,
    readonly modifiedMs: f64,
  ) {}
}

/** Returns a file's text and mode, or `null` if the file does not exist. */
export function readFile(path: string): ReadFile | null {
  const input = Json.object().setText("path", path);
  const output = parseJson(takeText(hostReadFile(storeText(input.toString()))));
  if (!output.at("exists").asBoolean()) return null;
  return new ReadFile(
    output.at("text").asText(),
    output.at("mode").asText(),
    output.at("modifiedMs").asNumber(),
  );
}

/** Returns a file's digest (`sha256:…`), or an empty string if the file does not exist. */
export function digestFile(path: string): string {
  const input = Json.object().setText("path", path).set("digestOnly", Json.boolean(true));
  const output = parseJson(takeText(hostReadFile(storeText(input.toString()))));
  return output.textOr("digest", "");
}

/** Returns a directory's sorted entries, or `null` if the directory does not exist. */
export function listDirectory(path: string): string[] | null {
  const input = Json.object().setText("path", path);
  const output = parseJson(takeText(hostListDir(storeText(input.toString()))));
  return output.at("exists").asBoolean() ? output.at("entries").asTexts() : null;
}

/**
 * Calls another plugin and returns its response. Each item is an object with the `id` of one of the caller's items and
 * the fields to override (`properties`, `types`, `want`). The agent copies the other fields from the caller's item.
 */
export function callPlugin(
  plugin: string,
  verb: string,
  items: Json[],
  options: Json | null = null,
): Json {
  const request = Json.object().setText("verb", verb).set("items", Json.list(items));
  if (options !== null) request.set("options", options);
  const input = Json.object().setText("plugin", plugin).set("request", request);
  return parseJson(takeText(hostCallPlugin(storeText(input.toString()))));
}

/** The filter for `lookup`. Empty fields are ignored. */
export class Query {
  /** Another service in the namespace, or `*` for all services. If empty, the items' own service. */
  service: string = "";
  node: string = "";
  /** A full type name, which also matches subtypes. */
  type: string = "";
}

/**
 * Returns a snapshot of the matching instances, sorted by service and id. Answer `again` to see later changes. The
 * manifest's `sees` limits the scope.
 */
export function lookup(query: Query): SeenInstance[] {
  const input = Json.object();
  if (query.service.length > 0) input.setText("service", query.service);
  if (query.node.length > 0) input.setText("node", query.node);
  if (query.type.length > 0) input.setText("type", query.type);
  const output = parseJson(takeText(hostLookup(storeText(input.toString()))));
  const found = output.at("instances").asList();
  const instances: SeenInstance[] = [];
  for (let i = 0; i < found.length; i++) instances.push(new SeenInstance(found[i]));
  return instances;
}

/** Writes a message to the agent's log. */
export function log(level: string, message: string): void {
  const input = Json.object().setText("level", level).setText("message", message);
  takeText(hostLog(storeText(input.toString())));
}
