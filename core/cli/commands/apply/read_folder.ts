import { ProblemsError } from "../../../api/mod.ts";
import {
  defaultNamespace,
  didYouMean,
  fail,
  formatPosition,
  formatServiceRef,
  isDnsLabel,
  joinPath,
  type JsonObject,
  normalPath,
  parentOf,
  type Problem,
  problem,
  ProblemError,
  type ServiceRef,
  type SourcePosition,
} from "../../../base/mod.ts";
import { positionOf, stringOf, toJson, type YamlMap, type YamlNode } from "../../../yaml/mod.ts";
import { isCompose } from "../../compose/find_compose.ts";
import { findInLibrary, isLibraryName, type LibraryTemplate } from "../../files/library.ts";
import { isUrl } from "../../files/remote_files.ts";
import type { CliEnvironment } from "../../environment.ts";
import { readYamlFile } from "../../files/user_files.ts";
import type { ComposeFlags } from "../../parser/compose_flags.ts";
import { composeKeys, readComposeKeys } from "./read_compose_keys.ts";

/** The desired state of one service, as described in a `services.yaml`. */
export interface DesiredService {
  readonly ref: ServiceRef;
  /** A path, a URL, `library/NAME`, or the name of a registered template. */
  readonly template: string;
  readonly isRegistered: boolean;
  /** Set if `template` names a template of the library. */
  readonly builtIn?: LibraryTemplate;
  /** Set if `template` is a compose file or a folder with one. `inputs` are then its variables. */
  readonly compose?: ComposeFlags;
  readonly inputs: JsonObject;
  readonly scale: Readonly<Record<string, number>>;
  readonly position: SourcePosition;
  /** The file that describes the service, relative to the folder. */
  readonly file: string;
}

export interface DesiredFolder {
  /** Identifies the folder in the cluster, which records the services that each folder owns. */
  readonly name: string;
  /** In the order of the files, and of the entries within each file. */
  readonly services: readonly DesiredService[];
}

const fileName = "services.yaml";

/** Maximum number of folders to search, because symbolic links can form a loop. */
const foldersMax = 10_000;

/** Reads every `services.yaml` in a folder and its subfolders. Throws all problems together. */
export async function readDesiredFolder(env: CliEnvironment, path: string): Promise<DesiredFolder> {
  const top = normalPath(joinPath(path, fileName));
  if ((await env.files.stat(top))?.kind !== "file") {
    fail("CLI_FILE", {
      what: `Cannot apply "${path}": it is not a folder with a file ${fileName}`,
      fix: `Write ${top}, such as: { name: home, services: { shop: { template: shop.yaml } } }`,
    });
  }
  const reader = new FolderReader(env, parentOf(top));
  for (const file of await filesBelow(env, parentOf(top))) await reader.read(file, file === top);
  if (reader.problems.length > 0) throw new ProblemsError(reader.problems);
  return { name: reader.name, services: [...reader.services.values()] };
}

async function filesBelow(env: CliEnvironment, path: string): Promise<string[]> {
  const found: string[] = [];
  const folders = [path];
  for (const folder of folders) {
    for (const name of (await env.files.list(folder || ".")).toSorted()) {
      if (name.startsWith(".")) continue;
      const child = normalPath(joinPath(folder, name));
      const kind = (await env.files.stat(child))?.kind;
      if (kind === "directory") folders.push(child);
      else if (kind === "file" && name === fileName) found.push(child);
    }
    if (folders.length > foldersMax) {
      fail("CLI_FILE", {
        what: `Cannot apply "${path}": it has more than ${foldersMax} folders`,
        fix: "Keep the services in a folder of their own",
      });
    }
  }
  return found;
}

class FolderReader {
  name = "";
  readonly services = new Map<string, DesiredService>();
  readonly problems: Problem[] = [];
  readonly #env: CliEnvironment;
  readonly #folder: string;

  constructor(env: CliEnvironment, folder: string) {
    this.#folder = folder;
    this.#env = env;
  }

