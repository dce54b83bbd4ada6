import type { Gauges } from "../../../../ports/mod.ts";
import {
  counter,
  counterBy,
  gauge,
  type MetricFamily,
  type MetricSample,
} from "../../../runtime/context/metric_family.ts";
import type { Counters, Histogram } from "../../../runtime/context/counters.ts";
import type { HostLoad } from "../../../runtime/members/host_load.ts";

/** The inputs of the local metrics. None requires shared storage. */
export interface OwnFacts {
  readonly version: string;
  readonly isIsolated: boolean;
  readonly tallies: Counters;
  readonly load?: HostLoad;
  readonly gauges?: Pick<Gauges, "self">;
}

/** Every result is exported from the start, even at 0, so that Prometheus sees the first failure as an increase. */
const jobResults = ["succeeded", "failed", "canceled", "interrupted"];

/** Returns the metrics of this agent alone. Summing a counter over all agents gives the cluster total. */
export function localMetrics(facts: OwnFacts): MetricFamily[] {
  const { isIsolated, tallies, version } = facts;
  const { events, jobRuns } = tallies;
  return [
    {
      name: "khutulun_build",
      kind: "info",
      help: "Version of the agent",
      samples: [{ suffix: "_info", labels: { version }, value: 1 }],
    },
    ...processMetrics(facts),
    gauge({
      name: "khutulun_isolated",
      help: "1 while the shared state does not answer this host, and nothing is started on it",
    }, Number(isIsolated)),
    ...loadMetrics(facts),
    counter({
      name: "khutulun_instance_restarts",
      help: "Instances of this host that were started again because they had failed",
    }, events.of("restarted")),
    counter({
      name: "khutulun_failovers",
      help: "Services whose instances this agent moved away from hosts that were down",
    }, events.of("failed-over")),
    counter({
      name: "khutulun_deploys",
      help: "Services that this agent deployed or changed on request",
    }, events.of("deployed")),
    counterBy(
      { name: "khutulun_job_runs", help: "Runs of jobs that have ended on this host" },
      "result",
      Object.fromEntries(jobResults.map((result) => [result, jobRuns.of(result)])),
    ),
    ...stateMetrics(tallies),
    ...pluginMetrics(tallies),
    ...controllerMetrics(tallies),
  ];
}

/** The standard process metrics of Prometheus client libraries. */
function processMetrics({ gauges }: OwnFacts): MetricFamily[] {
  if (gauges === undefined) return [];
  const { cpuSeconds, residentBytes, startedSeconds } = gauges.self();
  return [
    counter({
      name: "process_cpu_seconds",
      unit: "seconds",
      help: "Processor time that the agent has used",
    }, cpuSeconds),
    gauge({
      name: "process_resident_memory_bytes",
      unit: "bytes",
      help: "Resident memory of the agent",
    }, residentBytes),
    gauge({
      name: "process_start_time_seconds",
      unit: "seconds",
      help: "When the agent started, in seconds since 1970",
    }, startedSeconds),
  ];
}

function loadMetrics({ load }: OwnFacts): MetricFamily[] {
  if (load === undefined) return [];
  const ratio = (part: string, help: string, value: number) =>
    gauge({ name: `khutulun_host_${part}_usage_ratio`, unit: "ratio", help }, value);
  return [
    ratio("cpu", "Use of all processors of this host in the last ten seconds", load.cpu),
    ratio("memory", "Memory of this host that programs cannot get", load.memory),
    ratio("disk", "Use of the fullest local disk that Khutulun or a service uses", load.disk),
  ];
}

function stateMetrics({ stateWrites, stateWritesFailed }: Counters): MetricFamily[] {
  return [
    {
      name: "khutulun_state_write_duration_seconds",
      kind: "histogram",
      unit: "seconds",
      help:
        "How long the shared state took for a small file that this host writes every two seconds",
      samples: histogram(stateWrites),
    },
    counter({
      name: "khutulun_state_write_failures",
      help: "How often the shared state did not take that file",
    }, stateWritesFailed),
  ];
}

function pluginMetrics({ pluginCalls, pluginFailures, pluginMs }: Counters): MetricFamily[] {
  const plugins = pluginCalls.names();
  if (plugins.length === 0) return [];
  return [
    {
      name: "khutulun_plugin_call_duration_seconds",
      kind: "summary",
      unit: "seconds",
      help: "Calls of plugins on this host, and how long they took",
      samples: plugins.flatMap((plugin) => [
        { suffix: "_sum", labels: { plugin }, value: pluginMs.of(plugin) / 1_000 },
        { suffix: "_count", labels: { plugin }, value: pluginCalls.of(plugin) },
      ]),
    },
    counterBy(
      { name: "khutulun_plugin_call_failures", help: "Calls of plugins that failed on this host" },
      "plugin",
      Object.fromEntries(plugins.map((plugin) => [plugin, pluginFailures.of(plugin)])),
    ),
  ];
}

/** Returns the samples of a histogram with cumulative buckets. */
function histogram(durations: Histogram): MetricSample[] {
  const totals = durations.totals();
  return [
    ...totals.map((value, at) => ({
      suffix: "_bucket",
      labels: { le: boundText(durations.boundsMs[at]) },
      value,
    })),
    { suffix: "_sum", value: durations.sumMs / 1_000 },
    { suffix: "_count", value: totals.at(-1)! },
  ];
}

/** Formats a bucket bound in seconds, with the decimal point that OpenMetrics requires. */
function boundText(boundMs: number | undefined): string {
  if (boundMs === undefined) return "+Inf";
  const text = String(boundMs / 1_000);
  return text.includes(".") ? text : `${text}.0`;
}

function controllerMetrics({ controllerRuns, controllerFailures }: Counters): MetricFamily[] {
  const names = [...controllerFailures.names(), "other"];
  return [
    counter({
      name: "khutulun_controller_runs",
      help: "Runs of the agent's background controllers",
    }, controllerRuns),
    counterBy(
      { name: "khutulun_controller_failures", help: "Runs of background controllers that failed" },
      "controller",
      Object.fromEntries(names.map((name) => [name, controllerFailures.of(name)])),
    ),
  ];
}
