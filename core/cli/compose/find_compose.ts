import { joinPath } from "../../base/mod.ts";
import type { CliEnvironment } from "../environment.ts";
import { isUrl } from "../files/remote_files.ts";
import { templatesIn } from "../files/upload.ts";
import { isReachable, readFile } from "../files/user_files.ts";

/** The names that Docker Compose looks for in a folder, in order of preference. */
const defaultNames = [
  "compose.yaml",
  "compose.yml",
  "docker-compose.yml",
  "docker-compose.yaml",
];

/** Larger files are not searched for Compose's keys, because a template argument may be a large archive. */
const searchedBytesMax = 8 * 1024 * 1024;

/**
 * Whether a template argument names a compose file, or a folder with a compose project. A folder that also contains a
 * TOSCA template means the template.
 */
export async function isCompose(env: CliEnvironment, path: string): Promise<boolean> {
  const info = isUrl(path) || !await isReachable(env, path)
    ? undefined
    : await env.files.stat(path);
  if (info?.kind === "directory") {
    return await hasComposeFile(env, path) && (await templatesIn(env, path)).length === 0;
  }
  if (info === undefined || info.sizeBytes > searchedBytesMax) return false;
  const text = decode(await readFile(env, path));
  if (text.includes("\0") || hasKey(text, "tosca_definitions_version|service_template")) {
    return false;
  }
  return hasKey(text, "services|include") || defaultNames.includes(path.split("/").at(-1)!);
}

/** Returns the path of the compose file that Docker Compose would choose in a folder. */
export async function defaultFileIn(
  env: CliEnvironment,
  folder: string,
): Promise<string | undefined> {
  const names = await env.files.list(folder);
  const name = defaultNames.find((each) => names.includes(each));
  return name && joinPath(folder, name);
}

async function hasComposeFile(env: CliEnvironment, folder: string): Promise<boolean> {
  if (await defaultFileIn(env, folder) || env.variable("COMPOSE_FILE")) return true;
  const dotenv = joinPath(folder, ".env");
  return (await env.files.stat(dotenv))?.kind === "file" &&
    /^\s*(export\s+)?COMPOSE_FILE\s*[=:]/m.test(decode(await readFile(env, dotenv)));
}

/** Whether a YAML or JSON document has one of the top-level keys. Syntax errors are left to the file's real parser. */
function hasKey(text: string, keys: string): boolean {
  const start = /^\s*\{/.test(text) ? "[{,]\\s*" : "^";
  return new RegExp(`${start}["']?(${keys})["']?\\s*:`, "m").test(text);
}

function decode(bytes: Uint8Array): string {
  const encoding = bytes[0] === 0xff ? "utf-16le" : bytes[0] === 0xfe ? "utf-16be" : "utf-8";
  return new TextDecoder(encoding).decode(bytes);
}
