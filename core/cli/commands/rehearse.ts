import { defaultNamespace, fail, formatServiceRef, hasErrors, isDnsLabel } from "../../base/mod.ts";
import {
  exitCodeOf,
  type HostView,
  ProblemsError,
  type RehearsalRequest,
  type RehearsalView,
} from "../../api/mod.ts";
import { exitCodes } from "../exit_codes.ts";
import type { AgentFlags } from "../flags.ts";
import { everyHost, type RehearseFlags } from "../rehearse_routes.ts";
import { painter } from "../render/colour.ts";
import { columnsOf, tableColumnsMax } from "../render/columns.ts";
import { type Listing, printData, printRows } from "../render/output.ts";
import { printProblems } from "../render/problems.ts";
import { formatAway, formatRehearsal, isWaiting, titleOf } from "../render/rehearsal.ts";
import { tellOlder } from "../older_agent.ts";
import { buildRequest, type SourcedRequest } from "../request.ts";
import type { Surroundings } from "../surroundings.ts";
import { withAgent } from "../with_agent.ts";
import { withSources } from "../with_sources.ts";

export async function rehearse(it: Surroundings, flags: RehearseFlags): Promise<number> {
  const { lose = [], drain = [], add = [], template, memory, ask } = flags;
  refuseNothing(flags);
  const sourced = template === undefined ? undefined : await serviceOf(it, flags, template);
  const request: RehearsalRequest = {
    lose: lose.filter((each) => each !== everyHost),
    drain,
    add,
    ...(sourced && { service: { ref: sourced.ref, ...sourced.body } }),
    ...(memory && { memory }),
    ...(ask && { ask }),
  };
  if (lose.includes(everyHost)) return await rehearseEach(it, flags, request, sourced);
  const view = await fetchRehearsal(it, flags, request, sourced);
  if (hasErrors(view.problems) && view.hosts.length === 0) return exitCodeOf(view.problems);
  if (flags.output === "json" || flags.output === "yaml") await printData(it, flags.output, view);
  else if (flags.output === "name") {
    const waiting = view.instances.filter(isWaiting);
    it.stdout.write(waiting.map((each) => `${nameOf(each)}\n`).join(""));
  } else {
    it.stdout.write(
      formatRehearsal(titleOf(request), view, painter(it, it.stdout), tableColumnsMax(it)),
    );
  }
  return exitCodeFor([view]);
}

/** Time limit for a preview. After it, the host change proceeds without one. */
const foretellMsMax = 10_000;

/**
 * Before a command changes a host, prints the effect on instances to stderr. A failed preview, as with an older agent,
 * does not block the command. Returns the affected instances, or `undefined` if there is no preview.
 */
export async function foretell(
  it: Surroundings,
  flags: AgentFlags,
  title: string,
  request: RehearsalRequest,
): Promise<RehearsalView["instances"] | undefined> {
  let view: RehearsalView;
  try {
    const body = { ...request, withinMs: foretellMsMax };
    view = await withAgent(it, flags, (client) => client.call("rehearse", { body }));
  } catch (error) {
    if (error instanceof ProblemsError) return undefined;
    throw error;
  }
  const timeouts = view.problems.filter(({ code }) => code === "AGENT_REHEARSAL_LONG");
  await printProblems(it, timeouts);
  if (view.instances.length === 0) return timeouts.length > 0 ? undefined : [];
  const columnsMax = it.stderr.isTerminal ? columnsOf(it, it.stderr) : Infinity;
  const text = formatRehearsal(title, view, painter(it, it.stderr), columnsMax);
  it.stderr.write(`${text}\n`);
  return view.instances;
}

function nameOf({ ref, instance }: RehearsalView["instances"][number]): string {
  return `${formatServiceRef(ref)}/${instance}`;
}

