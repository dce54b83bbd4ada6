/** The replicas of removed nodes, which get requests until their successors can take them. */
import { type HandoverPort, type Instance, partsOfInstanceId } from "../plan/mod.ts";
import type { Replica } from "./view.ts";

interface ReportedService {
  readonly addresses: ReadonlyMap<string, string>;
  readonly phaseOf: (instance: Instance) => Replica["phase"];
  readonly attributesOn?: (host: string) => ReadonlyMap<string, Replica["attributes"]>;
}

/** Returns a removed program as a replica that is reached at one of its ports. */
export function removedReplica(
  service: ReportedService,
  program: Instance,
  port: HandoverPort,
): Replica {
  const { handover, host, id, index } = program;
  const attributes = service.attributesOn?.(host);
  const address = attributes?.get(port.id)?.address;
  return {
    ...{ instance: id, index, host },
    address: typeof address === "string" ? address : service.addresses.get(host) ?? "",
    port: port.number,
    ports: Object.fromEntries(
      handover!.ports.map((each) => [partsOfInstanceId(each.id).node, each.number]),
    ),
    phase: service.phaseOf(program),
    attributes: attributes?.get(id) ?? {},
  };
}
