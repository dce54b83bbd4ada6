/** The reference of metrics. The agent defines a metric where it measures it, so the page scrapes a simulated agent. */
import type { MetricFamily } from "../../../core/agent/mod.ts";
import type { Gauges } from "../../../core/ports/mod.ts";
import { SimulatedHost } from "../../../tests/support/simulation/simulated_host.ts";
import { deployHello } from "../../../tests/support/simulation/simulated_service.ts";
import { type Block, heading, type Page, paragraphs } from "./page.ts";

const suffixes: Partial<Record<MetricFamily["kind"], string>> = {
  counter: "_total",
  info: "_info",
};

/** The labels of the metrics for which the simulated service, without units, backups or certificates, has no samples. */
const unsampledLabels: Readonly<Record<string, readonly string[]>> = {
  khutulun_program_cpu_seconds: ["namespace", "service", "replica"],
  khutulun_program_memory_bytes: ["namespace", "service", "replica"],
  khutulun_program_restarts: ["namespace", "service", "replica"],
  khutulun_directory_size_bytes: ["namespace", "service", "replica"],
  khutulun_backup_age_seconds: ["namespace", "service", "directory", "policy"],
  khutulun_service_certificate_expiry_timestamp_seconds: ["namespace", "service", "node"],
};

/** The labels with a fixed set of values, all of which are always exported. */
const enumeratedLabels: readonly string[] = ["state", "phase", "liveness", "result"];

export async function metricsPage(): Promise<Page> {
  const { always, perService } = await scrape();
  const isCluster = ({ name }: MetricFamily) => name.startsWith("khutulun_cluster_");
  const list = (families: readonly MetricFamily[]) => families.flatMap(metricBlocks);
  return {
    path: "metrics",
    title: "Metrics",
    blocks: [
      ...paragraphs(
        "Every agent serves these metrics at `GET /metrics`, in the Prometheus format.",
      ),
      heading("Metrics of a host"),
      ...list(always.filter((each) => !isCluster(each))),
      heading("Metrics of the cluster"),
      ...paragraphs(
        "Every agent reports the same values. An agent omits these metrics while it cannot reach " +
          "shared storage.",
      ),
      ...list(always.filter(isCluster)),
      heading("Metrics of each service"),
      ...paragraphs("An agent adds these metrics for `GET /metrics?services=true`."),
      ...list(perService),
    ],
  };
}

/** A simulated host with gauges, without which an agent omits the metrics of its load and its process. */
class MeasuredHost extends SimulatedHost {
  override ports(): ReturnType<SimulatedHost["ports"]> {
    const usage = () => ({
      used: this.clock.monotonicMs(),
      total: 2 * this.clock.monotonicMs() + 1,
    });
    const gauges: Gauges = {
      processors: usage,
      memory: usage,
      disk: () => Promise.resolve(usage()),
      self: () => ({ cpuSeconds: 0, residentBytes: 0, startedSeconds: 0 }),
    };
    const parts = super.ports();
    return { ...parts, ports: { ...parts.ports, gauges } };
  }
}

async function scrape(): Promise<{ always: MetricFamily[]; perService: MetricFamily[] }> {
  const host = new MeasuredHost();
  await host.seed();
  const mounts = new TextEncoder().encode("20 1 8:1 / / rw - ext4 /dev/sda1 rw\n");
  host.machine.disk.makeDirectory("/proc/self", 0o755, true);
  host.machine.disk.writeNew("/proc/self/mountinfo", mounts, 0o444);
  const process = await host.start();
  await deployHello(host, process);
  await host.clock.advance(30_000); // Long enough for the first measurement of the load.
  const always = await host.clock.run(process.agent.handlers.metrics({}));
  const all = await host.clock.run(process.agent.handlers.metrics({ services: true }));
  await process.stop();
  const names = new Set(always.map(({ name }) => name));
  return { always, perService: all.filter(({ name }) => !names.has(name)) };
}

function metricBlocks({ name, kind, help, samples }: MetricFamily): Block[] {
  const sampled = new Set(samples.flatMap(({ labels = {} }) => Object.keys(labels)));
  const labels = (unsampledLabels[name] ?? [...sampled]).map((label) => {
    const values = samples.map(({ labels }) => labels?.[label]).join(", ");
    return `\`${label}\`${enumeratedLabels.includes(label) ? ` (${values})` : ""}`;
  });
  const labelText = labels.length > 0 ? ` Labels: ${labels.join(", ")}.` : "";
  return [
    heading(`${name}${suffixes[kind] ?? ""}`, 3),
    ...paragraphs(`${help}. Type: ${kind}.${labelText}`),
  ];
}
