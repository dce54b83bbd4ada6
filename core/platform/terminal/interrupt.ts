/**
 * Calls back on the first Ctrl-C instead of exiting. A second Ctrl-C exits. Returns a function that removes the
 * handler.
 */
export function onInterrupt(callback: () => void): () => void {
  let isPressed = false;
  const listener = () => {
    if (isPressed) Deno.exit(130);
    isPressed = true;
    callback();
  };
  Deno.addSignalListener("SIGINT", listener);
  return () => Deno.removeSignalListener("SIGINT", listener);
}
