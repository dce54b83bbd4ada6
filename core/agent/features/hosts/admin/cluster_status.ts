import { formatServiceRef, livenessText } from "../../../../base/mod.ts";
import { formatRequester } from "../../../../plan/mod.ts";
import type { EngineContext } from "../../../engine/engine_context.ts";
import type { CauseView, DoctorFinding } from "../../../services/overview/views.ts";
import { describeOtherVersions } from "../../../services/packages/host_versions.ts";
import type { ServiceView } from "../../../services/state/views.ts";
import type { ClusterStatus, HostView } from "./views.ts";

/** The maximum number of stopped instances that are listed per service. */
const stoppedNamedMax = 5;

export async function buildClusterStatus(
  context: EngineContext,
  { hosts, services, causes, identities }: {
    readonly hosts: readonly HostView[];
    readonly services: readonly ServiceView[];
    readonly causes: readonly CauseView[];
    /** The findings about copied hosts and outdated keys. */
    readonly identities: readonly DoctorFinding[];
  },
): Promise<ClusterStatus> {
  const { id, name, mode, created } = await context.store.cluster();
  const { problem: heartbeatProblem } = context.heartbeat;
  const otherVersions = await describeOtherVersions(context);
  const versions = otherVersions ? [otherVersions] : [];
  const unavailable = hosts.filter(({ liveness, lost }) => liveness !== "alive" || lost);
  const closed = hosts.filter(({ drained, cordoned, lost }) => (drained || cordoned) && !lost)
    .map((host) => `Host "${host.name}" is ${host.drained ? "drained" : "cordoned"}`);
  const outdated = hosts.filter(({ id }) => context.membership.stateFacts.get(id)?.isOutdated)
    .map(({ name }) =>
      `Host "${name}" has an outdated copy of the state, and counts as down until it mounts this copy`
    );
  const identityNotes = identities.map(({ message, fix }) => `${message}. ${fix}`);
  const stopped = services.flatMap(describeStopped);
  const held = services.filter(({ held }) => held).map(({ ref }) =>
    `The update of service "${formatServiceRef(ref)}" is held`
  );
  const notes = [
    ...(heartbeatProblem
      ? [`Nothing can be changed: ${heartbeatProblem.why ?? heartbeatProblem.what}`]
      : []),
    ...unavailable.map(describeUnavailable),
    ...identityNotes,
    ...outdated,
    ...closed,
    ...versions,
    ...services.filter((each) => !isHealthy(each)).map((service) =>
      `Service "${formatServiceRef(service.ref)}" is ${service.phase}: ` +
      `${service.ready} of ${service.wanted} instances are ready`
    ),
    ...stopped,
    ...held,
  ];
  // Dead hosts are already listed in `causes`.
  const others = unavailable.filter(({ liveness, lost }) => liveness !== "dead" || lost).map(
    describeUnavailable,
  );
  const isReady = heartbeatProblem === undefined &&
    hosts.every(({ liveness }) => liveness === "alive") &&
    services.every(isHealthy) &&
    identities.every(({ status }) => status !== "failed") &&
    causes.every(({ isWarning }) => isWarning);
  return {
    ...{ id, name, mode, created },
    phase: isReady ? "ready" : "degraded",
    hosts,
    services,
    notes,
    causes,
    remarks: [
      ...others,
      ...identityNotes,
      ...outdated,
      ...closed,
      ...versions,
      ...stopped,
      ...held,
    ],
  };
}

function describeUnavailable({ name, liveness, lost, restarting }: HostView): string {
  if (lost) return `Host "${name}" is marked as lost`;
  if (liveness === "left") return `Host "${name}" has left`;
  return `Host "${name}" is ${livenessText(liveness, restarting)}`;
}

/** A service that a user has stopped, or whose update a user has held, counts as healthy. */
function isHealthy({ phase }: ServiceView): boolean {
  return phase === "ready" || phase === "stopped" || phase === "held";
}

function describeStopped({ ref, stopped = [] }: ServiceView): string[] {
  const [first] = stopped;
  if (first === undefined) return [];
  const names = stopped.slice(0, stoppedNamedMax).map(({ instance }) => instance).join(", ");
  const rest = stopped.length - stoppedNamedMax;
  const all = `${names}${rest > 0 ? ` and ${rest} more` : ""}`;
  const verb = stopped.length === 1 ? "is" : "are";
  return [
    `Service "${formatServiceRef(ref)}": ${all} ${verb} stopped on request${
      formatRequester(first)
    }`,
  ];
}
