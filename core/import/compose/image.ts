import { shellQuote } from "../../base/mod.ts";
import type { Writable, YamlNode } from "../../yaml/mod.ts";
import { literal, type Place, secretLabel } from "../draft/mod.ts";
import { copiedFiles } from "./copied_files.ts";
import { piecesOf } from "./pieces.ts";
import type { KeyImports, Service } from "./service.ts";
import { get, pairsOf, textOf } from "./tree.ts";

const pulls: Readonly<Record<string, string>> = {
  always: "always",
  never: "never",
  missing: "missing",
  if_not_present: "missing",
};

export const imageKeys: KeyImports = {
  image(it, value) {
    if (get(it.written, "build")) return;
    const place = it.set("image", imageOf(it, value));
    imageVersion(it, value, place);
    return place;
  },

  async build(it, value) {
    const { folder, file, target, args } = buildOf(it, value);
    const remote = /^\w+:\/\/|^git@/.test(folder);
    const containerfile = `${folder === "." ? "" : `${folder}/`}${file}`;
    const copied = remote || get(value, "dockerfile_inline")
      ? undefined
      : await copiedFiles(it.whole.files, folder, containerfile);
    if (!copied) return builtByHand(it, value);
    const properties = {
      ...(target !== undefined && { target }),
      ...(args.size > 0 && { arguments: args }),
    };
    const hasOptions = Object.keys(properties).length > 0;
    it.bring(
      containerfile,
      hasOptions ? "Containerfile" : "File",
      hasOptions ? properties : undefined,
      "containerfile",
    );
    for (const path of copied) it.bring(path);
    return it.node.at("artifacts", "containerfile");
  },

  pull_policy(it, value) {
    const policy = it.whole.variables.settled(value, it.name) ?? "";
    if (policy === "build") return;
    const pull = pulls[policy] ?? (/^(daily|weekly|every_)/.test(policy) ? "always" : undefined);
    if (pull === undefined) {
      return it.say("lost", value, `there is no pull_policy "${policy}" here`);
    }
    if (pull !== "missing") return it.set("pull", pull);
  },
};

/** Adds a note if an image has no pinned version, because hosts could then pull different images. */
export function imageVersion(it: Service, value: YamlNode, place: Place): void {
  const text = textOf(value) ?? "";
  const now = it.whole.variables.now(text) ?? text.replaceAll(/\$\{[^}]*\}/g, "x");
  const last = now.split("/").at(-1)!;
  if (/[:@]/.test(last) && !last.endsWith(":latest")) return;
  const what = "the image has no version: each host takes what is newest on its first day";
  it.say("decide", value, what, { place });
}

/**
 * Returns a fully qualified image name. Compose defaults to Docker Hub, whereas podman searches any configured
 * registry.
 */
function imageOf(it: Service, value: YamlNode): Writable {
  const text = textOf(value) ?? "";
  const { variables, draft } = it.whole;
  const prefix = missingPrefix(variables.now(text) ?? text);
  const [first] = piecesOf(text);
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

function buildOf(it: Service, value: YamlNode) {
  const { variables } = it.whole;
  const settled = (node: YamlNode | undefined) => variables.settled(node, it.name);
  const context = settled(value.kind === "scalar" ? value : get(value, "context")) ?? ".";
  const args = new Map(
    pairsOf(get(value, "args")).map(({ name, value, at }): [string, Writable] => [
      it.key(name, at),
      value ? it.text(value) : variables.text(`\${${name}}`, at),
    ]),
  );
  return {
    folder: /^\w+:\/\/|^git@/.test(context) ? context : it.path(context, value),
    file: settled(get(value, "dockerfile")) ?? "Dockerfile",
    target: settled(get(value, "target")),
    args,
  };
}

/** Converts a `build` whose context cannot be uploaded, with a note on how to build the image manually. */
function builtByHand(it: Service, value: YamlNode): Place {
  const { folder, file, target, args } = buildOf(it, value);
  const given = get(it.written, "image");
  const name = `localhost/${secretLabel(`${it.whole.options.project}-${it.name}`)}`;
  const tag = given ? it.whole.variables.now(textOf(given) ?? "") ?? name : name;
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
  it.set("image", given ? imageOf(it, given) : `${name}:latest`);
  if (!given) it.set("pull", "never");
  const place = it.node.at("properties", "image");
  it.say(
    "decide",
    value,
    `the image is built from "${folder}", and a template brings no folders`,
    {
      place,
      fix: `Build it on the hosts that run it: ${words.join(" ")}`,
    },
  );
  return place;
}
