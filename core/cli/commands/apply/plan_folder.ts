import { type Client, type FolderView, type PlanView, toProblems } from "../../../api/mod.ts";
import {
  fail,
  mapConcurrently,
  needsConfirmation,
  type Problem,
  type ServiceRef,
} from "../../../base/mod.ts";
import type { SourcedRequest } from "../../client/deploy_request.ts";
import { type GitState, gitStateOf } from "../../client/release_note.ts";
import { type ComposeNote, isDataFolderNote } from "../../compose/differences.ts";
import { composeRequest, targetOf } from "../../compose/upload_compose.ts";
import type { CliEnvironment } from "../../environment.ts";
import { type SourceUpload, uploadLibraryTemplate, uploadTemplate } from "../../files/upload.ts";
import { sendPreUploads } from "../../client/with_upload.ts";
import { compareService, mayPlan } from "./compare_service.ts";
import type { DesiredFolder, DesiredService } from "./read_folder.ts";

/** The planned change for one service of a folder. */
export interface PlannedService {
  readonly ref: ServiceRef;
  /** `remove` means that the folder no longer describes the service. */
  readonly change: "create" | "update" | "remove" | "unchanged";
  /** Descriptions of changes that other commands made since the last apply. */
  readonly drift: readonly string[];
  readonly request?: SourcedRequest;
  readonly plan?: PlanView;
  /** The notes about a compose project. An unchanged service has only the notes about local files that are not deployed. */
  readonly notes?: readonly ComposeNote[];
  /** Replaces `plan` if the caller may not plan: the parts that differ from the deployed request. */
  readonly differences?: readonly string[];
  /** The entries of `FolderPlan.problems` that report the harms of this service's plan. */
  readonly harms?: readonly Problem[];
}

export interface FolderPlan {
  readonly name: string;
  readonly services: readonly PlannedService[];
  /** The folder's services as the cluster recorded them at the last apply. */
  readonly recorded: FolderView["services"];
  /**
   * The file that describes each service, by service key: currently (`files`) and at the last apply (`recordedFiles`).
   */
  readonly files: Readonly<Record<string, string>>;
  readonly recordedFiles: Readonly<Record<string, string>>;
  readonly problems: readonly Problem[];
}

type Answer = Pick<PlannedService, "plan" | "differences"> & Pick<FolderPlan, "problems">;

/** Maximum number of concurrent plan requests. */
const plansMax = 4;

/** Maximum number of drift entries to list per service. */
const driftMax = 5;

/** Returns the key under which a folder's record stores a service. */
export function serviceKey({ namespace, service }: ServiceRef): string {
  return `${namespace}/${service}`;
}

/** Plans every service of a folder against the cluster's current state, without changing anything. */
export async function planFolder(
  env: CliEnvironment,
  client: Client,
  { name, services: wanted }: DesiredFolder,
  { isPreview = false, prune = false }: { readonly isPreview?: boolean; readonly prune?: boolean } =
    {},
): Promise<FolderPlan> {
  const isComparing = isPreview && !await mayPlan(client);
  const folders = await client.call("folders", {});
  checkOwnership(wanted, folders.filter((each) => each.name !== name));
  const { services: recorded = {}, files: recordedFiles = {} } =
    folders.find((each) => each.name === name) ?? {};
  const views = await client.call("services", { query: {} });
  const deployed = new Map(
    views.filter(({ phase }) => phase !== "deleting").map((each) => [serviceKey(each.ref), each]),
  );
  const requests = await buildRequests(env, client, wanted, !isComparing);
  const problems: Problem[] = [];
  const planned = await mapConcurrently(wanted, plansMax, async (each): Promise<PlannedService> => {
    const { ref } = each;
    const request = requests.get(each)!;
    const now = deployed.get(serviceKey(ref));
    const ask = async (): Promise<Answer> => {
      const compare = () => now ? compareService(client, request) : { problems: [] };
      if (isComparing) return await compare();
      const path = { namespace: ref.namespace, name: ref.service };
      const plan = await client.call("plan", { path, body: request.body }).catch((error) => {
        // A deployer may not plan in a namespace that is not confined.
        if (!isPreview || toProblems(error, "plan")[0].code !== "TRUST_ROLE_REFUSED") throw error;
      });
      if (plan === undefined) return await compare();
      // An up-to-date service's warnings were already shown when it was deployed.
      return { plan, problems: plan.isUpToDate ? [] : plan.problems };
    };
    const own: Problem[] = [];
    const { plan, differences } = await collectProblems(ask, request, {
      wanted: each,
      problems: own,
    });
    const harms = own.filter(needsConfirmation);
    problems.push(...own);
    const notes = request.compose?.notes;
    if (now === undefined) {
      const drift = recorded[serviceKey(ref)] ? ["It was deleted by another command"] : [];
      return { ref, change: "create", drift, request, plan, notes, harms };
    }
    const stopped = (now.stopped ?? []).map(({ instance, by }) =>
      `${instance} was stopped by ${by}, and stays stopped`
    );
    if (plan?.isUpToDate || differences?.length === 0) {
      return { ref, change: "unchanged", drift: stopped, notes: notes?.filter(isDataFolderNote) };
    }
    const changed = await describeDrift(client, ref, { left: recorded[serviceKey(ref)], now });
    return {
      ref,
      change: "update",
      drift: [...changed, ...stopped],
      request,
      plan,
      notes,
      differences,
      harms,
    };
  });
  const keys = new Set(wanted.map(({ ref }) => serviceKey(ref)));
  const removed = [...deployed].filter(([key]) => key in recorded && !keys.has(key));
  const left = await mapConcurrently(removed, plansMax, async ([key, { ref }]) => {
    const plan = prune ? await planDeletion(client, ref) : undefined;
    const harms = plan?.problems.filter(needsConfirmation)
      .map((each) => ({ ...each, what: `${key}: ${each.what}` }));
    problems.push(...harms ?? []);
    return { ref, change: "remove", drift: [], plan, harms } satisfies PlannedService;
  });
  const unique = new Map(problems.map((each) => [JSON.stringify(each), each]));
  const files = Object.fromEntries(wanted.map(({ ref, file }) => [serviceKey(ref), file]));
  return {
    name,
    services: [...planned, ...left],
    recorded,
    files,
    recordedFiles,
    problems: [...unique.values()],
  };
}

