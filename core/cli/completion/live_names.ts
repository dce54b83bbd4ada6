import { formatServiceRef } from "../../base/mod.ts";
import { type Client, type DataView, typeKinds } from "../../api/mod.ts";
import type { CliContext } from "../command.ts";
import { parseRef } from "../flags.ts";
import { withAgentNow } from "../with_agent.ts";

/** Completion must feel instant, so a slower agent is treated as unreachable. */
const answerMsMax = 1_000;

/** Options that take a value, so that completion does not mistake the value for a positional argument. */
const valued = new Set([
  ...["-n", "--namespace", "--root", "-o", "--output", "--lines", "--since", "--timeout", "--to"],
  ...["--copy", "--from", "--older-than", "--kind", "-k"],
]);

/** Completion candidates. The argument parser filters them by the typed prefix. */
type Proposed = Promise<readonly string[]>;

/** Completes service names, as `NAME` or `NAMESPACE/NAME`. */
export function serviceNames(this: CliContext): Proposed {
  return asked(this, async (client, signal) => {
    const query = { namespace: optionOf(this, "namespace", "n") };
    return (await client.call("services", { query }, signal)).map((each) =>
      formatServiceRef(each.ref)
    );
  });
}

/** Completes the instances of the service named earlier on the command line. */
export function instanceNames(this: CliContext): Proposed {
  const [service] = argumentsOf(this);
  return asked(this, async (client, signal) => {
    const query = parseRef(service, optionOf(this, "namespace", "n"));
    return (await client.call("instances", { query }, signal)).map((each) => each.id);
  });
}

/** Completes the jobs of the service named earlier on the command line. */
export function jobNames(this: CliContext): Proposed {
  const [service] = argumentsOf(this);
  return asked(this, async (client, signal) => {
    const query = parseRef(service, optionOf(this, "namespace", "n"));
    return (await client.call("jobs", { query }, signal)).map((each) => each.job);
  });
}

/** Completes a service as the first argument, and its instances after that. */
export function serviceAndInstanceNames(this: CliContext): Proposed {
  const names = argumentsOf(this).length === 0 ? serviceNames : instanceNames;
  return names.call(this);
}

/** Completes a service, then one instance. The remaining arguments are a command and are not completed. */
export function serviceAndOneInstanceName(this: CliContext): Proposed {
  return argumentsOf(this).length > 1 ? Promise.resolve([]) : serviceAndInstanceNames.call(this);
}

/** Completes the argument of `why`: any service or instance. */
export async function subjectNames(this: CliContext): Proposed {
  const instances = await asked(this, async (client, signal) => {
    const query = { namespace: optionOf(this, "namespace", "n") };
    return (await client.call("instances", { query }, signal)).map((each) => each.id);
  });
  return [...await serviceNames.call(this), ...instances];
}

/** Completes the outputs of the service named earlier on the command line. */
export function outputNames(this: CliContext): Proposed {
  const [service] = argumentsOf(this);
  return asked(this, async (client, signal) => {
    const ref = parseRef(service, optionOf(this, "namespace", "n"));
    const path = { namespace: ref.namespace, name: ref.service };
    return Object.keys(await client.call("outputs", { path }, signal));
  });
}

/** Completes the run ids of the service named earlier on the command line. */
export function runNames(this: CliContext): Proposed {
  const [service] = argumentsOf(this);
  return asked(this, async (client, signal) => {
    const ref = parseRef(service, optionOf(this, "namespace", "n"));
    const path = { namespace: ref.namespace, name: ref.service };
    return (await client.call("runs", { path }, signal)).map(({ id }) => id);
  });
}

/** Completes the arguments of `service run`: a service, an operation (no candidates), then instances. */
export function runnableNames(this: CliContext): Proposed {
  return argumentsOf(this).length === 1 ? Promise.resolve([]) : serviceAndInstanceNames.call(this);
}

/** Completes the generations of the service named earlier on the command line. */
export function generationNames(this: CliContext): Proposed {
  const [service] = argumentsOf(this);
  return asked(this, async (client, signal) => {
    const ref = parseRef(service, optionOf(this, "namespace", "n"));
    const path = { namespace: ref.namespace, name: ref.service };
    return (await client.call("service", { path }, signal)).history.map((each) =>
      String(each.generation)
    );
  });
}

