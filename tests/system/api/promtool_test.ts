/** Validates the agent's metrics, and the manual's page about them, with Prometheus's promtool. */
import assert from "node:assert/strict";
import type { MetricFamily } from "../../../core/agent/mod.ts";
import { Counters } from "../../../core/agent/runtime/context/counters.ts";
import { localMetrics } from "../../../core/agent/features/status/metrics/local_metrics.ts";
import { writeMetrics } from "../../../core/api/server/metrics_text.ts";
import { systemGauges } from "../../../core/platform/gauges.ts";
import { testWith } from "../../support/needs.ts";
import { SimulatedHost } from "../../support/simulation/simulated_host.ts";
import { deployHello } from "../../support/simulation/simulated_service.ts";

const page = await Deno.readTextFile(new URL("../../../docs/operate/monitor.md", import.meta.url));

/** Returns every metric family that an agent can export: those of a simulated agent, plus this machine's gauges. */
async function allMetrics(): Promise<MetricFamily[]> {
  const host = await SimulatedHost.seeded();
  const life = await host.start();
  await deployHello(host, life);
  const told = await host.clock.run(life.agent.handlers.metrics({ services: true }));
  await life.stop();
  const own = localMetrics({
    version: 'a "b"',
    isIsolated: false,
    counters: new Counters(),
    load: { cpu: 0.5, memory: 1, disk: 0 },
    gauges: systemGauges,
  });
  const names = new Set(told.map(({ name }) => name));
  return [...told, ...own.filter(({ name }) => !names.has(name))];
}

async function promtool(args: readonly string[], input = "") {
  const command = new Deno.Command("promtool", {
    args: [...args],
    stdin: "piped",
    stdout: "piped",
    stderr: "piped",
  });
  const child = command.spawn();
  await new Response(input).body!.pipeTo(child.stdin);
  const { code, stdout, stderr } = await child.output();
  return { code, said: new TextDecoder().decode(stdout) + new TextDecoder().decode(stderr) };
}

testWith(["promtool"], "promtool reports no problem in the agent's metrics", async () => {
  const text = writeMetrics(await allMetrics(), "prometheus");
  assert.deepEqual(await promtool(["check", "metrics"], text), { code: 0, said: "" });
  const wrong = await promtool(["check", "metrics"], "# TYPE wrongTotal counter\nwrongTotal 1\n");
  assert.notEqual(wrong.code, 0);
});

testWith(
  ["promtool"],
  "promtool accepts the manual's scrape configuration and alert rules",
  async () => {
    const [, jobs] = /<<'END'\n([^]*?)END\n/.exec(page)!;
    const [, rules] = /```yaml\n(groups:[^]*?)```/.exec(page)!;
    const texts = { config: `scrape_configs:\n  - job_name: prometheus\n${jobs}`, rules };
    const folder = await Deno.makeTempDir();
    try {
      await Deno.mkdir(`${folder}/khutulun`);
      for (const name of ["ca", "cert", "key"]) {
        await Deno.writeTextFile(`${folder}/khutulun/${name}.pem`, "");
      }
      for (const [kind, text] of Object.entries(texts)) {
        await Deno.writeTextFile(`${folder}/${kind}.yml`, text);
        const { code, said } = await promtool(["check", kind, `${folder}/${kind}.yml`]);
        assert.equal(code, 0, said);
      }
    } finally {
      await Deno.remove(folder, { recursive: true });
    }
  },
);

Deno.test("the manual states a correct limit for the number of series", async () => {
  const families = await allMetrics();
  const few = families.filter(({ name }) => !name.startsWith("khutulun_service"));
  const values = few.flatMap(({ samples }) => samples).length;
  const reference = await Deno.readTextFile(
    new URL("../../../docs/reference/monitoring.md", import.meta.url),
  );
  const [, most] = /fewer than (\d+) series/.exec(reference)!;
  assert.ok(values < Number(most) - 20, `${values} values, and three more for each plugin`);
});