/** Returns `undefined` if the deletion cannot be planned, as for a viewer. The deletion itself then reports the cause. */
function planDeletion(client: Client, ref: ServiceRef): Promise<PlanView | undefined> {
  const path = { namespace: ref.namespace, name: ref.service };
  return client.call("delete", { path, query: { dryRun: true, confirm: true } })
    .then(({ plan }) => plan, () => undefined);
}

function checkOwnership(wanted: readonly DesiredService[], others: readonly FolderView[]): void {
  for (const { ref, position } of wanted) {
    const other = others.find(({ services }) => serviceKey(ref) in services);
    if (other === undefined) continue;
    fail("CLI_FOLDER_CONFLICT", {
      what: `Service "${serviceKey(ref)}" belongs to the folder "${other.name}"`,
      where: { position },
      why: "Two folders would undo each other's changes",
      fix:
        `If this is the same folder, set name: ${other.name}. Otherwise remove the service from the other folder, and ` +
        "apply that folder with --release",
    });
  }
}

/** Builds the deploy request of each service. Reads each template once. With `sendsFiles`, also sends its large files. */
async function buildRequests(
  env: CliEnvironment,
  client: Client,
  wanted: readonly DesiredService[],
  sendsFiles: boolean,
): Promise<ReadonlyMap<DesiredService, SourcedRequest>> {
  const sources = new Map<string, SourceUpload>();
  const requests = new Map<DesiredService, SourcedRequest>();
  const gitStates = new Map<string, Promise<GitState>>();
  const gitOf = (path: string): Promise<GitState> =>
    gitStates.getOrInsertComputed(path, () => gitStateOf(env, path));
  const inputFiles = [...new Set(wanted.map(({ position }) => position.file))];
  for (const each of wanted) {
    const { ref, template, isRegistered, builtIn, compose, inputs: variables, scale } = each;
    if (compose) {
      const options = {
        ...compose,
        variables,
        inputFiles,
        askTarget: () => targetOf(client, ref),
      };
      const request = await composeRequest(env, ref, template, options, "key");
      if (sendsFiles) await sendPreUploads(env, client, request.source, ref.namespace);
      requests.set(each, {
        ...request,
        git: await gitOf(template),
        body: { ...request.body, scale },
      });
      continue;
    }
    if (!isRegistered && !sources.has(template)) {
      const upload = builtIn
        ? uploadLibraryTemplate(builtIn)
        : uploadTemplate(env, template, inputFiles);
      sources.set(template, await upload);
    }
    const source = sources.get(template);
    if (sendsFiles && source) await sendPreUploads(env, client, source, ref.namespace);
    const git = source && !builtIn ? await gitOf(template) : undefined;
    requests.set(each, { ...deployRequest(each, source), git });
  }
  return requests;
}

function deployRequest(
  { ref, template, inputs, scale, isRegistered }: DesiredService,
  source: SourceUpload | undefined,
): SourcedRequest {
  if (isRegistered || !source) {
    return { ref, body: { template: { name: template }, inputs, scale } };
  }
  return { ref, body: { template: { upload: source.upload }, inputs, scale }, source };
}

/**
 * Runs the request for one service, and appends its problems to `problems`. A problem without a position points to the service's entry
 * in `services.yaml`.
 */
async function collectProblems(
  ask: () => Promise<Answer>,
  { ref, source, compose }: SourcedRequest,
  { wanted, problems }: { readonly wanted: DesiredService; readonly problems: Problem[] },
): Promise<Partial<Answer>> {
  const add = (found: readonly Problem[]) => {
    for (const each of found.map((one) => source?.toLocalPaths(one) ?? one)) {
      const what = `${serviceKey(ref)}: ${each.what}`;
      const position = each.where?.position ?? wanted.position;
      problems.push({ ...each, what, where: { ...each.where, position } });
    }
  };
  add(compose?.problems ?? []);
  try {
    const answer = await ask();
    add(answer.problems);
    return answer;
  } catch (error) {
    const found = toProblems(error, `plan service "${serviceKey(ref)}"`);
    if (/^(API|STATE)_|^AGENT_ISOLATED$/.test(found[0].code)) throw error;
    add(found);
    return {};
  }
}

/** Describes the drift of a service: the deploy requests made since the folder was last applied. */
async function describeDrift(
  client: Client,
  ref: ServiceRef,
  { left, now }: { readonly left: string | undefined; readonly now: { readonly changed: string } },
): Promise<string[]> {
  if (left === undefined) return ["It was not deployed from this folder"];
  if (left === "" || left === now.changed) return [];
  const path = { namespace: ref.namespace, name: ref.service };
  const history = await client.call("history", { path });
  const since = history.slice(history.findLastIndex(({ at }) => at === left) + 1);
  return since.slice(-driftMax).map(({ at, by, changes }) =>
    `Changed by ${by} at ${at}${changes.length > 0 ? `: ${changes.join("; ")}` : ""}`
  );
}
