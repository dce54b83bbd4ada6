/**
 * Makes the values of secrets part of the version of the `once` jobs that read them.
 *
 * 1. Each value of a secret has a number (`SecretSpec.valueId`), which reveals nothing about the value.
 * 2. A deploy records the numbers in its request, so `secret set` starts no job, and a rollback returns to a version that has run.
 * 3. Each job gets a property with its numbers, so a new value is an ordinary update.
 *
 * A value that an older version stored has no number, so an upgrade changes no job.
 */
import type { Clout, Vertex } from "../../../clout/mod.ts";
import { scheduleOf } from "../../../plan/mod.ts";
import type { ServiceSpec } from "../../../store/mod.ts";
import { nodeReads } from "./outdated_secrets.ts";
import { secretsNamedIn } from "./secrets_read.ts";

export const jobSecretsProperty = "khutulun.secret_versions";

/** Returns the names of the secrets that a graph's `once` jobs read. */
export function jobSecretNames(clout: Clout): string[] {
  const jobs = [...clout.vertexes.values()].filter((each) => scheduleOf(each) === "once");
  if (jobs.length === 0) return [];
  return [...secretsNamedIn(clout).keys()].filter((name) =>
    jobs.some((job) => nodeReads(clout, job, name))
  );
}

export function withJobSecrets(clout: Clout, ids: ServiceSpec["jobSecrets"]): Clout {
  if (ids === undefined) return clout;
  const withIds = (vertex: Vertex): Vertex => {
    if (scheduleOf(vertex) !== "once") return vertex;
    const read = Object.keys(ids).sort().filter((name) => nodeReads(clout, vertex, name));
    if (read.length === 0) return vertex;
    const value = new Map(read.map((name) => [name, BigInt(ids[name])]));
    return { ...vertex, properties: new Map(vertex.properties).set(jobSecretsProperty, value) };
  };
  return { ...clout, vertexes: new Map([...clout.vertexes].map(([id, it]) => [id, withIds(it)])) };
}
