import assert from "node:assert/strict";
import type { MetricFamily } from "../../agent/mod.ts";
import { metricsResponse, writeMetrics } from "./metrics_text.ts";

const families: readonly MetricFamily[] = [
  {
    name: "up_seconds",
    kind: "counter",
    unit: "seconds",
    help: 'A "quoted" word\\path\nand a line',
    samples: [{
      suffix: "_total",
      labels: { name: 'a"b\\c\nd', other: "é {},=" },
      value: 1.5,
    }],
  },
  {
    name: "build",
    kind: "info",
    help: "Version",
    samples: [{ suffix: "_info", labels: { version: "1" }, value: 1 }],
  },
  {
    name: "size",
    kind: "gauge",
    help: "Size",
    samples: [NaN, Infinity, -Infinity, 1e21].map((value) => ({ value })),
  },
];

const numbers = "size NaN\nsize +Inf\nsize -Inf\nsize 1e+21\n";
const first = 'up_seconds_total{name="a\\"b\\\\c\\nd",other="é {},="} 1.5\n';

Deno.test("writeMetrics() writes OpenMetrics with family names, units and an EOF marker", () => {
  assert.equal(
    writeMetrics(families, "openmetrics"),
    "# TYPE up_seconds counter\n# UNIT up_seconds seconds\n" +
      `# HELP up_seconds A \\"quoted\\" word\\\\path\\nand a line\n${first}` +
      '# TYPE build info\n# HELP build Version\nbuild_info{version="1"} 1\n' +
      `# TYPE size gauge\n# HELP size Size\n${numbers}# EOF\n`,
  );
});

Deno.test("writeMetrics() uses sample names in the metadata of the Prometheus format", () => {
  assert.equal(
    writeMetrics(families, "prometheus"),
    "# TYPE up_seconds_total counter\n" +
      `# HELP up_seconds_total A "quoted" word\\\\path\\nand a line\n${first}` +
      '# TYPE build_info gauge\n# HELP build_info Version\nbuild_info{version="1"} 1\n' +
      `# TYPE size gauge\n# HELP size Size\n${numbers}`,
  );
});

Deno.test("metricsResponse() uses OpenMetrics if requested, and the Prometheus format otherwise", () => {
  const prometheus = "application/openmetrics-text;version=1.0.0,text/plain;version=0.0.4;q=0.5";
  const typeOf = (accept?: string) => metricsResponse([], accept).headers.get("content-type");
  assert.match(typeOf(prometheus)!, /^application\/openmetrics-text; version=1\.0\.0;/);
  assert.match(typeOf("*/*")!, /^text\/plain; version=0\.0\.4;/);
  assert.match(typeOf()!, /^text\/plain/);
});
