/**
 * Calls `open` whenever the tab becomes visible, and the cleanup that `open` returned when the tab is hidden. Returns a
 * function that stops watching and cleans up.
 */
export function whileVisible(open: () => () => void): () => void {
  let close: (() => void) | undefined;
  const change = () => {
    if (document.hidden) {
      close?.();
      close = undefined;
    } else close ??= open();
  };
  document.addEventListener("visibilitychange", change);
  change();
  return () => {
    document.removeEventListener("visibilitychange", change);
    close?.();
  };
}
