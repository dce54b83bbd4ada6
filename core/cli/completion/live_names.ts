import { formatServiceRef } from "../../base/mod.ts";
import { type Client, type DataView, typeKinds } from "../../api/mod.ts";
import type { CliContext } from "../parser/command.ts";
import { parseRef } from "../parser/service_ref.ts";
import { contextNamespace } from "../client/context_namespace.ts";
import { withAgentNow } from "../client/with_agent.ts";

/** Completion must feel instant, so a slower agent is treated as unreachable. */
const timeoutMs = 1_000;

/** Options that take a value, so that completion does not mistake the value for a positional argument. */
const optionsWithValue = new Set([
  ...["-n", "--namespace", "--root", "-o", "--output", "--lines", "--since", "--timeout", "--to"],
  ...["--copy", "--from", "--older-than", "--kind", "-k"],
]);

/** Completion candidates. The argument parser filters them by the typed prefix. */
type Candidates = Promise<readonly string[]>;

/** Completes service names, as `NAME` or `NAMESPACE/NAME`. */
export function serviceNames(this: CliContext): Candidates {
  return fetchCandidates(this, async (client, signal, namespace) => {
    const query = { namespace };
    return (await client.call("services", { query }, signal)).map((each) =>
      formatServiceRef(each.ref)
    );
  });
}

/** Completes the instances of the service named earlier on the command line. */
export function instanceNames(this: CliContext): Candidates {
  const [service] = typedArguments(this);
  return fetchCandidates(this, async (client, signal, namespace) => {
    const query = parseRef(service, namespace);
    return (await client.call("instances", { query }, signal)).map((each) => each.id);
  });
}

/** Completes the jobs of the service named earlier on the command line. */
export function jobNames(this: CliContext): Candidates {
  const [service] = typedArguments(this);
  return fetchCandidates(this, async (client, signal, namespace) => {
    const query = parseRef(service, namespace);
    return (await client.call("jobs", { query }, signal)).map((each) => each.job);
  });
}

/** Completes a service as the first argument, and its instances after that. */
export function serviceAndInstanceNames(this: CliContext): Candidates {
  const names = typedArguments(this).length === 0 ? serviceNames : instanceNames;
  return names.call(this);
}

/** Completes a service, then one instance. The remaining arguments are a command and are not completed. */
export function serviceAndOneInstanceName(this: CliContext): Candidates {
  return typedArguments(this).length > 1 ? Promise.resolve([]) : serviceAndInstanceNames.call(this);
}

/** Completes the argument of `why`: any service or instance. */
export async function subjectNames(this: CliContext): Candidates {
  const instances = await fetchCandidates(this, async (client, signal, namespace) => {
    const query = { namespace };
    return (await client.call("instances", { query }, signal)).map((each) => each.id);
  });
  return [...await serviceNames.call(this), ...instances];
}

/** Completes the outputs of the service named earlier on the command line. */
export function outputNames(this: CliContext): Candidates {
  const [service] = typedArguments(this);
  return fetchCandidates(this, async (client, signal, namespace) => {
    const ref = parseRef(service, namespace);
    const path = { namespace: ref.namespace, name: ref.service };
    return Object.keys(await client.call("outputs", { path }, signal));
  });
}

/** Completes the run ids of the service named earlier on the command line. */
export function runNames(this: CliContext): Candidates {
  const [service] = typedArguments(this);
  return fetchCandidates(this, async (client, signal, namespace) => {
    const ref = parseRef(service, namespace);
    const path = { namespace: ref.namespace, name: ref.service };
    return (await client.call("runs", { path }, signal)).map(({ id }) => id);
  });
}

/** Completes the arguments of `service run`: a service, an operation (no candidates), then instances. */
export function runnableNames(this: CliContext): Candidates {
  return typedArguments(this).length === 1
    ? Promise.resolve([])
    : serviceAndInstanceNames.call(this);
}

/** Completes the generations of the service named earlier on the command line. */
export function generationNames(this: CliContext): Candidates {
  const [service] = typedArguments(this);
  return fetchCandidates(this, async (client, signal, namespace) => {
    const ref = parseRef(service, namespace);
    const path = { namespace: ref.namespace, name: ref.service };
    return (await client.call("service", { path }, signal)).history.map((each) =>
      String(each.generation)
    );
  });
}

/** Completes type names from the registered profiles, filtered by `--kind` if it is given. */
export function typeNames(this: CliContext): Candidates {
  return fetchCandidates(this, async (client, signal, namespace) => {
    const wanted = typedOption(this, "kind", "k");
    const kind = typeKinds.find((each) => each === wanted);
    const query = { namespace, kind };
    return (await client.call("types", { query }, signal)).map((each) => each.name);
  });
}

