import {
  formatBytes,
  formatServiceRef,
  type Message,
  message,
  suggest,
} from "../../../../base/mod.ts";
import type { Instance } from "../../../../plan/mod.ts";
import { isReturnKey, type RemovedData } from "../../../services/data/removed_data.ts";
import type { ServiceState } from "../../../services/state/service_state.ts";
import type { DataView } from "../../data/moves/requests.ts";

/** The lines of `why` about data that a service has written but does not use. */
export interface DataNotes {
  /** Whether an instance started without its previous data, although no user chose that. */
  readonly isMissed: boolean;
  readonly lines: readonly string[];
  readonly fix?: Message;
}

/** The maximum number of unused directories that `why` lists. */
const linesMax = 5;

/**
 * Describes data that is being moved, set aside, or on a host that is down. With `instance`, only that instance's data.
 */
export function dataNotes(
  state: ServiceState,
  views: readonly DataView[],
  removed: readonly RemovedData[],
  instance?: string,
): DataNotes {
  const used = new Map(
    views.filter((each) => each.state === "used").map((each) => [each.directory, each]),
  );
  const isRelevant = (directory: string) =>
    instance === undefined || directory === instance ||
    used.get(directory)?.usedBy.includes(instance);
  const relevant = views.filter(({ directory }) => isRelevant(directory));
  const lost = removed.filter(({ directory: { id }, loss }) =>
    loss !== undefined && isRelevant(id) && isMissed(state, id)
  );
  const unused = relevant.filter((each) => each.state === "left" || each.state === "aside");
  const missed = unused.filter(({ directory }) => isMissed(state, directory));
  const moving = state.instances.filter(({ id, want, moves }) =>
    moves !== undefined && want === "running" && (instance === undefined || id === instance)
  );
  const lines = [
    ...moving.map((each) => describeMove(state, each)),
    ...lost.slice(-linesMax).map(({ directory, loss }) =>
      `${directory.id} has started without its earlier data. ${loss}`
    ),
    ...unused.slice(-linesMax).map(describeUnusedData),
  ];
  const [first] = moving;
  const service = formatServiceRef(state.ref);
  const fix = first
    ? message(
      "To cancel the move: ",
      suggest(`service move ${service} ${first.id} --to ${first.host}`),
    )
    : restoreFix(service, missed.at(-1));
  return { isMissed: missed.length + lost.length > 0, lines, ...(fix !== undefined && { fix }) };
}

/** Whether a directory is in use and was restored neither by a user nor at its node's return. */
function isMissed({ instances, observed }: ServiceState, directory: string): boolean {
  const now = instances.find(({ id, want }) => id === directory && want !== "absent");
  if (now === undefined || now.restores !== undefined) return false;
  const held = observed.get(now.host)?.holds?.find((each) => each.directory.id === directory);
  return !isReturnKey(held?.restored);
}

function describeMove({ away }: ServiceState, { id, host, moves }: Instance): string {
  const { to } = moves!;
  const down = [host, to].find((each) => away.has(each));
  return down === undefined
    ? `${id} is moving to host "${to}", and starts there once its data is copied`
    : `${id} cannot move to host "${to}" with its data yet, because host "${down}" is down`;
}

function describeUnusedData(
  { directory, host, state, at, sizeBytes, until, unmounted }: DataView,
): string {
  if (unmounted !== undefined) {
    return `Data of ${directory} is on the disk of "${unmounted}", which is not mounted on host "${host}"; the data will be set aside when the disk is mounted again`;
  }
  if (state === "left") {
    return `Data of ${directory} is on host "${host}", which is down; the data will be set aside when the host returns`;
  }
  const size = sizeBytes === undefined ? "" : ` (${formatBytes(sizeBytes)})`;
  return `Data of ${directory} was set aside on host "${host}" at ${at}${size}, and is kept until ${until}`;
}

function restoreFix(service: string, missed: DataView | undefined): Message | undefined {
  if (missed === undefined) return undefined;
  const { directory, host, state, unmounted } = missed;
  const restore = suggest(`data restore ${service} ${directory}`);
  if (unmounted !== undefined) {
    return message(`To use that data, mount "${unmounted}" on host "${host}", then: `, restore);
  }
  return state === "left"
    ? message(`To use that data, start host "${host}", then: `, restore)
    : message("To use that data: ", restore);
}
