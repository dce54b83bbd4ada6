import type { FakeCommand, ModelHost, PluginModel } from "../../../core/sim/mod.ts";
import { models } from "./model_plugins.ts";

/** A `process` model that pulls an image before it starts `web`. */
export const pulled: PluginModel = async (request, host) => {
  const image = (id: string) => {
    const { properties } = request.items.find((item) => item.id === id)!;
    return properties.image as string | undefined;
  };
  const missing = new Set<string>();
  for (const { id } of request.verb === "reconcile" ? request.items : []) {
    const path = `/images/${image(id)}`;
    if (image(id) !== undefined && !(await host("read_file", { path })).exists) missing.add(id);
  }
  const pulling = async (name: "spawn", input: Parameters<ModelHost>[1]) => {
    const { step } = input as { step: { item: string; needs?: string[] } };
    if (name !== "spawn" || !missing.has(step.item)) return await host(name, input as never);
    const wanted = image(step.item)!;
    const key = `pull ${wanted}`;
    await host("exec", {
      step: { key, item: step.item, why: `pull the image ${wanted}` },
      argv: ["pull", wanted],
      lasting: true,
    });
    const needs = [...step.needs ?? [], key];
    return await host(name, { ...input, step: { ...step, needs } } as never);
  };
  return await models.process(request, pulling as ModelHost);
};

/** Returns a fake pull command, which takes 150 seconds by default. */
export function pulling(
  pulls: string[],
  { exit = 0, forMs = 150_000, lines = 2, stopMs }: {
    exit?: number;
    forMs?: number;
    lines?: number;
    stopMs?: number;
  } = {},
): FakeCommand {
  return ([, image], { disk }) => {
    pulls.push(image);
    const end = () => {
      disk.makeDirectory("/images", 0o755, true);
      disk.writeNew(`/images/${image}`, new Uint8Array(), 0o644);
    };
    const says = Array.from({ length: lines }, (_, at) => `copy layer ${at + 1}`);
    if (exit === 0) return { lasts: { forMs, says, stopMs, end } };
    return { exit, stderr: "no such image\n", lasts: { forMs, says } };
  };
}
