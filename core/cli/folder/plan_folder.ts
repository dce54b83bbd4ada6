import { type Client, type FolderView, type PlanView, toProblems } from "../../api/mod.ts";
import { fail, mapAtOnce, type Problem, type ServiceRef } from "../../base/mod.ts";
import type { SourcedRequest } from "../request.ts";
import type { Surroundings } from "../surroundings.ts";
import { type SourceUpload, uploadTemplate } from "../upload.ts";
import { sendAhead } from "../with_sources.ts";
import type { WantedFolder, WantedService } from "./read_folder.ts";

/** What becomes of one service. */
export interface PlannedService {
  readonly ref: ServiceRef;
  /** A service that has left the folder is to be removed. */
  readonly change: "create" | "update" | "remove" | "unchanged";
  /** What other commands have changed since the folder was applied, a sentence each. */
  readonly drift: readonly string[];
  readonly request?: SourcedRequest;
  readonly plan?: PlanView;
}

export interface FolderPlan {
  readonly name: string;
  readonly services: readonly PlannedService[];
  /** What the cluster has recorded of the folder. */
  readonly recorded: FolderView["services"];
  /** The file of each service, by its key: now, and when the folder was last applied. */
  readonly files: Readonly<Record<string, string>>;
  readonly recordedFiles: Readonly<Record<string, string>>;
  readonly problems: readonly Problem[];
}

/** How many services are planned at the same time. */
const plansMax = 4;

/** How many changes by other commands are named for one service. */
const driftMax = 5;

/** Returns the key of a service in the record of a folder. */
export function keyOf({ namespace, service }: ServiceRef): string {
  return `${namespace}/${service}`;
}

/** Plans all services of a folder, each as the cluster is now. Nothing is changed. */
export async function planFolder(
  it: Surroundings,
  client: Client,
  { name, services: wanted }: WantedFolder,
): Promise<FolderPlan> {
  const folders = await client.call("folders", {});
  refuseOthers(wanted, folders.filter((each) => each.name !== name));
  const { services: recorded = {}, files: recordedFiles = {} } =
    folders.find((each) => each.name === name) ?? {};
  const views = await client.call("services", { query: {} });
  const there = new Map(
    views.filter(({ phase }) => phase !== "deleting").map((each) => [keyOf(each.ref), each]),
  );
  const sources = await readSources(it, client, wanted);
  const problems: Problem[] = [];
  const planned = await mapAtOnce(wanted, plansMax, async (each): Promise<PlannedService> => {
    const { ref } = each;
    const request = requestOf(each, sources.get(each.template));
    const plan = await planOne(client, request, { wanted: each, problems });
    const now = there.get(keyOf(ref));
    if (now === undefined) {
      const drift = recorded[keyOf(ref)] ? ["It was deleted by another command"] : [];
      return { ref, change: "create", drift, request, plan };
    }
    const stopped = (now.stopped ?? []).map(({ instance, by }) =>
      `${instance} was stopped by ${by}, and stays stopped`
    );
    if (plan?.isUpToDate) return { ref, change: "unchanged", drift: stopped };
    const changed = await changesSince(client, ref, { left: recorded[keyOf(ref)], now });
    return { ref, change: "update", drift: [...changed, ...stopped], request, plan };
  });
  const keys = new Set(wanted.map(({ ref }) => keyOf(ref)));
  const left = [...there].filter(([key]) => key in recorded && !keys.has(key))
    .map(([, { ref }]): PlannedService => ({ ref, change: "remove", drift: [] }));
  const once = new Map(problems.map((each) => [JSON.stringify(each), each]));
  const files = Object.fromEntries(wanted.map(({ ref, file }) => [keyOf(ref), file]));
  return {
    name,
    services: [...planned, ...left],
    recorded,
    files,
    recordedFiles,
    problems: [...once.values()],
  };
}

function refuseOthers(wanted: readonly WantedService[], others: readonly FolderView[]): void {
  for (const { ref, position } of wanted) {
    const other = others.find(({ services }) => keyOf(ref) in services);
    if (other === undefined) continue;
    fail("CLI_FOLDER_CONFLICT", {
      what: `Service "${keyOf(ref)}" belongs to the folder "${other.name}"`,
      where: { position },
      why: "Two folders would undo each other's changes",
      fix:
        `If this is that folder, write name: ${other.name}. Else remove the service there, and ` +
        "apply that folder with --release",
    });
  }
}

/** Reads each template once, however many services have it. */
async function readSources(
  it: Surroundings,
  client: Client,
  wanted: readonly WantedService[],
): Promise<ReadonlyMap<string, SourceUpload>> {
  const sources = new Map<string, SourceUpload>();
  for (const { template, isRegistered } of wanted) {
    if (isRegistered || sources.has(template)) continue;
    const source = await uploadTemplate(it, template);
    await sendAhead(it, client, source);
    sources.set(template, source);
  }
  return sources;
}

function requestOf(
  { ref, template, inputs, scale, isRegistered }: WantedService,
  source: SourceUpload | undefined,
): SourcedRequest {
  if (isRegistered || !source) {
    return { ref, body: { template: { name: template }, inputs, scale } };
  }
  return { ref, body: { template: { upload: source.upload }, inputs, scale }, source };
}

/** Adds what is wrong with a service to `problems`: at its place in the folder, where it has none in a template. */
async function planOne(
  client: Client,
  { ref, body, source }: SourcedRequest,
  { wanted, problems }: { readonly wanted: WantedService; readonly problems: Problem[] },
): Promise<PlanView | undefined> {
  const path = { namespace: ref.namespace, name: ref.service };
  const add = (found: readonly Problem[]) => {
    for (const each of found.map((one) => source?.atHome(one) ?? one)) {
      const what = `${keyOf(ref)}: ${each.what}`;
      const position = each.where?.position ?? wanted.position;
      problems.push({ ...each, what, where: { ...each.where, position } });
    }
  };
  try {
    const plan = await client.call("plan", { path, body });
    // Its warnings were shown when it was deployed.
    if (!plan.isUpToDate) add(plan.problems);
    return plan;
  } catch (error) {
    const found = toProblems(error, `plan service "${keyOf(ref)}"`);
    if (/^(API|STATE)_|^AGENT_ISOLATED$/.test(found[0].code)) throw error;
    add(found);
  }
}

/** Tells what was asked for a service after the request that the folder has left. */
async function changesSince(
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