/** Completes services that have data, including deleted services. */
export function dataServiceNames(this: CliContext): Candidates {
  return fetchCandidates(this, async (client, signal, namespace) => {
    const query = { namespace };
    const rows = await client.call("data", { query }, signal);
    return [...new Set(rows.map((each) => formatServiceRef(each.ref)))];
  });
}

/** Completes the set-aside directories of the service named earlier on the command line. */
export async function copiedDirectoryNames(this: CliContext): Candidates {
  return [...new Set((await fetchCopies(this)).map((each) => each.directory))];
}

/** Completes the directories in use by the service named earlier on the command line. */
export function usedDirectoryNames(this: CliContext): Candidates {
  const [service] = typedArguments(this);
  return fetchCandidates(this, async (client, signal, namespace) => {
    const query = parseRef(service, namespace);
    const rows = await client.call("data", { query }, signal);
    return rows.filter(({ state }) => state === "used").map((each) => each.directory);
  });
}

/** Completes the ids of set-aside copies for the service and directory named earlier on the command line. */
export async function copyNames(this: CliContext): Candidates {
  const [, directory] = typedArguments(this);
  return (await fetchCopies(this)).filter((each) => [undefined, each.directory].includes(directory))
    .map((each) => each.copy!);
}

function fetchCopies(context: CliContext): Promise<readonly DataView[]> {
  const [service] = typedArguments(context);
  return fetchCandidates(context, async (client, signal, namespace) => {
    const query = service === undefined ? { namespace } : parseRef(service, namespace);
    const rows = await client.call("data", { query }, signal);
    return rows.filter((each) => each.copy !== undefined);
  });
}

export function hostNames(this: CliContext): Candidates {
  return fetchCandidates(
    this,
    async (client, signal) => (await client.call("hosts", {}, signal)).map((each) => each.name),
  );
}

export function namespaceNames(this: CliContext): Candidates {
  return fetchCandidates(
    this,
    async (client, signal) =>
      (await client.call("namespaces", {}, signal)).map((each) => each.name),
  );
}

/** Returns a completer for the registered packages of one kind. */
export function packageNames(kind: "template" | "profile" | "plugin") {
  return function (this: CliContext): Candidates {
    return fetchCandidates(this, async (client, signal) => {
      const query = { namespace: typedOption(this, "namespace", "n") };
      return (await client.call("packages", { path: { kind }, query }, signal)).map((each) =>
        each.name
      );
    });
  };
}

/** Completes the templates of the library, as `library/NAME`. */
export async function libraryNames(this: CliContext): Candidates {
  const { libraryTemplates } = await import("../files/library.ts");
  return (await libraryTemplates(this.env)).map(({ name }) => name);
}

/** Completes the templates that can be deployed by name: registered templates and the library. */
export async function templateNames(this: CliContext): Candidates {
  return [...await packageNames("template").call(this), ...await libraryNames.call(this)];
}

/** Fetches completion candidates from the agent. Any failure, including a timeout, yields no candidates. */
async function fetchCandidates<T = string>(
  context: CliContext,
  ask: (
    client: Client,
    signal: AbortSignal,
    namespace: string | undefined,
  ) => Promise<readonly T[]>,
): Promise<readonly T[]> {
  const controller = new AbortController();
  const timer = setTimeout(() => controller.abort(), timeoutMs);
  try {
    const flags = { root: typedOption(context, "root") };
    const namespace = typedOption(context, "namespace", "n") ??
      await contextNamespace(context.env, flags);
    return await withAgentNow(
      context.env,
      flags,
      (client) => ask(client, controller.signal, namespace),
    );
  } catch {
    return [];
  } finally {
    clearTimeout(timer);
  }
}

/** Returns the value of an option in the words typed so far. */
function typedOption({ typed = [] }: CliContext, name: string, alias?: string): string | undefined {
  for (const [at, word] of typed.entries()) {
    if (word.startsWith(`--${name}=`)) return word.slice(name.length + 3);
    if (word === `--${name}` || word === `-${alias}`) return typed[at + 1];
  }
  return undefined;
}

/** Returns the positional arguments typed so far, without the command's name and without options. */
function typedArguments({ typed = [] }: CliContext): string[] {
  const words: string[] = [];
  for (let at = 0; at < typed.length; at++) {
    if (optionsWithValue.has(typed[at])) at++;
    else if (!typed[at].startsWith("-")) words.push(typed[at]);
  }
  return words.slice(2);
}
