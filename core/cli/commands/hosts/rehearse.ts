import {
  defaultNamespace,
  fail,
  formatServiceRef,
  hasErrors,
  isDnsLabel,
} from "../../../base/mod.ts";
import {
  type AddedHost,
  exitCodeOf,
  type HostView,
  ProblemsError,
  type RehearsalRequest,
  type RehearsalView,
} from "../../../api/mod.ts";
import { exitCodes } from "../../exit_codes.ts";
import { isCompose } from "../../compose/find_compose.ts";
import { type ComposeProjectFlags, rejectComposeFlags } from "../../parser/compose_flags.ts";
import type { InputFlags, NamespaceFlags, OutputFlags } from "../../parser/flags.ts";
import { lineWidth, painter, tableColumnsMax } from "../../render/terminal/style.ts";
import { type Listing, printData, printRows } from "../../render/output.ts";
import { printProblems } from "../../render/problems.ts";
import { formatDowntime, formatRehearsal, isUnplaced, rehearsalTitle } from "./format_rehearsal.ts";
import {
  buildRequest,
  inputFilesOf,
  readInputs,
  type SourcedRequest,
} from "../../client/deploy_request.ts";
import type { CliEnvironment } from "../../environment.ts";
import { type AgentFlags, explainOldAgent, withAgent } from "../../client/with_agent.ts";
import { withSources } from "../../client/with_upload.ts";

/** The value of `--lose` that simulates the loss of every host, one at a time. */
const everyHost = "each";

export type RehearseFlags =
  & AgentFlags
  & NamespaceFlags
  & OutputFlags
  & InputFlags
  & ComposeProjectFlags
  & {
    readonly lose?: readonly string[];
    readonly drain?: readonly string[];
    readonly add?: readonly AddedHost[];
    readonly template?: string;
    readonly memory?: boolean;
    readonly ask?: boolean;
  };

export async function rehearse(env: CliEnvironment, flags: RehearseFlags): Promise<number> {
  const { lose = [], drain = [], add = [], template, memory, ask } = flags;
  checkFlags(flags);
  if (template === undefined) rejectComposeFlags(flags, template);
  const sourced = template === undefined ? undefined : await templateRequest(env, flags, template);
  const request: RehearsalRequest = {
    lose: lose.filter((each) => each !== everyHost),
    drain,
    add,
    ...(sourced && { service: { ref: sourced.ref, ...sourced.body } }),
    ...(memory && { memory }),
    ...(ask && { ask }),
  };
  if (lose.includes(everyHost)) return await rehearseEach(env, flags, request, sourced);
  const view = await fetchRehearsal(env, flags, request, sourced);
  if (hasErrors(view.problems) && view.hosts.length === 0) return exitCodeOf(view.problems);
  if (flags.output === "json" || flags.output === "yaml") await printData(env, flags.output, view);
  else if (flags.output === "name") {
    const waiting = view.instances.filter(isUnplaced);
    env.stdout.write(waiting.map((each) => `${nameOf(each)}\n`).join(""));
  } else {
    env.stdout.write(
      formatRehearsal(
        rehearsalTitle(request),
        view,
        painter(env, env.stdout),
        tableColumnsMax(env),
      ),
    );
  }
  return exitCodeFor([view]);
}

/** Time limit for a preview. After it, the host change proceeds without one. */
const previewTimeoutMs = 10_000;

/**
 * Before a command changes a host, prints the effect on instances to stderr. A failed preview, as with an older agent,
 * does not block the command. Returns the affected instances, or `undefined` if there is no preview.
 */
export async function printPreview(
  env: CliEnvironment,
  flags: AgentFlags,
  title: string,
  request: RehearsalRequest,
): Promise<RehearsalView["instances"] | undefined> {
  let view: RehearsalView;
  try {
    const body = { ...request, withinMs: previewTimeoutMs };
    view = await withAgent(env, flags, (client) => client.call("rehearse", { body }));
  } catch (error) {
    if (error instanceof ProblemsError) return undefined;
    throw error;
  }
  const timeouts = view.problems.filter(({ code }) => code === "AGENT_REHEARSAL_LONG");
  await printProblems(env, timeouts);
  if (view.instances.length === 0) return timeouts.length > 0 ? undefined : [];
  const columnsMax = env.stderr.isTerminal ? lineWidth(env, env.stderr) : Infinity;
  const text = formatRehearsal(title, view, painter(env, env.stderr), columnsMax);
  env.stderr.write(`${text}\n`);
  return view.instances;
}

