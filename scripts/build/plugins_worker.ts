/** Worker thread of `buildPlugins()`: compiles one plugin per message, and replies with the module or the compiler's error. */
import { compilePlugin, type CompileRequest } from "./plugins.ts";

const scope = self as unknown as Pick<Worker, "onmessage" | "postMessage">;

scope.onmessage = async ({ data }: MessageEvent<CompileRequest>) => {
  scope.postMessage(await compilePlugin(data.entry, data.sources).catch((error: Error) => error));
};
