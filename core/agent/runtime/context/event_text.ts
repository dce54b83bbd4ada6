import {
  formatBytes,
  formatDurationMs,
  formatServiceRef,
  type InstancePhase,
  lowerFirst,
} from "../../../base/mod.ts";
import type {
  AgentEvent,
  EventType,
  EventValues,
  GenerationCause,
  GenerationValues,
  MoveStage,
  PhaseValues,
} from "./events.ts";

/** The item and service of an event, formatted for messages. Empty if the event has none. */
interface Subject {
  readonly item: string;
  readonly service: string;
}

/** Formats an event's message. All event messages are built here. */
export function formatEvent({ type, data, ref, item = "" }: AgentEvent): string {
  const format = texts[type] as (data: AgentEvent["data"], subject: Subject) => string;
  return format(data, { item, service: ref ? `"${formatServiceRef(ref)}"` : "" });
}

/** Describes an instance's current phase. */
export function phaseText(
  item: string,
  phase: InstancePhase,
  { isAgain = false, host }: { readonly isAgain?: boolean; readonly host?: string } = {},
): string {
  const restarted = isAgain && phase !== "failed" ? "restarted and " : "";
  return `${item} ${restarted}is ${phase}${host === undefined ? "" : ` on host "${host}"`}`;
}

/** The message formatter for each event type, in the order of `EventValues`. */
const texts: {
  readonly [Type in EventType]: (data: EventValues[Type], subject: Subject) => string;
} = {
  deployed: generationText,
  deleting: generationText,
  "failed-over": generationText,
  changed: (data, subject) =>
    "action" in data
      ? generationText(data, subject)
      : `${subject.item} changes${because(data.why)}${requesterText(data)}`,
  moved: ({ from, to, why, askedBy }, { item }) =>
    `${moveText(item, from, to)}${because(why)}${requesterText({ askedBy })}`,
  "rolled-back": ({ why }) => why,
  impact: ({ generation, why }) => `Impact of generation ${generation}: ${why}`,
  "proposal-refused": ({ by, why }) => `Refused a change that ${by} has proposed: ${why}`,
  stranded: ({ why }) => why,

  pending: phaseFormatter("pending"),
  starting: phaseFormatter("starting"),
  ready: phaseFormatter("ready"),
  degraded: phaseFormatter("degraded"),
  // A failure's reason already names the item, so the reason is the whole message.
  failed: (data, subject) => data.why ?? phaseFormatter("failed")(data, subject),
  stopped: phaseFormatter("stopped"),
  absent: phaseFormatter("absent"),
  restarted: ({ failures }, { item }) =>
    failures === undefined
      ? `${item} exited and was restarted`
      : `${item} was restarted: its health check had failed ${failures} times in a row`,
  repaired: ({ why }, { item }) =>
    `${item} has drifted from its desired state and is being repaired${because(why)}`,
  underway: ({ step, minutes, said }, { item }) =>
    `${item} has spent ${minutes} ${minutes === 1 ? "minute" : "minutes"} so far on "${step}"${
      said === undefined ? "" : `: ${said}`
    }`,
  removed: ({ ejected, host }, { item }) =>
    ejected
      ? `Host "${host}" no longer manages ${item} and leaves it in place`
      : `Removed ${item} from host "${host}"`,
  deleted: (_, { service }) => `Deleted service ${service}`,
  cleaned: ({ host, service, items }) =>
    `Host "${host}" removed leftovers of service "${service}": ${items.join(", ")}`,

  "run-begun": ({ run, name, why, askedBy }, { service }) =>
    `Running "${name}" of ${service} (run ${run})${because(why)}${requesterText({ askedBy })}`,
  "run-ended": ({ run, name, state, why }, { service }) =>
    `"${name}" of ${service} ${endText(state)} (run ${run})${because(why)}`,
  "trigger-held": ({ trigger, why }, { item }) =>
    `Trigger "${trigger}" is suspended for ${item}${because(why)}`,

  moving: (data, { item }) => `${moveText(item, undefined, data.to)}: it ${stageText(data)}`,
  "handed-over": ({ to }, { item }) => `All data of ${item} is on host "${to}"`,
  "move-failed": ({ why }, { item }) => `The move of ${item} failed${because(why)}`,

  "set-aside": ({ path, isDiskBack }, { item }) =>
    `Set aside the data of ${item}${
      isDiskBack ? ", because its disk is mounted again" : ""
    }: "${path}"`,
  purged: ({ path }, { item }) => `Deleted the data of ${item} that was set aside: "${path}"`,
  replaced: ({ path }, { item }) =>
    `${item} now uses a different directory: "${path}" was replaced`,
  "data-lost": ({ host, path }, { item }) =>
    `Host "${host}" no longer has the data of ${item} that it had reported: "${path}"`,
  "data-old": ({ host }, { item }) =>
    `The data of ${item} may be old: the disk of host "${host}" has returned to an older state`,
  restored: (data, { item }) => {
    switch (data.source) {
      case "backup":
        return `Restored the data of ${item} from "${data.path}"`;
      case "set-aside":
        return `Restored the data of ${item} that was set aside on ${data.at}`;
      case "renamed":
        return `Renamed the data of ${item} from "${data.path}" to "${data.to}"`;
      case "nothing":
        return `${item} starts with an empty directory, as requested`;
    }
  },
  "backed-up": ({ backup, to, tookMs }, { item }) =>
    `Backed up ${item} to "${to}" as ${backup} in ${formatDurationMs(tookMs)}`,
  "backup-failed": ({ why }, { item }) => `The backup of ${item} failed${because(why)}`,
  "backup-tried": ({ backup, tookMs }, { item }) =>
    `Verified backup ${backup} of ${item} with a test restore in ${formatDurationMs(tookMs)}`,

  certified: ({ node, issuer, until }) =>
    `Certificate "${node}" was issued by ${issuer}, and is valid until ${until}`,
  "not-certified": ({ node, why }) => `Certificate "${node}" was not issued${because(why)}`,

  host: ({ host, drained, cordoned, labels }) => {
    const changes = [
      ...(drained ? ["is being drained"] : cordoned ? ["is cordoned"] : []),
      ...(cordoned === false ? ["accepts instances again"] : []),
      ...Object.entries(labels).map(([label, value]) =>
        value === null ? `loses label "${label}"` : `gets label "${label}": "${value}"`
      ),
    ];
    return `Host "${host}" ${changes.join(", ")}`;
  },
  "host-left": ({ host }) => `Host "${host}" left the cluster`,
  "host-dead": ({ host }) => `Host "${host}" is down`,
  "host-back": ({ host }) => `Host "${host}" is back`,
  "host-rebooting": ({ host }) => `Host "${host}" is rebooting`,
  "reboots-ended": ({ state, why }) =>
    `The rolling reboot ${
      state === "done" ? "is complete" : state === "stopped" ? "has stopped" : "was canceled"
    }${because(why)}`,
  "host-joined": ({ host }) => `Host "${host}" joined the cluster`,
  "host-duplicate": ({ host, address, name }) =>
    `${name ? `Machine "${name}"` : "A machine"} at ${address} has the identity of host "${host}"`,
  "host-lost": ({ host }) => `Host "${host}" is marked as lost: its instances move to other hosts`,
  "host-removed": ({ host, why }) =>
    `Host "${host}" is removed${
      why === undefined ? "" : `; some hosts have not been notified yet: ${why}`
    }`,
  "state-outage": ({ host, durationMs, stopped }) =>
    `Host "${host}" could not reach shared storage for ${
      formatDurationMs(Math.round(durationMs / 1_000) * 1_000)
    }${stopped.length === 0 ? "" : `, and stopped ${stopped.join(", ")}`}`,
  "state-restored": ({ host, services, damaged }) =>
    `Host "${host}" uses the restored state${
      services.length === 0 ? "" : `, and added its changes to ${services.join(", ")}`
    }${
      damaged
        ? `. Changes may be missing, because these files are damaged: ${damaged.join(", ")}`
        : ""
    }`,

  registered: (data) =>
    "version" in data
      ? `All hosts run version ${data.version}: registered its ${
        data.packages.map(({ kind, name }) => `${kind} "${name}"`).join(", ")
      }`
      : `${data.kind} "${data.name}" is registered with digest ${data.digest}`,
  unregistered: ({ kind, name }) => `${kind} "${name}" is removed`,
};

