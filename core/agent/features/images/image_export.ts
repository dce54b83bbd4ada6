/** Exports one image from this host to a directory of the store, with a command that the image's plugin provides. */
import * as z from "zod";
import { fail, formatBytes, ProblemError, type ServiceRef } from "../../../base/mod.ts";
import type { Command } from "../../../ports/mod.ts";
import type { Kernel } from "../../engine/mod.ts";
import { describeFailure } from "../../runtime/context/commands.ts";
import type { BuiltItem, ServiceSnapshot } from "../../services/items/built_item.ts";

const exportTimeoutMs = 60 * 60_000;
const probeTimeoutMs = 10_000;
/** The space that an export leaves free, because the cluster stops working if shared storage is full. */
const reserveBytes = 256 * 1024 * 1024;
const layersMax = 1_000;

const relativePath = z.string().max(200).regex(/^\w+(\/\w+)*$/);

/** The `data` of a plugin's answer to `observe` with the option `exportImageTo`. */
const exportData = z.object({
  id: z.string().regex(/^\w{1,128}$/),
  format: z.string().max(32),
  sizeBytes: z.number(),
  /** The files that the export creates. Their names depend only on their content. */
  layers: z.array(relativePath).max(layersMax),
  config: relativePath,
  /** Whether the command skips layers that exist in the directory. Otherwise it needs an empty directory. */
  skipsLayers: z.boolean(),
});

export interface ImageExport extends z.infer<typeof exportData> {
  readonly directory: string;
  readonly argv: Command["argv"];
}

/** Returns `undefined` if the host does not have the item's image, or if the plugin cannot export images. */
export async function describeExport(
  { planner, store }: Kernel,
  snapshot: ServiceSnapshot,
  built: BuiltItem,
): Promise<ImageExport | undefined> {
  const files = store.images(snapshot.ref);
  const directory = files.newName();
  const options = { exportImageTo: files.path(directory) };
  const { problems, responses } = await planner.ask("observe", snapshot.resolver, [built], options);
  const problem = problems.get(built.item.id);
  if (problem) throw new ProblemError(problem);
  const { command, data } = responses.get(built.item.id) ?? {};
  const parsed = exportData.safeParse(data);
  return command && parsed.success ? { ...parsed.data, directory, argv: command.argv } : undefined;
}

/** Writes the image's directory. Layers that one of the `others` directories has are linked instead of stored again. */
export async function exportImage(
  kernel: Kernel,
  ref: ServiceRef,
  { argv, config, directory, layers, sizeBytes, skipsLayers }: ImageExport,
  others: readonly string[],
  signal: AbortSignal,
): Promise<void> {
  const files = kernel.store.images(ref);
  const freeBytes = await measureFreeBytes(kernel, signal);
  if (freeBytes < sizeBytes + reserveBytes) {
    refuse(
      `Shared storage has ${formatBytes(freeBytes)} free, and needs ${
        formatBytes(sizeBytes + reserveBytes)
      }`,
    );
  }
  await files.create(directory);
  if (skipsLayers) await files.shareLayers(directory, layers, others);
  const result = await kernel.processes.run({ argv, timeoutMs: exportTimeoutMs }, signal);
  if (result.exit !== 0) {
    refuse(describeFailure(["export"], result, exportTimeoutMs, kernel.redactors.of(ref)));
  }
  if (!skipsLayers) await files.shareLayers(directory, layers, others);
  if (!await files.seal(directory, [config])) refuse("The exported image has another id");
}

/** Returns `Infinity` if the free space is unknown. The export then fails by itself if there is too little. */
async function measureFreeBytes(
  { options, processes }: Kernel,
  signal: AbortSignal,
): Promise<number> {
  const argv = ["df", "--block-size=1", "--output=avail", options.state];
  const { stdout } = await processes.run({ argv, timeoutMs: probeTimeoutMs }, signal);
  return Number(/^\s*(\d+)$/m.exec(stdout)?.[1] ?? Infinity);
}

export function refuse(why: string): never {
  fail("AGENT_IMAGE_UNPUBLISHED", { what: "Cannot publish the image", why });
}
