import type { Json, JsonObject } from "../../base/mod.ts";
import { cloutToJson, jsonToClout } from "../../clout/mod.ts";
import type { SpecCodec } from "../documents/serialization.ts";
import type { GraphSpec } from "../schemas/services.ts";

export const graphCodec: SpecCodec<GraphSpec> = {
  kind: "clout",
  encode: (
    {
      serviceGeneration,
      profiles,
      previous,
      trial,
      workingPorts,
      takeoverPorts,
      changedIn,
      removedData,
      instances,
      clout,
      isRemoved,
    },
  ) => ({
    serviceGeneration,
    ...(profiles && { profiles }),
    ...(previous !== undefined && { previous }),
    ...(trial !== undefined && { trial }),
    ...(workingPorts && { workingPorts }),
    ...(takeoverPorts && { takeoverPorts }),
    ...(changedIn && { changedIn }),
    ...(removedData && { removedData: removedData as unknown as Json }),
    ...(isRemoved && { isRemoved }),
    instances,
    clout: cloutToJson(clout),
  }),
  decode: (json) => ({
    serviceGeneration: json.serviceGeneration as number,
    ...(json.profiles !== undefined && { profiles: json.profiles as GraphSpec["profiles"] }),
    ...(json.previous !== undefined && { previous: json.previous as number }),
    ...(json.trial !== undefined && { trial: json.trial as number }),
    ...(json.workingPorts !== undefined && { workingPorts: json.workingPorts as string[] }),
    ...(json.takeoverPorts !== undefined && { takeoverPorts: json.takeoverPorts as string[] }),
    ...(json.changedIn !== undefined && { changedIn: json.changedIn as GraphSpec["changedIn"] }),
    ...(json.removedData !== undefined &&
      { removedData: json.removedData as unknown as GraphSpec["removedData"] }),
    instances: json.instances as readonly JsonObject[],
    clout: jsonToClout(json.clout as Json),
    ...(json.isRemoved === true && { isRemoved: true as const }),
  }),
};