/** All types that this version records. */
export const eventTypes = Object.keys(texts) as readonly EventType[];

/** Formats a final state as a predicate, such as "failed" or "is done". */
export function endText(state: string): string {
  return state === "failed" ? state : `${state === "cancelled" ? "was" : "is"} ${state}`;
}

function phaseFormatter(phase: InstancePhase): (data: PhaseValues, subject: Subject) => string {
  return ({ isAgain, why }, { item }) => `${phaseText(item, phase, { isAgain })}${because(why)}`;
}

function generationText(data: GenerationValues, { service }: Subject): string {
  const { generation, changes, instances } = data;
  const isCounted = changes > 0 && data.action !== "delete";
  const counts = isCounted ? `: changes ${changes} of ${instances} instances` : "";
  return `${causeText(data, service)} (generation ${generation})${counts}${requesterText(data)}`;
}

function requesterText({ askedBy }: { readonly askedBy?: string }): string {
  return askedBy === undefined ? "" : ` (by ${askedBy})`;
}

function causeText(cause: GenerationCause, service: string): string {
  switch (cause.action) {
    case "deploy":
      return cause.by === undefined
        ? `Deployed ${service}`
        : `${cause.by} deployed child service ${service}${because(cause.why)}`;
    case "delete":
      return `Deleting ${service}${because(cause.why)}`;
    case "restart":
      return `Restarting ${service}`;
    case "stop":
      return `Stopping ${service}`;
    case "start":
      return `Starting ${service}`;
    case "place-again":
      return `Recomputed the placement of ${service}`;
    case "continue-update":
      return `Continuing the held update of ${service}`;
    case "finish-update":
      return `Completing the start-first update of ${service}`;
    case "stop-for-export":
      return `Stopping ${service} for a backup or export`;
    case "start-after-export":
      return `Starting ${service} again after a backup or export`;
    case "start-after-restore":
      return `Starting ${service} again after the restore of a shared volume`;
    case "propose": {
      const inputs = cause.inputs.map((each) => `"${each}"`).join(", ");
      return `${cause.by} changed ${inputs}${because(cause.why)}`;
    }
    case "restore-data":
      return `Restoring data of ${service}${
        cause.from === undefined ? "" : ` from "${cause.from}"`
      }`;
    case "roll-back":
      return cause.to === undefined
        ? `Rolling ${service} back after a failure`
        : `Rolling ${service} back to request ${cause.to}`;
    case "move":
      return moveText(`${cause.instance} of ${service}`, cause.from, cause.to);
    case "finish-move":
      return `Starting ${cause.instance} of ${service} on its new host, which has its data`;
    case "cancel-move":
      return `Cancelled the move of ${cause.instance} of ${service}`;
    case "fail-over": {
      const lost = cause.lost.map(({ host, hasLeft }) =>
        `host "${host}" ${hasLeft ? "has left" : "is down"}`
      );
      return `Host "${cause.by}" started a failover of ${service}, because ${lost.join(", ")}`;
    }
  }
}

function moveText(item: string, from: string | undefined, to: string): string {
  return from === undefined
    ? `${item} moves to host "${to}"`
    : `${item} moves from host "${from}" to "${to}"`;
}

function stageText(at: MoveStage): string {
  switch (at.stage) {
    case "copying":
      return "continues to run while its data is copied";
    case "stopped":
      return "is stopped while the last changes are copied";
    case "waiting":
      return `is waiting to retry the move${because(at.why)}`;
    case "copied":
    case "compared": {
      const rate = at.stage === "copied" ? `, ${formatBytes(at.bytesPerSecond)} a second` : "";
      return `has ${at.stage} ${formatBytes(at.bytesDone)} of ${formatBytes(at.bytes)}${rate}`;
    }
  }
}

/** Formats a reason as a sentence suffix, or returns an empty string if there is no reason. */
export function because(why: string | undefined): string {
  return why === undefined ? "" : `: ${lowerFirst(why)}`;
}
