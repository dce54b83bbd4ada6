import { useEffect, useState } from "preact/hooks";
import { whileVisible } from "../api/while_visible.ts";
import type { LogLine, ServiceRef } from "../api/types.ts";
import { subscribe } from "../api/event_stream.ts";
import { serviceApiUrl } from "../change/operations.ts";

/** The number of log lines that the page keeps. Older lines are available through the CLI. */
export const linesMax = 1_000;

/** The minimum interval between renders, because a program can log thousands of lines per second. */
const throttleMs = 100;

export interface LoggedLine extends LogLine {
  /** A unique key for rendering. */
  readonly key: number;
}

/**
 * Follows the log of a service or of one instance, and calls `onLines` with all buffered lines when new lines arrive.
 * Returns a function that stops following.
 */
function tailLog(
  serviceRef: ServiceRef,
  instance: string | undefined,
  onLines: (lines: readonly LoggedLine[]) => void,
): () => void {
  let lines: LoggedLine[] = [];
  let count = 0;
  let timer: ReturnType<typeof setTimeout> | undefined;
  const query = new URLSearchParams({
    lines: String(linesMax),
    follow: "true",
    ...instance !== undefined && { instance },
  });
  const close = subscribe<LogLine>(() => {
    // A reopened stream sends the most recent lines a second time, so clear the buffer.
    lines = [];
    return serviceApiUrl(serviceRef, `/logs?${query}`);
  }, {
    onMessage(line) {
      lines.push({ ...line, key: count++ });
      timer ??= setTimeout(() => {
        timer = undefined;
        lines = lines.slice(-linesMax);
        onLines(lines);
      }, throttleMs);
    },
    onEnd() {},
  });
  return () => {
    clearTimeout(timer);
    close();
  };
}

/**
 * Streams the log of one instance or all instances. Streams only while the tab is visible, because a browser has few
 * connections.
 */
export function useLog(
  serviceRef: ServiceRef,
  instance: string | undefined,
): readonly LoggedLine[] {
  const [lines, setLines] = useState<readonly LoggedLine[]>([]);
  useEffect(() => {
    setLines([]);
    return whileVisible(() => tailLog(serviceRef, instance, setLines));
  }, [serviceRef.namespace, serviceRef.service, instance]);
  return lines;
}
