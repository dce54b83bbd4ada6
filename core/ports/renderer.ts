import type { JsonObject } from "../base/mod.ts";

/** A Jinja file that was uploaded with a service template. */
export interface JinjaFile {
  /** The file's name for error messages, such as `haproxy.cfg.j2`. */
  readonly name: string;
  readonly text: string;
}

/**
 * Renders Jinja files. A file can access only the values that are passed in.
 *
 * Throws `PLATFORM_TEMPLATE`, with the line number, for an error in the file, which a retry will not fix. Throws
 * `PLATFORM_RENDERER` for a transient failure. The renderer stays usable after either error.
 */
export interface Renderer {
  render(file: JinjaFile, values: JsonObject): Promise<string>;
  /** Terminates the worker thread. Pending renders fail. */
  close(): Promise<void>;
}
