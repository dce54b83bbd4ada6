import { isDnsLabel } from "../../../base/mod.ts";
import { stringOf, type YamlMap, type YamlNode } from "../../../yaml/mod.ts";
import type { ComposeFlags } from "../../parser/compose_flags.ts";

/** The keys of a service in `services.yaml` that correspond to the Compose options of `service deploy`. */
export const composeKeys = [
  "compose_files",
  "env_files",
  "profiles",
  "secrets",
  "in_place",
  "ignore",
] as const;

/**
 * Reads the Compose keys of a service.
 *
 * @param resolve Resolves a path that is relative to the `services.yaml`.
 */
export function readComposeKeys(
  service: YamlMap,
  resolve: (path: string) => string,
  report: (node: YamlNode, what: string, fix: string) => void,
): ComposeFlags {
  const list = (key: typeof composeKeys[number]): string[] | undefined => {
    const node = service.get(key);
    if (node === undefined) return undefined;
    const texts = (node.kind === "list" ? node.items : [node]).map(stringOf);
    if (texts.every((text) => text !== undefined)) return texts;
    report(node, `"${key}" is not a list of strings`, `Write ${key}: [A, B]`);
  };
  const inPlace = service.get("in_place");
  const isInPlace = inPlace?.kind === "scalar" ? inPlace.value : undefined;
  if (inPlace && typeof isInPlace !== "boolean") {
    report(inPlace, '"in_place" is not true or false', "Write in_place: true");
  }
  const secrets = service.get("secrets");
  const secret = (secrets?.kind === "map" ? secrets.entries : [])
    .map(({ key, value }) => [stringOf(key) ?? "", stringOf(value) ?? ""] as const);
  if (secrets && (secrets.kind !== "map" || secret.some(([, name]) => !isDnsLabel(name)))) {
    const fix = "Write, for example, secrets: { POSTGRES_PASSWORD: shop-db }";
    report(secrets, '"secrets" is not a map of variables to secret names', fix);
  }
  return {
    composeFile: list("compose_files")?.map(resolve),
    envFile: list("env_files")?.map(resolve),
    profile: list("profiles"),
    secret,
    inPlace: isInPlace === true,
    ignore: list("ignore"),
  };
}
