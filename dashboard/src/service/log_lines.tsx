import { useLayoutEffect, useRef } from "preact/hooks";
import { formatDateTime, formatTimeWithSeconds } from "../format/times.ts";
import type { LoggedLine } from "./use_log.ts";
import { visibleText } from "../../../core/base/mod.ts";

/** Within this distance of the bottom, the log view counts as scrolled to the end. */
const endPx = 24;

/** A log view. It follows new lines while scrolled to the end, and otherwise keeps the scroll position. */
export function LogLines({ lines, isWide = false, hasNames = false, none }: {
  lines: readonly LoggedLine[];
  /** Whether to use the full-width layout, which shows timestamps. */
  isWide?: boolean;
  /** Whether to prefix each line with its instance id. */
  hasNames?: boolean;
  /** The text to show if there are no lines. */
  none: string;
}) {
  const frame = useRef<HTMLDivElement>(null);
  const isAtEnd = useRef(true);
  const last = lines.at(-1)?.key;
  useLayoutEffect(() => {
    if (isAtEnd.current) frame.current?.scrollTo(0, frame.current.scrollHeight);
  }, [last]);
  const trackScroll = ({ currentTarget }: Event) => {
    const { scrollHeight, scrollTop, clientHeight } = currentTarget as HTMLElement;
    isAtEnd.current = scrollHeight - scrollTop - clientHeight < endPx;
  };
  return (
    <div
      class={`log ${isWide ? "wide" : ""}`}
      role="log"
      aria-label="Logs"
      aria-live="off"
      tabIndex={0}
      ref={frame}
      onScroll={trackScroll}
    >
      {lines.length === 0 && <p class="none">{none}</p>}
      {lines.map(({ key, text, at, instance }) => (
        <div key={key}>
          {isWide && at && (
            <time dateTime={at} title={formatDateTime(at)}>{formatTimeWithSeconds(at)}</time>
          )}
          {hasNames && <b>{instance}</b>}
          <span>{logText(text)}</span>
        </div>
      ))}
    </div>
  );
}

/** Matches ANSI colour codes, which the dashboard strips. */
// deno-lint-ignore no-control-regex -- ANSI codes start with the escape character
const colours = /\x1b\[[\d;]*m/g;

/** Prepares a log line for display: strips colour codes and escapes control characters. */
function logText(text: string): string {
  return visibleText(text.replaceAll(colours, ""));
}
