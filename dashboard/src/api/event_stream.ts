import type { ProblemText } from "./request.ts";

/** Callbacks for a stream of server-sent events. */
export interface StreamHandlers<T> {
  onMessage(value: T): void;
  /** Called when the stream connects or reconnects. */
  onConnect?(): void;
  onDisconnect?(): void;
  /** Called when the server ends the stream. The stream is not reopened. */
  onEnd?(problems: readonly ProblemText[]): void;
}

const initialBackoffMs = 1_000;
const backoffMsMax = 10_000;

/**
 * Subscribes to server-sent events, and returns a function that unsubscribes.
 *
 * The browser resumes an interrupted stream with `Last-Event-ID`, but gives up after a response that is not a stream,
 * such as a proxy's error page. In that case this function reconnects to `urlFor(lastId)` with exponential backoff.
 */
export function subscribe<T>(
  urlFor: (lastId: string) => string,
  handlers: StreamHandlers<T>,
): () => void {
  let source: EventSource | undefined;
  let timer: ReturnType<typeof setTimeout> | undefined;
  let lastId = "";
  let backoffMs = initialBackoffMs;
  const close = () => {
    clearTimeout(timer);
    source?.close();
  };
  const open = () => {
    source = new EventSource(urlFor(lastId));
    source.onopen = () => {
      backoffMs = initialBackoffMs;
      handlers.onConnect?.();
    };
    source.onmessage = ({ data, lastEventId }) => {
      lastId = lastEventId;
      handlers.onMessage(JSON.parse(data));
    };
    source.onerror = () => {
      handlers.onDisconnect?.();
      if (source?.readyState !== EventSource.CLOSED) return;
      timer = setTimeout(open, backoffMs);
      backoffMs = Math.min(backoffMsMax, backoffMs * 2);
    };
    if (!handlers.onEnd) return;
    for (const name of ["end", "problem"]) {
      source.addEventListener(name, ({ data }: MessageEvent<string>) => {
        close();
        handlers.onEnd?.(
          (JSON.parse(data) as { problems?: readonly ProblemText[] }).problems ?? [],
        );
      });
    }
  };
  open();
  return close;
}
