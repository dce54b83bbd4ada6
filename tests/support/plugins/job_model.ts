/** The `process` model, extended with jobs. A job runs when the agent triggers it, and always succeeds. */
import type { Item, ItemResponse, Request } from "../../../core/plugin/mod.ts";
import type { ModelHost, PluginModel } from "../../../core/sim/mod.ts";
import { models } from "./model_plugins.ts";

export const processWithJobs: PluginModel = async (request, host) => {
  const isJob = ({ properties }: Item) => properties.job !== undefined && request.verb !== "place";
  const jobs = request.items.filter(isJob);
  const answers: ItemResponse[] = [];
  for (const item of jobs) answers.push(await answerJob(item, request, host));
  const items = request.items.filter((item) => !isJob(item));
  if (items.length > 0) answers.push(...(await models.process({ ...request, items }, host)).items);
  return { items: answers };
};

async function answerJob(item: Item, request: Request, host: ModelHost): Promise<ItemResponse> {
  const { id, name, owned, properties, want } = item;
  const { paths } = request.host;
  const pidPath = `${paths.runtime}/${name}.pid`;
  const file = await host("read_file", { path: pidPath });
  const [pid, ticks, revision] = file.exists ? file.text!.trim().split(" ") : [];
  const stat = pid === undefined
    ? undefined
    : await host("read_file", { path: `/proc/${pid}/stat` });
  const running = stat !== undefined && stat.exists && stat.text!.includes(` ${ticks} `);
  const order = properties.job as { readonly run?: true };
  const isGoing = request.verb === "remove" || want !== "running";
  if (isGoing && request.verb !== "observe") {
    const step = { key: `end ${id}`, item: id, why: `stop ${id}`, gate: "stop" } as const;
    if (running) await host("end", { step, pidPath, graceMs: 1_000 });
    return { id, phase: want === "stopped" ? "stopped" : "absent", owned: [] };
  }
  if (request.verb === "reconcile" && order.run && !running) {
    await host("spawn", {
      step: {
        key: `run ${id}`,
        item: id,
        why: `run ${id}`,
        gate: "start",
        owns: [`process:${name}`],
      },
      argv: properties.command as string[],
      env: {},
      logPath: `${paths.logs}/${name}.log`,
      pidPath,
      // A job with the argument "fails" exits with 1.
      revision: (properties.command as string[]).includes("fails") ? "fails" : "job",
    });
  }
  const run = {
    running,
    ...(pid && { id: `${pid}.${ticks}` }),
    ...(pid && !running && { exit: Number(revision === "fails") }),
  };
  return { id, phase: "ready", attributes: { run }, owned };
}
