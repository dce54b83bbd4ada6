import { Client } from "../../../api/mod.ts";
import type { Problem } from "../../../base/mod.ts";
import type { ProfileSource } from "../../../tosca/mod.ts";
import type { CliEnvironment } from "../../environment.ts";

interface Sources {
  readonly profiles: readonly ProfileSource[];
}

/**
 * Reads a template with the built-in profiles. If a profile is unknown, retries with the profiles registered in the
 * cluster. Without an agent, the first result is returned.
 */
export async function withProfiles<S extends Sources, T extends { problems: readonly Problem[] }>(
  env: CliEnvironment,
  sources: S,
  read: (sources: S) => Promise<T>,
): Promise<T> {
  const answer = await read(sources);
  if (!answer.problems.some(({ code }) => code === "TOSCA_PROFILE_UNKNOWN")) return answer;
  const registered = await profilesIn(await registeredFiles(env));
  const known = new Set(sources.profiles.map(({ name }) => name));
  const more = registered.filter(({ name }) => !known.has(name));
  if (more.length === 0) return answer;
  return await read({ ...sources, profiles: [...sources.profiles, ...more] });
}

export async function builtInProfiles(env: CliEnvironment): Promise<readonly ProfileSource[]> {
  return await profilesIn(await env.profiles());
}

async function profilesIn(
  found: ReadonlyMap<string, ReadonlyMap<string, Uint8Array>>,
): Promise<readonly ProfileSource[]> {
  const { findProfiles } = await import("../../../tosca/mod.ts");
  return [...found].flatMap(([name, files]) => findProfiles(files, { prefix: `${name}/` }));
}

/** Fetches the files of the profiles registered in the cluster. Returns an empty map if no agent responds. */
export async function registeredFiles(
  env: CliEnvironment,
): Promise<ReadonlyMap<string, ReadonlyMap<string, Uint8Array>>> {
  const client = new Client(env.connect(undefined));
  try {
    const found = await client.call("profiles", { query: {} });
    return new Map(found.map(({ name, files }) => [
      name,
      new Map(Object.entries(files).map(([path, text]) => [path, Uint8Array.fromBase64(text)])),
    ]));
  } catch {
    return new Map(); // The agent is unreachable or too old.
  } finally {
    client.close();
  }
}
