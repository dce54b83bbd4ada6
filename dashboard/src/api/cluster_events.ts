import type { ServiceRef } from "./types.ts";
import { subscribe } from "./event_stream.ts";

/** The fields of a cluster event that a page needs in order to decide whether to refetch its data. */
export interface ClusterEvent {
  readonly host: string;
  readonly namespace?: string;
  readonly service?: string;
  readonly type: string;
}

/**
 * Returns a filter for events that may affect a service. Events without a service concern hosts, and may affect any
 * service.
 */
export function affectsService(ref: ServiceRef): (event: ClusterEvent) => boolean {
  return ({ namespace, service }) =>
    service === undefined || service === ref.service && namespace === ref.namespace;
}

type StreamMessage = ClusterEvent | "live" | "lost";
type Listener = (message: StreamMessage) => void;

const channelName = "khutulun-news";
/** The message with which a new tab requests the connection state from the leader tab. */
const stateRequest = "how is it?";

/**
 * Shares one stream of cluster events between all tabs of the browser.
 *
 * A browser allows six connections per server and each stream holds a connection, so with a stream per tab the sixth
 * tab would hang. The tab that holds a Web Lock subscribes and broadcasts to the other tabs. When that tab closes,
 * another tab acquires the lock.
 */
export class ClusterEvents {
  readonly #channel = new BroadcastChannel(channelName);
  readonly #listeners = new Set<Listener>();
  #isLeader = false;
  #state: "live" | "lost" | undefined;

  constructor() {
    this.#channel.onmessage = ({ data }: MessageEvent<StreamMessage | typeof stateRequest>) => {
      if (data !== stateRequest) return this.#dispatch(data);
      if (this.#isLeader && this.#state) this.#channel.postMessage(this.#state);
    };
    this.#channel.postMessage(stateRequest);
    // Web Locks are only available in secure contexts. Without them, each tab opens its own stream.
    const lead = () => new Promise<never>(() => this.#lead());
    if (navigator.locks) navigator.locks.request(channelName, lead);
    else lead();
  }

  /** Calls `listener` for each event and connection change. Returns a function that unsubscribes. */
  listen(listener: Listener): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  #lead(): void {
    this.#isLeader = true;
    const publish = (word: StreamMessage) => {
      this.#dispatch(word);
      this.#channel.postMessage(word);
    };
    subscribe<ClusterEvent>(
      (after) => `/v1/event/watch${after && `?after=${encodeURIComponent(after)}`}`,
      {
        onMessage: ({ host, namespace, service, type }) =>
          publish({ host, namespace, service, type }),
        onConnect: () => publish("live"),
        onDisconnect: () => publish("lost"),
      },
    );
  }

  #dispatch(word: StreamMessage): void {
    if (typeof word === "string") this.#state = word;
    for (const listener of this.#listeners) listener(word);
  }
}
