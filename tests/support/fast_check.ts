/**
 * Seeds fast-check. `deno.json` maps `"fast-check"` to this module, so every property test generates the same cases in every
 * run. `KHUTULUN_PROPERTY_SEED=random` explores with a new seed, which a failure prints; a number replays that seed.
 */
import * as fc from "fast-check-unseeded";

const variable = "KHUTULUN_PROPERTY_SEED";
const defaultSeed = 1;

fc.configureGlobal({ seed: parseSeed(Deno.env.get(variable)) });

function parseSeed(text: string | undefined): number {
  if (!text) return defaultSeed;
  if (text === "random") return crypto.getRandomValues(new Int32Array(1))[0];
  if (/^-?\d+$/.test(text)) return Number(text);
  throw new Error(`${variable} must be "random" or an integer, not "${text}"`);
}

export * from "fast-check-unseeded";
