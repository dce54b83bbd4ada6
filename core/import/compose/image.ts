import { shellQuote } from "../../base/mod.ts";
import type { Writable, YamlNode } from "../../yaml/mod.ts";
import { literal, secretLabel, type TemplatePath } from "../draft/mod.ts";
import { copiedFiles } from "./copied_files.ts";
import { parseSegments } from "./segments.ts";
import type { KeyImports, ServiceImport } from "./service_import.ts";
import { get, pairsOf, textOf } from "./tree.ts";

const pulls: Readonly<Record<string, string>> = {
  always: "always",
  never: "never",
  missing: "missing",
  if_not_present: "missing",
};

export const imageKeys: KeyImports = {
  image(service, value) {
    if (get(service.definition, "build")) return;
    const place = service.set("image", qualifiedImage(service, value));
    noteUnpinnedImage(service, value, place);
    return place;
  },

  async build(service, value) {
    const { folder, file, target, args } = buildOf(service, value);
    const remote = /^\w+:\/\/|^git@/.test(folder);
    const containerfile = `${folder === "." ? "" : `${folder}/`}${file}`;
    const copied = remote || get(value, "dockerfile_inline")
      ? undefined
      : await copiedFiles(service.context.files, folder, containerfile);
    if (!copied) return manualBuild(service, value);
    const properties = {
      ...(target !== undefined && { target }),
      ...(args.size > 0 && { arguments: args }),
    };
    const hasOptions = Object.keys(properties).length > 0;
    service.addArtifact(
      containerfile,
      hasOptions ? "Containerfile" : "File",
      hasOptions ? properties : undefined,
      "containerfile",
    );
    for (const path of copied) service.addArtifact(path);
    return service.node.at("artifacts", "containerfile");
  },

  pull_policy(service, value) {
    const policy = service.context.variables.resolve(value, service.name) ?? "";
    if (policy === "build") return;
    const pull = pulls[policy] ?? (/^(daily|weekly|every_)/.test(policy) ? "always" : undefined);
    if (pull === undefined) {
      return service.addNote("lost", value, `pull_policy "${policy}" is not supported`);
    }
    if (pull !== "missing") return service.set("pull", pull);
  },
};

/** Adds a note if an image has no pinned version, because hosts could then pull different images. */
export function noteUnpinnedImage(
  service: ServiceImport,
  value: YamlNode,
  place: TemplatePath,
): void {
  const text = textOf(value) ?? "";
  const now = service.context.variables.evaluate(text) ?? text.replaceAll(/\$\{[^}]*\}/g, "x");
  const last = now.split("/").at(-1)!;
  if (/[:@]/.test(last) && !last.endsWith(":latest")) return;
  const what = "the image has no pinned version, so hosts may pull different versions";
  service.addNote("decide", value, what, { place });
}

/**
 * Returns a fully qualified image name. Compose defaults to Docker Hub, whereas podman searches any configured
 * registry.
 */
function qualifiedImage(service: ServiceImport, value: YamlNode): Writable {
  const text = textOf(value) ?? "";
  const { variables, draft } = service.context;
  const prefix = missingPrefix(variables.evaluate(text) ?? text);
  const [first] = parseSegments(text);
  if (prefix === "" || typeof first !== "object") return variables.text(prefix + text, value);
  const image = variables.text(text, value);
  const input = draft.inputs.get(first.name);
  if (input && typeof input.default === "string") input.default = literal(prefix + input.default);
  return image;
}

function missingPrefix(image: string): string {
  const parts = image.split("/");
  if (parts.length === 1) return "docker.io/library/";
  return /[.:$]|^localhost$/.test(parts[0]) ? "" : "docker.io/";
}

function buildOf(service: ServiceImport, value: YamlNode) {
  const { variables } = service.context;
  const settled = (node: YamlNode | undefined) => variables.resolve(node, service.name);
  const context = settled(value.kind === "scalar" ? value : get(value, "context")) ?? ".";
  const args = new Map(
    pairsOf(get(value, "args")).map(({ name, value, at }): [string, Writable] => [
      service.key(name, at),
      value ? service.text(value) : variables.text(`\${${name}}`, at),
    ]),
  );
  return {
    folder: /^\w+:\/\/|^git@/.test(context) ? context : service.path(context, value),
    file: settled(get(value, "dockerfile")) ?? "Dockerfile",
    target: settled(get(value, "target")),
    args,
  };
}

/** Converts a `build` whose context cannot be uploaded, with a note on how to build the image manually. */
function manualBuild(service: ServiceImport, value: YamlNode): TemplatePath {
  const { folder, file, target, args } = buildOf(service, value);
  const given = get(service.definition, "image");
  const name = `localhost/${secretLabel(`${service.context.options.project}-${service.name}`)}`;
  const tag = given ? service.context.variables.evaluate(textOf(given) ?? "") ?? name : name;
  const words = [
    "podman build --tag",
    tag,
    ...(file === "Dockerfile" ? [] : [`--file ${shellQuote(`${folder}/${file}`)}`]),
    ...(target === undefined ? [] : [`--target ${target}`]),
    ...[...args].map(([key, each]) =>
      `--build-arg ${key}=${typeof each === "string" ? each : "…"}`
    ),
    shellQuote(folder),
  ];
  service.set("image", given ? qualifiedImage(service, given) : `${name}:latest`);
  if (!given) service.set("pull", "never");
  const place = service.node.at("properties", "image");
  service.addNote(
    "decide",
    value,
    `the image is built from "${folder}", but a template cannot include a build folder`,
    {
      place,
      fix: `Build it on the hosts that run it: ${words.join(" ")}`,
    },
  );
  return place;
}
