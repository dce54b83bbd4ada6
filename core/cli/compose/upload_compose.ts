import { type Client, type DeployRequest, toProblems } from "../../api/mod.ts";
import {
  defaultNamespace,
  generatedName,
  joinPath,
  type JsonObject,
  normalPath,
  type ServiceRef,
} from "../../base/mod.ts";
import type { DeployedMount } from "../../import/mod.ts";
import type { CliEnvironment } from "../environment.ts";
import { type SourceUpload, uploadGenerated } from "../files/upload.ts";
import type { ComposeFlags } from "../parser/compose_flags.ts";
import { convertCompose } from "./convert.ts";
import { type ComposeReview, type IgnoreSyntax, reviewNotes } from "./differences.ts";

/** The facts about a cluster on which the conversion depends. */
interface Target {
  /** The name of the service's folder below `/srv`. */
  readonly name: string;
  readonly isConfined?: boolean;
  /** Absent if the service is not deployed, and in the responses of older agents. */
  readonly mounts?: readonly DeployedMount[];
}

interface ComposeRequest {
  readonly ref: ServiceRef;
  readonly body: Omit<DeployRequest, "ref">;
  readonly source: SourceUpload;
  readonly compose: ComposeReview;
}

/** Builds the deploy request for a compose file or folder. `service` is the project name, and defaults to the name in the files. */
export async function composeRequest(
  env: CliEnvironment,
  { namespace, service }: { readonly namespace: string; readonly service?: string },
  path: string,
  options: ComposeFlags & {
    /** Returns `targetOf()` for the service. Absent if the request is for no particular cluster. */
    readonly askTarget?: () => Promise<Target>;
    readonly variables: JsonObject;
    readonly inputFiles: readonly string[];
  },
  syntax?: IgnoreSyntax,
): Promise<ComposeRequest> {
  // In the default namespace, only the mounts of some projects depend on the cluster.
  let answer: Promise<Target> | undefined;
  const askOnce = (): Promise<Target> | undefined => answer ??= options.askTarget?.();
  const target = namespace === defaultNamespace ? undefined : await askOnce();
  const project = await convertCompose(env, path, {
    ...options,
    project: service,
    dataFolder: target && target.name !== service ? () => target.name : undefined,
    deployedMounts: async () => (await askOnce())?.mounts ?? [],
    isConfined: target?.isConfined,
  });
  const { folder, locate, result } = project;
  const entry = normalPath(joinPath(folder, generatedName));
  const source = await uploadGenerated(env, entry, result.template, options.inputFiles);
  const { upload, toLocalPaths } = source;
  const secrets = [...result.secrets].map(([name, value]) => [
    name,
    (typeof value === "string" ? new TextEncoder().encode(value) : value).toBase64(),
  ]);
  return {
    ref: { namespace, service: service ?? result.project },
    body: {
      template: { upload },
      ...(secrets.length > 0 && { secrets: Object.fromEntries(secrets) }),
    },
    source: { ...source, toLocalPaths: (problem) => locate(toLocalPaths(problem), entry) },
    compose: reviewNotes(env, project, options.ignore, syntax),
  };
}

/** An agent of version 0.1.0 knows only folders without a namespace. */
export async function targetOf(
  client: Client,
  { namespace, service }: ServiceRef,
): Promise<Target> {
  try {
    return await client.call("dataFolder", { path: { namespace, name: service } });
  } catch (error) {
    if (toProblems(error, "find the folder of the service")[0].code === "API_NOT_FOUND") {
      return { name: service };
    }
    throw error;
  }
}
