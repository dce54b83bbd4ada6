import { exitCodes } from "../../exit_codes.ts";
import { registeredFiles } from "./registered_profiles.ts";
import { isUrl, RemoteFiles } from "../../files/remote_files.ts";
import type { CliEnvironment } from "../../environment.ts";

/** Runs the language server until the editor exits or disconnects, or until Ctrl-C. */
export async function runLanguageServer(env: CliEnvironment): Promise<number> {
  const { FramingError, serveEditor } = await import("../../../lsp/mod.ts");
  if (env.terminal) {
    env.stderr.write(
      "Waiting for an editor to connect; press Ctrl-C to stop. The manual explains how to set up an editor\n",
    );
  }
  const remote = new RemoteFiles(env);
  const servers = new Set<string>();
  const interrupted = Promise.withResolvers<number>();
  const unsubscribe = env.onInterrupt(() => interrupted.resolve(exitCodes.interrupted));
  const isFile = async (path: string) => (await env.files.stat(path))?.kind === "file";
  const read = async (path: string) => {
    if (isUrl(path)) return servers.has(serverOf(path)) ? await remote.read(path) : undefined;
    return path.startsWith("/") && await isFile(path) ? await env.files.read(path) : undefined;
  };
  const serving = serveEditor({
    version: env.version,
    input: env.stdin(),
    send: (bytes) => env.stdout.writeBytes(bytes),
    read: (path) => read(path).catch(() => undefined),
    isFile: (path) => isFile(path).catch(() => false),
    failure: (path) =>
      !isUrl(path) || servers.has(serverOf(path))
        ? remote.failure(path)
        : "it is fetched once the file is saved",
    allowFetching(text) {
      for (const [url] of text.matchAll(/\bhttps?:\/\/[^\s"',{}[\]]+/gi)) {
        servers.add(serverOf(url));
      }
    },
    profiles: () => env.profiles(),
    registeredProfiles: () => registeredFiles(env),
    placeProfile: (name, files) => env.cacheProfile(name, files),
    startThread: env.startChecker,
  });
  try {
    return await Promise.race([serving, interrupted.promise]);
  } catch (error) {
    if (!(error instanceof FramingError)) throw error;
    env.stderr.write(`Invalid message from the editor: ${error.message}\n`);
    return exitCodes.failed;
  } finally {
    unsubscribe();
  }
}

/**
 * Returns a URL's origin. Only origins from opened or saved files are contacted, so that half-typed URLs are not
 * fetched.
 */
function serverOf(url: string): string {
  return /^https?:\/\/[^/]*/i.exec(url)?.[0].toLowerCase() ?? url;
}