function refuseNothing({ lose, drain, add, template, input, inputs }: RehearseFlags): void {
  if (!lose && !drain && !add && template === undefined) {
    fail("CLI_USAGE", {
      what: "There is nothing to rehearse",
      fix: "Give --lose HOST, --drain HOST, --add HOST or --template TEMPLATE",
    });
  }
  if (template !== undefined || !input && inputs === undefined) return;
  fail("CLI_USAGE", {
    what: "Cannot use inputs without --template",
    fix: "Add --template TEMPLATE",
  });
}

/** Builds the simulated deploy request for `--template`. The service is named after the template's file or folder. */
async function serviceOf(
  it: Surroundings,
  flags: RehearseFlags,
  template: string,
): Promise<SourcedRequest> {
  const [file = ""] = template.split("/").filter((part) => part !== "" && part !== ".").slice(-1);
  const name = file.replace(/\.(ya?ml|csar|zip|tar|tgz|tar\.gz)$/i, "").toLowerCase()
    .replaceAll(/[^a-z0-9-]+/g, "-").replaceAll(/^-+|-+$/g, "");
  const ref = {
    namespace: flags.namespace ?? defaultNamespace,
    service: isDnsLabel(name) ? name : "template",
  };
  return await buildRequest(it, ref, template, flags);
}

async function fetchRehearsal(
  it: Surroundings,
  flags: RehearseFlags,
  body: RehearsalRequest,
  sourced: SourcedRequest | undefined,
): Promise<RehearsalView> {
  const source = sourced?.source;
  const call = (client: Parameters<Parameters<typeof withAgent>[2]>[0]) =>
    client.call("rehearse", { body });
  const view = await withSources(it, flags, source, call).catch(tellOlder("rehearse"));
  await printProblems(it, view.problems.map((each) => source ? source.atHome(each) : each));
  return view;
}

/** Returns 1 if an instance cannot be placed, or if a host lacks something that an instance requires. */
function exitCodeFor(views: readonly RehearsalView[]): number {
  const isFailed = ({ instances, problems }: RehearsalView) =>
    instances.some(isWaiting) || hasErrors(problems);
  return views.some(isFailed) ? exitCodes.failed : exitCodes.ok;
}

/** The simulated result of losing one host. */
interface HostLoss {
  readonly host: string;
  readonly view: RehearsalView;
}

async function rehearseEach(
  it: Surroundings,
  flags: RehearseFlags,
  request: RehearsalRequest,
  sourced: SourcedRequest | undefined,
): Promise<number> {
  const { lose = [] } = request;
  const hosts: readonly HostView[] = await withAgent(
    it,
    flags,
    (client) => client.call("hosts", {}),
  );
  const losses: HostLoss[] = [];
  for (const { name, liveness } of hosts) {
    if (liveness !== "alive" || lose.includes(name)) continue;
    const body = { ...request, lose: [...lose, name] };
    const view = await fetchRehearsal(it, flags, body, sourced);
    if (hasErrors(view.problems) && view.hosts.length === 0) return exitCodeOf(view.problems);
    losses.push({ host: name, view });
  }
  await printRows(it, flags.output, losses, lossListing);
  return exitCodeFor(losses.map(({ view }) => view));
}

const lossListing: Listing<HostLoss> = {
  plural: "hosts that are up",
  name: ({ host }) => host,
  columns: [
    { title: "WITHOUT", of: ({ host }) => host },
    {
      title: "MOVE",
      of: ({ view }) => String(view.instances.filter((each) => !isWaiting(each)).length),
    },
    { title: "AWAY AT MOST", of: ({ view }) => longestAway(view) },
    {
      title: "FIND NO PLACE",
      of: ({ view }) => view.instances.filter(isWaiting).map(nameOf).join(", "),
    },
  ],
};

function longestAway({ instances }: RehearsalView): string {
  const [longest] = [...instances].sort((a, b) => (b.awayMs ?? Infinity) - (a.awayMs ?? Infinity));
  return longest ? formatAway(longest) : "";
}
