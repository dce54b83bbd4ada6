import type { Connection } from "../../api/mod.ts";
import type { CliEnvironment } from "../environment.ts";
import { qualifyingReplacer } from "../render/suggested_commands.ts";

/** Qualifies the suggested commands in an agent's responses, for `top` and the dashboard, which lay the text out themselves. */
export function qualifiedConnection(env: CliEnvironment, connection: Connection): Connection {
  if (env.qualify === undefined) return connection;
  return {
    openSocket: (...args) => connection.openSocket(...args),
    close: () => connection.close(),
    async fetch(...args) {
      const response = await connection.fetch(...args);
      if (!response.body || !response.headers.get("content-type")?.startsWith("application/json")) {
        return response;
      }
      // The dashboard forwards the browser's `accept-encoding`, and a TLS connection does not decompress.
      const body = response.headers.get("content-encoding") === "gzip"
        ? response.body.pipeThrough(new DecompressionStream("gzip"))
        : response.body;
      const headers = new Headers(response.headers);
      headers.delete("content-length");
      headers.delete("content-encoding");
      const value: unknown = await new Response(body).json();
      return new Response(JSON.stringify(value, qualifyingReplacer(env)), {
        status: response.status,
        headers,
      });
    },
  };
}
