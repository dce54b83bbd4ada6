/** Gathers the facts of a bug report. Each part can fail separately, because the cluster is probably broken. */
import { type AnswerOf, type Client, ProblemsError } from "../../api/mod.ts";
import {
  hiddenValue,
  mapConcurrently,
  type Problem,
  problem,
  redactedText,
  textsIn,
  toProblem,
} from "../../base/mod.ts";
import { type AgentFlags, withAgentNow } from "../client/with_agent.ts";
import type { CliEnvironment } from "../environment.ts";
import { readAgentLog } from "./agent_log.ts";

export interface Part<Value> {
  readonly value?: Value;
  /** Why the value is missing. */
  readonly problem?: Problem;
}

export interface ReportFacts {
  readonly machine: Part<readonly string[]>;
  readonly status: Part<AnswerOf<"status">>;
  readonly checks: Part<AnswerOf<"doctor">>;
  readonly hosts: Part<AnswerOf<"hosts">>;
  readonly services: Part<AnswerOf<"services">>;
  readonly instances: Part<AnswerOf<"instances">>;
  readonly events: Part<AnswerOf<"events">>;
  readonly log: Part<readonly string[]>;
  /** The input values of all retained requests that the caller may read. */
  readonly inputValues: readonly string[];
  /** Whether a value is missing from `inputValues`, because it is secret, hidden from the caller or unreadable. */
  readonly hasUnknownInputs: boolean;
}

const eventsMax = 1_000;
const requestsMax = 8;
const answerTimeoutSeconds = 60;

export async function gatherFacts(env: CliEnvironment, flags: AgentFlags): Promise<ReportFacts> {
  const signal = AbortSignal.timeout(answerTimeoutSeconds * 1_000);
  const ask = <Value>(call: (client: Client) => Promise<Value>): Promise<Part<Value>> =>
    partOf(withAgentNow(env, flags, call), signal);
  const readServices = async (): Promise<
    Pick<ReportFacts, "services" | "inputValues" | "hasUnknownInputs">
  > => {
    const services = await ask((client) => client.call("services", { query: {} }, signal));
    const histories = await mapConcurrently(services.value ?? [], requestsMax, ({ ref }) => {
      const path = { namespace: ref.namespace, name: ref.service };
      return ask((client) => client.call("history", { path }, signal));
    });
    const requests = histories.flatMap(({ value }) => value ?? []);
    const inputValues = requests.flatMap(({ inputs }) => textsIn(inputs));
    const hasUnknownInputs = [services, ...histories].some((part) => part.problem) ||
      inputValues.some((value) => value === hiddenValue || value.includes(redactedText));
    return { services, inputValues, hasUnknownInputs };
  };
  const [status, checks, hosts, instances, events, services, log] = await Promise.all([
    ask((client) => client.call("status", {}, signal)),
    ask((client) => client.call("doctor", {}, signal)),
    ask((client) => client.call("hosts", {}, signal)),
    ask((client) => client.call("instances", { query: {} }, signal)),
    ask((client) => client.call("events", { query: { limit: eventsMax } }, signal)),
    readServices(),
    readLog(env, flags),
  ]);
  return {
    machine: await partOf(describeMachine(env)),
    status,
    checks,
    hosts,
    instances,
    events,
    log,
    ...services,
  };
}

/** Returns the name, the kernel and the distribution, which only a running agent would report. */
async function describeMachine({ files }: CliEnvironment): Promise<string[]> {
  const lines: string[] = [];
  for (
    const path of ["/proc/sys/kernel/hostname", "/proc/sys/kernel/osrelease", "/etc/os-release"]
  ) {
    if (!await files.stat(path)) continue;
    const text = new TextDecoder().decode(await files.read(path));
    lines.push(/^PRETTY_NAME="?([^"\n]*)/m.exec(text)?.[1] ?? text.split("\n")[0]);
  }
  return lines;
}

/** This machine's journal belongs to another agent if the command uses a context or a root. */
async function readLog(env: CliEnvironment, { root }: AgentFlags): Promise<ReportFacts["log"]> {
  const isRemote = (env.context ?? env.selectedContext(root)) !== undefined;
  if (!isRemote && !(root ?? env.variable("KHUTULUN_ROOT"))) return await partOf(readAgentLog(env));
  return {
    problem: problem("CLI_FILE", {
      what: "Cannot read the agent's log",
      why: isRemote
        ? "Only a command on the agent's host can read its journal"
        : "An agent with its own root directory does not run as khutulun.service",
    }),
  };
}

async function partOf<Value>(reading: Promise<Value>, signal?: AbortSignal): Promise<Part<Value>> {
  try {
    return { value: await reading };
  } catch (error) {
    if (signal?.aborted) {
      const what = `The agent did not answer within ${answerTimeoutSeconds} seconds`;
      return { problem: problem("API_AGENT_NOT_RUNNING", { what }) };
    }
    return {
      problem: error instanceof ProblemsError
        ? error.problems[0]
        : toProblem(error, "gather the report"),
    };
  }
}
