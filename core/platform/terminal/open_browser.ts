/**
 * Opens a URL in the user's desktop browser, and returns `false` if that is not possible. Never opens a browser as
 * root, which desktops either forbid or which is unsafe, or over SSH, where it would run on the remote host.
 */
export function openBrowser(url: string): boolean {
  if (!hasDesktop((name) => Deno.env.get(name), Deno.uid())) return false;
  try {
    // Use a new session, so that Ctrl-C stops the command but not the browser.
    const program = new Deno.Command(Deno.build.os === "darwin" ? "open" : "xdg-open", {
      args: [url],
      detached: true,
      stdin: "null",
      stdout: "null",
      stderr: "null",
    });
    program.spawn().unref();
    return true;
  } catch (error) {
    if (error instanceof Deno.errors.NotFound) return false;
    throw error;
  }
}

/** Whether the environment is a local desktop session of a user other than root. */
export function hasDesktop(env: (name: string) => string | undefined, uid: number | null): boolean {
  const isShown = Deno.build.os === "darwin" || Boolean(env("DISPLAY") || env("WAYLAND_DISPLAY"));
  return isShown && !env("SSH_CONNECTION") && uid !== 0;
}
