/** Renders the suggested commands of all problems and views in an agent's responses, before a command or the dashboard shows them. */
import type { Connection } from "../../api/mod.ts";
import type { CommandScope } from "../environment.ts";
import { renderSuggestions, withScope } from "../render/suggested_commands.ts";

/** A problem, view or event has one of these fields. Other objects, such as a service's outputs, hold users' values. */
const viewFields = ["what", "reason", "lines", "check", "phase", "kind", "type", "title"];

/** The fields whose content users or plugins define. */
const dataFields = new Set(["attributes", "data", "inputs", "outputs", "properties", "saved"]);

const program = "khutulun ";
const eventData = "data: ";

export function qualifiedConnection(scope: CommandScope, connection: Connection): Connection {
  return {
    openSocket: (...args) => connection.openSocket(...args),
    close: () => connection.close(),
    async fetch(...args) {
      const response = await connection.fetch(...args);
      const type = response.headers.get("content-type") ?? "";
      if (!response.body || !/^(application\/json|text\/event-stream)/.test(type)) return response;
      // The dashboard forwards the browser's `accept-encoding`, and a TLS connection does not decompress.
      const bytes = response.headers.get("content-encoding") === "gzip"
        ? response.body.pipeThrough(new DecompressionStream("gzip"))
        : response.body;
      const body = bytes.pipeThrough(new TextDecoderStream())
        .pipeThrough(mapLines((line) => renderLine(scope, line)))
        .pipeThrough(new TextEncoderStream());
      const headers = new Headers(response.headers);
      headers.delete("content-length");
      headers.delete("content-encoding");
      return new Response(body, { status: response.status, headers });
    },
  };
}

/** A JSON response is one line, and so is the data of a server-sent event. */
function renderLine(scope: CommandScope, line: string): string {
  if (!line.includes(program)) return line;
  const prefix = line.startsWith(eventData) ? eventData : "";
  let value: unknown;
  try {
    value = JSON.parse(line.slice(prefix.length));
  } catch (error) {
    // The client reports a truncated response.
    if (error instanceof SyntaxError) return line;
    throw error;
  }
  return prefix + JSON.stringify(renderViews(scope, value));
}

function renderViews(scope: CommandScope, value: unknown): unknown {
  if (Array.isArray(value)) return value.map((each) => renderViews(scope, each));
  if (typeof value !== "object" || value === null) return value;
  const view: Record<string, unknown> = Object.fromEntries(
    Object.entries(value).map((
      [key, each],
    ) => [key, dataFields.has(key) ? each : renderViews(scope, each)]),
  );
  if (!viewFields.some((each) => each in view)) return view;
  // The field `command` of a cause is a whole command, in agents of all versions.
  if (typeof view.command === "string" && view.command.startsWith(program)) {
    view.command = program + withScope({ scope }, view.command.slice(program.length));
  }
  return renderSuggestions({ scope }, view);
}

function mapLines(change: (line: string) => string): TransformStream<string, string> {
  let unfinished = "";
  return new TransformStream({
    transform(chunk, controller): void {
      const lines = chunk.split("\n");
      lines[0] = unfinished + lines[0];
      unfinished = lines.pop()!;
      if (lines.length > 0) controller.enqueue(lines.map((each) => `${change(each)}\n`).join(""));
    },
    flush: (controller) => controller.enqueue(change(unfinished)),
  });
}
