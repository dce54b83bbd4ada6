import { Session } from "../../../core/demo/session.ts";

const root = new URL("../../..", import.meta.url).pathname;

/**
 * Smoke-tests an executable: runs `version`, starts an agent in a temporary directory, and plans a service. Returns a
 * one-line error, or `undefined` on success.
 */
export async function smokeTestError(argv: readonly string[]): Promise<string | undefined> {
  const session = await Session.open("trial", { argv, folder: root }, undefined, false);
  try {
    await session.read("version");
    await session.startAgent(["--name", "trial", "--address", "127.0.0.1"]);
    await session.read("service", "plan", "trial", "examples/hello-world");
    return undefined;
  } catch (error) {
    return (error as Error).message.replaceAll(/\s*\n\s*/g, " ").trim();
  } finally {
    await session.close();
  }
}
