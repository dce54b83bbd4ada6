import type { MetricFamily } from "../../agent/mod.ts";

/** The metrics exposition format: OpenMetrics, or the older Prometheus text format. */
export type MetricsForm = "openmetrics" | "prometheus";

const mediaTypes: Readonly<Record<MetricsForm, string>> = {
  openmetrics: "application/openmetrics-text; version=1.0.0; charset=utf-8",
  prometheus: "text/plain; version=0.0.4; charset=utf-8",
};

/** Returns metrics in the format that the `Accept` header requests. */
export function metricsResponse(
  families: readonly MetricFamily[],
  accept: string | undefined,
): Response {
  const form = accept?.includes("application/openmetrics-text") ? "openmetrics" : "prometheus";
  return new Response(writeMetrics(families, form), {
    headers: { "content-type": mediaTypes[form] },
  });
}

export function writeMetrics(families: readonly MetricFamily[], form: MetricsForm): string {
  const text = families.map((family) => writeFamily(family, form)).join("");
  return form === "openmetrics" ? `${text}# EOF\n` : text;
}

function writeFamily({ help, kind, name, samples, unit }: MetricFamily, form: MetricsForm): string {
  const isOpen = form === "openmetrics";
  // The Prometheus format has no families, so its metadata uses the sample name.
  const suffix = isOpen ? "" : kind === "counter" ? "_total" : kind === "info" ? "_info" : "";
  const about = `${name}${suffix}`;
  return [
    `# TYPE ${about} ${kind === "info" && !isOpen ? "gauge" : kind}`,
    ...(isOpen && unit ? [`# UNIT ${about} ${unit}`] : []),
    `# HELP ${about} ${isOpen ? escapeValue(help) : escapeHelp(help)}`,
    ...samples.map(({ labels = {}, suffix = "", value }) =>
      `${name}${suffix}${writeLabels(labels)} ${writeNumber(value)}`
    ),
    "",
  ].join("\n");
}

function writeLabels(labels: Readonly<Record<string, string>>): string {
  const written = Object.entries(labels).map(([name, value]) => `${name}="${escapeValue(value)}"`);
  return written.length > 0 ? `{${written.join(",")}}` : "";
}

function escapeHelp(text: string): string {
  return text.replaceAll("\\", "\\\\").replaceAll("\n", "\\n");
}

function escapeValue(text: string): string {
  return escapeHelp(text).replaceAll('"', '\\"');
}

function writeNumber(value: number): string {
  if (Number.isFinite(value)) return String(value);
  return Number.isNaN(value) ? "NaN" : value > 0 ? "+Inf" : "-Inf";
}
