/**
 * Compares a request with the deployed request, for callers that may not plan. Nothing is compiled, stored or sent to a
 * host. Secret inputs are not compared, because the result would confirm a guessed value.
 */
import * as z from "zod";
import { type JsonObject, sameJson, type ServiceRef } from "../../../base/mod.ts";
import { packageDigest, type ServiceSpec, type Store } from "../../../store/mod.ts";
import { type Infer, texts } from "../../runtime/api/schemas.ts";
import { pinnedRefs } from "../../services/packages/pins.ts";
import { entryOf, readUpload } from "../../services/packages/upload.ts";
import { secretInputsOf } from "../../services/state/secret_inputs.ts";
import { requireService } from "../../services/state/service_state.ts";
import { pinnedRequest } from "../../services/state/package_pins.ts";
import { findTemplate } from "./find_template.ts";
import { proposedInputNames } from "./proposed_inputs.ts";
import { deployBody } from "./requests.ts";

export const compareBody = deployBody.pick({ template: true, inputs: true, scale: true })
  .required({ template: true });
export type CompareRequest = Infer<typeof compareBody>;

export const comparison = z.strictObject({
  /** The parts that differ. `unfinished`: the last deploy was interrupted before anything started. */
  differences: z.array(z.enum(["template", "inputs", "scale", "unfinished"])),
  /** The secret inputs, whose values were not compared. */
  uncompared: texts,
}).meta({ id: "Comparison" });
export type Comparison = Infer<typeof comparison>;

export async function compareRequest(
  store: Store,
  ref: ServiceRef,
  { template, inputs = {}, scale = {} }: CompareRequest,
): Promise<Comparison> {
  const state = await requireService(store, ref, undefined, "newest");
  const { asked, graph } = state;
  if (asked === undefined || graph?.spec.serviceGeneration !== asked.generation) {
    return { differences: ["unfinished"], uncompared: [] };
  }
  const secret = secretInputsOf(state);
  // As in a deploy, an input that an instance has set keeps its value unless the request sets the input.
  const kept = proposedInputNames(asked.spec).filter((name) => !Object.hasOwn(inputs, name));
  const comparable = (values: JsonObject): JsonObject =>
    Object.fromEntries(
      Object.entries(values).filter(([name]) => !kept.includes(name))
        .map(([name, value]) => [name, secret.includes(name) ? null : value]),
    );
  const isSame = {
    template: await isSameTemplate(store, ref, template, asked.spec) &&
      await hasCurrentPins(store, pinnedRequest(state)!),
    inputs: sameJson(comparable(inputs), comparable(asked.spec.inputs)),
    scale: sameJson(scale, asked.spec.scale ?? {}),
  };
  return {
    differences: (["template", "inputs", "scale"] as const).filter((part) => !isSame[part]),
    uncompared: secret.filter((name) => Object.hasOwn(inputs, name)),
  };
}

async function hasCurrentPins(
  { packages }: Store,
  { substitutes, profiles }: ServiceSpec,
): Promise<boolean> {
  for (const ref of [...pinnedRefs("template", substitutes), ...pinnedRefs("profile", profiles)]) {
    if ((await packages.current(ref))?.digest !== ref.digest) return false;
  }
  return true;
}

async function isSameTemplate(
  { packages }: Store,
  { namespace }: ServiceRef,
  source: CompareRequest["template"],
  { template }: ServiceSpec,
): Promise<boolean> {
  if ("name" in source) {
    return (await findTemplate(packages, namespace, source.name)).digest === template.digest;
  }
  // The digest of a large file is enough, so the file need not be uploaded.
  const files = await readUpload(source.upload, {
    sentFile: (digest, executable) => {
      const large = { path: "", digest, sizeBytes: 0, pieces: async function* () {} };
      return Promise.resolve({ bytes: new Uint8Array(), executable, large });
    },
  });
  return packageDigest(files) === template.digest &&
    entryOf(files, source.upload.entry) === template.entry;
}
