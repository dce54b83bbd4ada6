import {
  fail,
  hasErrors,
  type Json,
  type JsonObject,
  ProblemError,
  type ServiceRef,
} from "../../base/mod.ts";
import type { DeployRequest } from "../../api/mod.ts";
import type { YamlMap, YamlNode } from "../../yaml/mod.ts";
import type { ComposeReview } from "../compose/differences.ts";
import { isCompose } from "../compose/find_compose.ts";
import { type ComposeFlags, rejectComposeFlags } from "../parser/compose_flags.ts";
import type { ImageFlags, InputFlags } from "../parser/flags.ts";
import type { CliEnvironment } from "../environment.ts";
import { isPath, type SourceUpload, uploadTemplate } from "../files/upload.ts";
import { readYamlFile } from "../files/user_files.ts";
import { type GitState, gitStateOf } from "./release_note.ts";
import { type AgentFlags, withAgent } from "./with_agent.ts";

/** A deploy request, with the local files that it uploads. */
export interface SourcedRequest {
  readonly ref: ServiceRef;
  readonly body: Omit<DeployRequest, "ref">;
  readonly source?: SourceUpload;
  /** Set if the template was generated from a compose project. */
  readonly compose?: ComposeReview;
  readonly git?: GitState;
}

/** Builds a deploy request from the template argument and the input flags. */
export async function buildRequest(
  env: CliEnvironment,
  ref: ServiceRef,
  template: string | undefined,
  flags: AgentFlags & InputFlags & ComposeFlags & ImageFlags,
): Promise<SourcedRequest> {
  const { withImages, platform, rebuild } = flags;
  if (platform !== undefined && !withImages) {
    fail("CLI_USAGE", {
      what: "Cannot use --platform without --with-images",
      fix: "Add --with-images",
    });
  }
  const plain = await requestWithoutImages(env, ref, template, flags);
  const built = rebuild && !withImages ? { ...plain, body: { ...plain.body, rebuild } } : plain;
  const request = built.source ? { ...built, git: await gitStateOf(env, template!) } : built;
  // An unsupported compose setting ends the command, so nothing is built for it.
  if (!withImages || hasErrors(request.compose?.problems ?? [])) return request;
  if (request.source === undefined) {
    fail("CLI_USAGE", {
      what: "Cannot use --with-images without the template's files",
      why: "A registered or deployed template keeps the images that it came with",
      fix: "Give the path of the template or the compose file",
    });
  }
  const { addImages } = await import("../images/add_images.ts");
  const { inputs = {}, secrets } = request.body;
  const source = await addImages(env, request.source, {
    service: ref.service,
    inputs,
    platform,
    rebuild,
    secrets,
  });
  return { ...request, source, body: { ...request.body, template: { upload: source.upload } } };
}

async function requestWithoutImages(
  env: CliEnvironment,
  ref: ServiceRef,
  template: string | undefined,
  flags: AgentFlags & InputFlags & ComposeFlags,
): Promise<SourcedRequest> {
  const inputs = await readInputs(env, flags);
  const inputFiles = inputFilesOf(flags);
  if (template !== undefined && await isCompose(env, template)) {
    const { composeRequest, targetOf } = await import("../compose/upload_compose.ts");
    const askTarget = () => withAgent(env, flags, (client) => targetOf(client, ref));
    return await composeRequest(env, ref, template, {
      ...flags,
      askTarget,
      variables: inputs,
      inputFiles,
    });
  }
  const isLocal = template !== undefined && await isPath(env, template);
  const { envFile = [] } = flags;
  const source = isLocal
    ? await uploadTemplate(env, template, [...inputFiles, ...envFile])
    : undefined;
  rejectComposeFlags(source ? { ...flags, envFile: undefined } : flags, template);
  const asked = Object.keys(inputs).length > 0 ? { inputs } : {};
  if (template === undefined) return { ref, body: asked };
  if (source === undefined) return { ref, body: { ...asked, template: { name: template } } };
  const { upload } = source;
  const secrets = envFile.length === 0 ? source.secrets : {
    ...source.secrets,
    ...await (await import("./env_secrets.ts")).readEnvSecrets(env, ref.service, source, envFile),
  };
  return { ref, body: { ...asked, template: { upload }, ...(secrets && { secrets }) }, source };
}

export function inputFilesOf({ inputs }: InputFlags): string[] {
  return inputs ? [inputs] : [];
}

/** Template inputs, with the YAML nodes of the inputs that came from a file. */
export interface LocatedInputs {
  readonly inputs: JsonObject;
  readonly inputNodes: ReadonlyMap<string, YamlNode>;
}

/** Merges the inputs from `--inputs FILE` and `--input`. `--input` takes precedence. */
export async function readInputs(env: CliEnvironment, flags: InputFlags): Promise<JsonObject> {
  return (await readLocatedInputs(env, flags)).inputs;
}

/** Like `readInputs()`, but also returns source positions for error messages. */
export async function readLocatedInputs(
  env: CliEnvironment,
  flags: InputFlags,
): Promise<LocatedInputs> {
  const inputs: Record<string, Json> = {};
  const inputNodes = new Map<string, YamlNode>();
  if (flags.inputs) {
    const { toJson } = await import("../../yaml/mod.ts");
    const root = await readInputsFile(env, flags.inputs);
    if (root) Object.assign(inputs, toJson(root));
    for (const { key, value } of root?.entries ?? []) {
      if (key.kind === "scalar") inputNodes.set(String(key.value), value);
    }
  }
  for (const text of flags.input ?? []) {
    const at = text.indexOf("=");
    if (at < 1) {
      fail("CLI_USAGE", {
        what: `Invalid input "${text}"`,
        why: "An input is a name, an equals sign, and a value",
        fix: "Use NAME=VALUE, as --input port=8080",
      });
    }
    inputs[text.slice(0, at)] = text.slice(at + 1);
    inputNodes.delete(text.slice(0, at));
  }
  return { inputs, inputNodes };
}

/** Reads an inputs file as a YAML map. Returns `undefined` if the file is empty. */
async function readInputsFile(env: CliEnvironment, path: string): Promise<YamlMap | undefined> {
  const value = await readYamlFile(env, path, { what: `Cannot read the inputs file "${path}"` });
  if (value === undefined || value.kind === "map") return value;
  throw new ProblemError({
    code: "CLI_FILE",
    severity: "error",
    what: `Cannot read inputs from "${path}": it is not a map`,
    where: { position: { file: path, line: 1, column: 1 } },
    fix: "Write one NAME: VALUE on each line",
  });
}
