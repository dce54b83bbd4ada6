import { formatServiceRef, type JsonObject, type ServiceRef } from "../../../../base/mod.ts";
import type { StateEvent } from "../../../../store/mod.ts";
import type { State } from "../../../services/state/views.ts";
import type { StoryView } from "./views.ts";

/** How many of the things that belong to a story are named. */
const linesMax = 12;
const lineCharactersMax = 300;

/** One of the things that belong to a story; where it is of a service, its text names only what is in that. */
interface Line {
  readonly text: string;
  readonly ref?: ServiceRef;
}

/** A story to which events are still added. */
export class StoryDraft {
  readonly first: StateEvent;
  readonly ref: ServiceRef | undefined;
  readonly #events: string[] = [];
  readonly #lines = new Map<string, Line>();
  /** Of the newest event: whoever has seen all until then knows the story. */
  lastAt: string;
  until?: string;
  state: State = "ready";
  title = "";
  item?: string;
  host?: string;
  by?: string;

  constructor(first: StateEvent, ref = refOf(first)) {
    this.first = first;
    this.ref = ref;
    this.lastAt = first.at;
    // Before `by` was recorded, only who had asked from far away was.
    const isAsked = first.data?.action !== "fail-over"; // by a host, of its own accord
    if (isAsked) this.by = textIn(first.data, "by") ?? textIn(first.data, "askedBy");
    this.add(first);
  }

  /** The ids of the events that it tells. */
  get events(): readonly string[] {
    return this.#events;
  }

  add(event: StateEvent): void {
    this.#events.push(event.id);
    if (event.at > this.lastAt) this.lastAt = event.at;
  }

  /** Adds a line, or puts another in its place where one of that key is there. */
  say(key: string, text: string, ref?: ServiceRef): void {
    this.#lines.set(key, { text: shortened(text), ...(ref && { ref }) });
  }

  unsay(key: string): void {
    this.#lines.delete(key);
  }

  concernsService(isOurs: (ref: ServiceRef) => boolean): boolean {
    if (this.ref) return isOurs(this.ref);
    return [...this.#lines.values()].some(({ ref }) => ref !== undefined && isOurs(ref));
  }

  /** Returns it as it is told to who asks for everything, or for one service: then only what belongs to that. */
  view(only?: ServiceRef): StoryView {
    const { first, until, state, title, ref, item, host, by } = this;
    const isTold = ({ ref }: Line) =>
      only === undefined || ref === undefined || formatServiceRef(ref) === formatServiceRef(only);
    const lines = [...this.#lines.values()].filter(isTold).map(({ text, ref }) =>
      ref === undefined || only ? text : `${formatServiceRef(ref)}/${text}`
    );
    const rest = lines.length - linesMax;
    return {
      id: first.id,
      at: first.at,
      ...(until !== undefined && { until }),
      state,
      title,
      more: rest > 0 ? [...lines.slice(0, linesMax), `and ${rest} more`] : lines,
      ...(ref && { ref }),
      ...(item !== undefined && { item }),
      ...(host !== undefined && { host }),
      ...(by !== undefined && { by }),
    };
  }
}

export function refOf({ namespace, service }: StateEvent): ServiceRef | undefined {
  return namespace !== undefined && service !== undefined ? { namespace, service } : undefined;
}

/** Returns a value of an event where it is a text: other versions may have written something else. */
export function textIn(data: JsonObject | undefined, name: string): string | undefined {
  const value = data?.[name];
  return typeof value === "string" ? value : undefined;
}

export function numberIn(data: JsonObject | undefined, name: string): number | undefined {
  const value = data?.[name];
  return typeof value === "number" ? value : undefined;
}

function shortened(text: string): string {
  return text.length <= lineCharactersMax ? text : `${text.slice(0, lineCharactersMax - 1)}…`;
}