function nameOf({ ref, instance }: RehearsalView["instances"][number]): string {
  return `${formatServiceRef(ref)}/${instance}`;
}

function checkFlags({ lose, drain, add, template, input, inputs }: RehearseFlags): void {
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

/** Builds the simulated deploy request for `--template`. The service is named after the template's file or folder, or after the compose project. */
async function templateRequest(
  env: CliEnvironment,
  flags: RehearseFlags,
  template: string,
): Promise<SourcedRequest> {
  const namespace = flags.namespace ?? defaultNamespace;
  if (await isCompose(env, template)) {
    const { composeRequest } = await import("../../compose/upload_compose.ts");
    const variables = await readInputs(env, flags);
    const options = { ...flags, variables, inputFiles: inputFilesOf(flags) };
    const request = await composeRequest(env, { namespace }, template, options);
    await printProblems(
      env,
      request.compose.problems.filter((each) => each.severity === "warning"),
    );
    // Placement does not depend on passwords, so they are not sent.
    return { ...request, body: { ...request.body, secrets: undefined } };
  }
  // A rehearsal sends no secrets, so `--env-file` has no meaning for a template.
  rejectComposeFlags(flags, template);
  const [file = ""] = template.split("/").filter((part) => part !== "" && part !== ".").slice(-1);
  const name = file.replace(/\.(ya?ml|csar|zip|tar|tgz|tar\.gz)$/i, "").toLowerCase()
    .replaceAll(/[^a-z0-9-]+/g, "-").replaceAll(/^-+|-+$/g, "");
  const ref = {
    namespace,
    service: isDnsLabel(name) ? name : "template",
  };
  return await buildRequest(env, ref, template, flags);
}

async function fetchRehearsal(
  env: CliEnvironment,
  flags: RehearseFlags,
  body: RehearsalRequest,
  sourced: SourcedRequest | undefined,
): Promise<RehearsalView> {
  const source = sourced?.source;
  const call = (client: Parameters<Parameters<typeof withAgent>[2]>[0]) =>
    client.call("rehearse", { body });
  const view = await withSources(env, flags, sourced, call).catch(explainOldAgent("rehearse"));
  await printProblems(env, view.problems.map((each) => source ? source.toLocalPaths(each) : each));
  return view;
}

/** Returns 1 if an instance cannot be placed, or if a host lacks something that an instance requires. */
function exitCodeFor(views: readonly RehearsalView[]): number {
  const isFailed = ({ instances, problems }: RehearsalView) =>
    instances.some(isUnplaced) || hasErrors(problems);
  return views.some(isFailed) ? exitCodes.failed : exitCodes.ok;
}

/** The simulated result of losing one host. */
interface HostLoss {
  readonly host: string;
  readonly view: RehearsalView;
}

async function rehearseEach(
  env: CliEnvironment,
  flags: RehearseFlags,
  request: RehearsalRequest,
  sourced: SourcedRequest | undefined,
): Promise<number> {
  const { lose = [] } = request;
  const hosts: readonly HostView[] = await withAgent(
    env,
    flags,
    (client) => client.call("hosts", {}),
  );
  const losses: HostLoss[] = [];
  for (const { name, liveness } of hosts) {
    if (liveness !== "alive" || lose.includes(name)) continue;
    const body = { ...request, lose: [...lose, name] };
    const view = await fetchRehearsal(env, flags, body, sourced);
    if (hasErrors(view.problems) && view.hosts.length === 0) return exitCodeOf(view.problems);
    losses.push({ host: name, view });
  }
  await printRows(env, flags.output, losses, lossListing);
  return exitCodeFor(losses.map(({ view }) => view));
}

const lossListing: Listing<HostLoss> = {
  plural: "hosts that are up",
  name: ({ host }) => host,
  columns: [
    { title: "WITHOUT", of: ({ host }) => host },
    {
      title: "MOVE",
      of: ({ view }) => String(view.instances.filter((each) => !isUnplaced(each)).length),
    },
    { title: "MAX DOWNTIME", of: ({ view }) => longestDowntime(view) },
    {
      title: "CANNOT BE PLACED",
      of: ({ view }) => view.instances.filter(isUnplaced).map(nameOf).join(", "),
    },
  ],
};

function longestDowntime({ instances }: RehearsalView): string {
  const [longest] = [...instances].sort((a, b) => (b.awayMs ?? Infinity) - (a.awayMs ?? Infinity));
  return longest ? formatDowntime(longest) : "";
}
