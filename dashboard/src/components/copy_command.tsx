import { useEffect, useRef, useState } from "preact/hooks";
import { CopyIcon, DoneIcon } from "./icons.tsx";

const doneMs = 1_200;

/** A CLI command with a copy button. If the clipboard is unavailable, a click selects the text instead. */
export function CopyCommand({ text }: { text: string }) {
  const [isDone, setDone] = useState(false);
  const code = useRef<HTMLElement>(null);
  useEffect(() => {
    if (!isDone) return;
    const timer = setTimeout(() => setDone(false), doneMs);
    return () => clearTimeout(timer);
  }, [isDone]);
  const copy = async () => {
    try {
      await navigator.clipboard.writeText(text);
      setDone(true);
    } catch {
      getSelection()?.selectAllChildren(code.current!);
    }
  };
  return (
    <button type="button" class="copy" title={`Copy: ${text}`} onClick={copy}>
      <code ref={code}>{text}</code>
      {isDone ? <DoneIcon /> : <CopyIcon />}
      <span class="visually-hidden" aria-live="polite">{isDone ? "Copied" : ""}</span>
    </button>
  );
}
