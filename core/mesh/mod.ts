/**
 * Service discovery and self-management: the data that components may read about each other, and the changes that they
 * may request.
 *
 * - A `View` lists the replicas that an instance's relationships target. `FlapDamper` delays changes caused by
 *   readiness.
 * - `lookupScope` limits a plugin's `lookup` calls according to its manifest.
 * - `decide` and `refuseChild` check an instance's requests for new inputs or child services against the Control
 *   policies.
 * - `Zone` answers DNS queries. DNS names are visible to all, because DNS cannot identify the client.
 *
 * This module does no I/O and evaluates no graph; `agent/` supplies the data.
 */
export {
  type LookupQuery,
  type LookupScope,
  lookupScope,
  selectInstances,
  type Viewer,
} from "./lookup.ts";
export {
  type ExternalReplicas,
  externalTargets,
  readExternalAttribute,
} from "./external_replicas.ts";
export {
  endpointsOf,
  exposesReplicas,
  isEndpointAttribute,
  type PlacedService,
  portOfRelationship,
  portPositions,
  type Related,
} from "./endpoints.ts";
export {
  acceptsTraffic,
  type KnownService,
  type ObservedService,
  replicasOfService,
  servingTombstones,
  viewFrom,
} from "./make_view.ts";
export { removedReplica } from "./predecessors.ts";
export { FlapDamper } from "./flap_damper.ts";
export { abbreviateValue, competingWriters, type PastChange } from "./input_rate_limit.ts";
export {
  checkRateLimit,
  decide,
  type Decision,
  type Proposal,
  type ProposedService,
  type Proposer,
  type Refusal,
} from "./propose.ts";
export {
  type ChildRequest,
  type ExistingService,
  mergeInputs,
  type Parent,
  refuseChild,
  refuseDeletion,
  rulesFor,
} from "./child_services.ts";
export { type DnsQuery, readQuery } from "./dns_query.ts";
export { type DnsRecord, type DnsReply, replyBytesMax, writeReply } from "./dns_reply.ts";
export {
  labelOf,
  type NamedReplica,
  type NamedReplicas,
  type NamedService,
  nameService,
} from "./dns_names.ts";
export { type KnownNames, type NameSubject, Zone } from "./dns_zone.ts";
export { LocalNames } from "./local_names.ts";
export type { Replica, ReplicasByNode, ServedSite, ServiceView, View, ViewedSelf } from "./view.ts";
export { offeredSites } from "./offered_sites.ts";