/** Completes type names from the registered profiles, filtered by `--kind` if it is given. */
export function typeNames(this: CliContext): Proposed {
  return asked(this, async (client, signal) => {
    const wanted = optionOf(this, "kind", "k");
    const kind = typeKinds.find((each) => each === wanted);
    const query = { namespace: optionOf(this, "namespace", "n"), kind };
    return (await client.call("types", { query }, signal)).map((each) => each.name);
  });
}

/** Completes services that have data, including deleted services. */
export function dataServiceNames(this: CliContext): Proposed {
  return asked(this, async (client, signal) => {
    const query = { namespace: optionOf(this, "namespace", "n") };
    const rows = await client.call("data", { query }, signal);
    return [...new Set(rows.map((each) => formatServiceRef(each.ref)))];
  });
}

/** Completes the set-aside directories of the service named earlier on the command line. */
export async function copiedDirectoryNames(this: CliContext): Proposed {
  return [...new Set((await copiesOf(this)).map((each) => each.directory))];
}

/** Completes the directories in use by the service named earlier on the command line. */
export function usedDirectoryNames(this: CliContext): Proposed {
  const [service] = argumentsOf(this);
  return asked(this, async (client, signal) => {
    const query = parseRef(service, optionOf(this, "namespace", "n"));
    const rows = await client.call("data", { query }, signal);
    return rows.filter(({ state }) => state === "used").map((each) => each.directory);
  });
}

/** Completes the ids of set-aside copies for the service and directory named earlier on the command line. */
export async function copyNames(this: CliContext): Proposed {
  const [, directory] = argumentsOf(this);
  return (await copiesOf(this)).filter((each) => [undefined, each.directory].includes(directory))
    .map((each) => each.copy!);
}

function copiesOf(context: CliContext): Promise<readonly DataView[]> {
  const [service] = argumentsOf(context);
  return asked(context, async (client, signal) => {
    const namespace = optionOf(context, "namespace", "n");
    const query = service === undefined ? { namespace } : parseRef(service, namespace);
    const rows = await client.call("data", { query }, signal);
    return rows.filter((each) => each.copy !== undefined);
  });
}

export function hostNames(this: CliContext): Proposed {
  return asked(
    this,
    async (client, signal) => (await client.call("hosts", {}, signal)).map((each) => each.name),
  );
}

export function namespaceNames(this: CliContext): Proposed {
  return asked(
    this,
    async (client, signal) =>
      (await client.call("namespaces", {}, signal)).map((each) => each.name),
  );
}

/** Returns a completer for the registered packages of one kind. */
export function packageNames(kind: "template" | "profile" | "plugin") {
  return function (this: CliContext): Proposed {
    return asked(this, async (client, signal) => {
      const query = { namespace: optionOf(this, "namespace", "n") };
      return (await client.call("packages", { path: { kind }, query }, signal)).map((each) =>
        each.name
      );
    });
  };
}

/** Fetches completion candidates from the agent. Any failure, including a timeout, yields no candidates. */
async function asked<T = string>(
  context: CliContext,
  ask: (client: Client, signal: AbortSignal) => Promise<readonly T[]>,
): Promise<readonly T[]> {
  const ending = new AbortController();
  const timer = setTimeout(() => ending.abort(), answerMsMax);
  try {
    const flags = { root: optionOf(context, "root") };
    return await withAgentNow(context.surroundings, flags, (client) => ask(client, ending.signal));
  } catch {
    return [];
  } finally {
    clearTimeout(timer);
  }
}

/** Returns the value of an option in the words typed so far. */
function optionOf({ typed = [] }: CliContext, name: string, alias?: string): string | undefined {
  for (const [at, word] of typed.entries()) {
    if (word.startsWith(`--${name}=`)) return word.slice(name.length + 3);
    if (word === `--${name}` || word === `-${alias}`) return typed[at + 1];
  }
  return undefined;
}

/** Returns the positional arguments typed so far, without the command's name and without options. */
function argumentsOf({ typed = [] }: CliContext): string[] {
  const words: string[] = [];
  for (let at = 0; at < typed.length; at++) {
    if (valued.has(typed[at])) at++;
    else if (!typed[at].startsWith("-")) words.push(typed[at]);
  }
  return words.slice(2);
}
