import { useEffect, useState } from "preact/hooks";
import { ApiError, type ProblemText, request } from "./request.ts";
import type { ClusterEvents } from "./cluster_events.ts";

/**
 * Grace period before the warning banner appears, so that a brief disconnection, such as an agent restart, goes
 * unreported.
 */
const graceMs = 1_500;
/** How long a browser may take to reopen the event stream after the agent is reachable. */
const reopeningMs = 8_000;

export interface Connection {
  readonly isLive: boolean;
  /** The time of the last contact with the agent, on the browser's clock. */
  readonly lastContactMs: number;
  /**
   * The reason for the disconnection. It comes from a separate status request, because a failed event stream gives no
   * details.
   */
  readonly why?: ProblemText;
}

const serverUnreachable: ProblemText = {
  what: "The dashboard server is unreachable",
  fix: "If the server has stopped, restart it: khutulun dashboard",
};
const streamBlocked: ProblemText = {
  what: "The agent is reachable, but live updates are not arriving",
  fix: "Check whether a proxy is buffering server-sent events",
};

/** Tracks whether the dashboard is connected to the agent's event stream. */
export function useConnection(events: ClusterEvents): Connection {
  const [connection, setLive] = useState<Connection>({ isLive: true, lastContactMs: Date.now() });
  useEffect(() => {
    let timer: ReturnType<typeof setTimeout> | undefined;
    let lostMs: number | undefined;
    const checkConnection = async () => {
      const lastContactMs = lostMs!;
      const why = await probeAgent();
      if (lostMs !== lastContactMs) return;
      const isReopening = !why && Date.now() - lastContactMs < reopeningMs;
      timer = isReopening ? setTimeout(checkConnection, graceMs) : undefined;
      if (!isReopening) setLive({ isLive: false, lastContactMs, why: why ?? streamBlocked });
    };
    const unsubscribe = events.listen((message) => {
      if (message === "lost") {
        lostMs ??= Date.now();
        timer ??= setTimeout(checkConnection, graceMs);
        return;
      }
      clearTimeout(timer);
      timer = lostMs = undefined;
      setLive((previous) =>
        previous.isLive ? previous : { isLive: true, lastContactMs: Date.now() }
      );
    });
    return () => {
      clearTimeout(timer);
      unsubscribe();
    };
  }, [events]);
  return connection;
}

async function probeAgent(): Promise<ProblemText | undefined> {
  try {
    await request("/v1/status");
    return undefined;
  } catch (error) {
    if (!(error instanceof ApiError)) throw error;
    return error.status === 0 ? serverUnreachable : error.problems[0];
  }
}