  async read(file: string, isTop: boolean): Promise<void> {
    const root = await readYamlFile(this.#env, file, { what: `Cannot read "${file}"` });
    // Reject an empty file: it may be half-written, and must not cause all services to be deleted.
    if (root?.kind !== "map") {
      const position = root ? positionOf(root) : { file, line: 1, column: 1 };
      return this.#addProblem(position, `"${file}" is not a map`, "Begin it with: services:");
    }
    if (!isTop && root.get("tosca_definitions_version")) return; // a TOSCA template that happens to be named services.yaml
    this.#checkKeys(root, [...isTop ? ["name"] : [], "namespace", "services"]);
    if (isTop) this.name = this.#nameIn(root);
    const written = root.get("namespace");
    const namespace = written ? this.#label(written, "namespace") : defaultNamespace;
    const services = root.get("services");
    if (services === undefined) return;
    for (const { key, value } of this.#map(services, "services")?.entries ?? []) {
      const ref = { namespace, service: this.#label(key, "service name") };
      const described = this.#map(value, ref.service);
      if (described) await this.#readService(ref, described, { file, position: positionOf(key) });
    }
  }

  async #readService(
    ref: ServiceRef,
    described: YamlMap,
    { file, position }: { readonly file: string; readonly position: SourcePosition },
  ): Promise<void> {
    const name = formatServiceRef(ref);
    const other = this.services.get(name);
    if (other) {
      const fix = `Remove it here, or at ${formatPosition(other.position)}`;
      return this.#addProblem(position, `Service "${name}" is described twice`, fix);
    }
    this.#checkKeys(described, ["template", "inputs", "scale", ...composeKeys]);
    const written = described.get("template");
    const word = written && stringOf(written);
    if (!word) {
      const fix = "Add template: with a file, a folder, or the name of a registered template";
      return this.#addProblem(position, `Service "${name}" has no template`, fix);
    }
    const resolve = (path: string) => normalPath(joinPath(parentOf(file), path)) || ".";
    const path = isUrl(word) || word.startsWith("/") ? word : resolve(word);
    const exists = isUrl(word) || await this.#env.files.stat(path) !== undefined;
    let builtIn: LibraryTemplate | undefined;
    try {
      builtIn = await findInLibrary(this.#env, word, path);
    } catch (error) {
      if (!(error instanceof ProblemError)) throw error;
      return void this.problems.push({
        ...error.problem,
        where: { position: positionOf(written) },
      });
    }
    if (!exists && !builtIn && /\/|\.ya?ml$/.test(word)) {
      const fix = `Write the path relative to ${file}`;
      return this.#addProblem(positionOf(written), `There is no file or folder "${path}"`, fix);
    }
    const report = (node: YamlNode, what: string, fix: string) =>
      this.#addProblem(positionOf(node), what, fix);
    const compose = await isCompose(this.#env, path)
      ? readComposeKeys(described, resolve, report)
      : undefined;
    for (const key of compose ? [] : composeKeys) {
      const node = described.entry(key)?.key;
      if (node) {
        report(
          node,
          `"${key}" applies only to a compose file, but "${word}" is a template`,
          "Remove the key",
        );
      }
    }
    const inputs = described.get("inputs");
    this.services.set(name, {
      ref,
      template: !exists ? word : isLibraryName(path) ? `./${path}` : path,
      isRegistered: !exists && !builtIn,
      ...(builtIn && { builtIn }),
      ...(compose && { compose }),
      inputs: inputs && this.#map(inputs, "inputs") ? toJson(inputs) as JsonObject : {},
      scale: this.#scale(described.get("scale")),
      position,
      file: file.slice(this.#folder.length).replace(/^\//, ""),
    });
  }

  #nameIn(root: YamlMap): string {
    const written = root.get("name");
    if (written) return this.#label(written, "name");
    const fix =
      "Add a line such as name: home. The cluster uses the name to track the services of this folder";
    this.#addProblem(positionOf(root), "The folder has no name", fix);
    return "";
  }

  #scale(written: YamlNode | undefined): Record<string, number> {
    const scale: Record<string, number> = {};
    for (const { key, value } of (written && this.#map(written, "scale"))?.entries ?? []) {
      const count = value.kind === "scalar" ? value.value : undefined;
      if (typeof count === "bigint" && count >= 0) scale[String(toJson(key))] = Number(count);
      else {this.#addProblem(
          positionOf(value),
          "Invalid number of instances",
          "Use NODE: COUNT, as web: 3",
        );}
    }
    return scale;
  }

  /** Returns the node as a map, or records a problem and returns `undefined`. */
  #map(node: YamlNode, name: string): YamlMap | undefined {
    if (node.kind === "map") return node;
    const fix = "Write NAME: VALUE on each line below it, or {} for none";
    this.#addProblem(positionOf(node.site ?? node), `"${name}" is not a map`, fix);
  }

  #label(node: YamlNode, what: string): string {
    const text = stringOf(node) ?? "";
    if (!isDnsLabel(text)) {
      this.#addProblem(
        positionOf(node),
        `Invalid ${what}`,
        "Use lower-case letters, digits and dashes",
      );
    }
    return text;
  }

  #checkKeys({ entries }: YamlMap, known: readonly string[]): void {
    for (const { key } of entries) {
      const name = stringOf(key) ?? "";
      if (known.includes(name)) continue;
      const fix = didYouMean(name, known) ?? `Use one of: ${known.join(", ")}`;
      this.#addProblem(positionOf(key), `Unknown key "${name}"`, fix);
    }
  }

  #addProblem(position: SourcePosition, what: string, fix: string): void {
    this.problems.push(problem("CLI_FILE", { what, where: { position }, fix }));
  }
}
