/** The result of a command. `exit` is absent if the command timed out. */
export interface CommandResult {
  readonly exit?: number;
  readonly stdout: string;
  readonly stderr: string;
}

export interface RunOptions {
  /** The command is killed after this time. Default: one minute. */
  readonly timeoutMs?: number;
  readonly stdin?: string;
  readonly env?: Readonly<Record<string, string>>;
}

/**
 * Runs a command until it exits or times out.
 *
 * After a timeout the output streams are not awaited, because a grandchild in a paused host may keep them open forever.
 */
export async function run(
  argv: readonly string[],
  options: RunOptions = {},
): Promise<CommandResult> {
  const { timeoutMs = 60_000, stdin, env } = options;
  const child = new Deno.Command(argv[0], {
    args: argv.slice(1),
    env,
    stdin: stdin === undefined ? "null" : "piped",
    stdout: "piped",
    stderr: "piped",
  }).spawn();
  if (stdin !== undefined) await feed(child, stdin);
  let timer: ReturnType<typeof setTimeout> | undefined;
  const late = new Promise<undefined>((resolve) => {
    timer = setTimeout(() => resolve(undefined), timeoutMs);
  });
  const [stdout, stderr] = [collect(child.stdout), collect(child.stderr)];
  const status = await Promise.race([
    Promise.all([child.status, stdout.done, stderr.done]).then(([it]) => it),
    late,
  ]);
  clearTimeout(timer);
  if (!status) {
    child.kill("SIGKILL");
    await Promise.all([stdout.stop(), stderr.stop()]);
  }
  return { exit: status?.code, stdout: stdout.text(), stderr: stderr.text() };
}

/** Runs a command and returns its stdout. If the command fails, throws an error that includes its output. */
export async function must(argv: readonly string[], options?: RunOptions): Promise<string> {
  const { exit, stdout, stderr } = await run(argv, options);
  if (exit === 0) return stdout;
  const outcome = exit === undefined ? "timed out" : `exited with code ${exit}`;
  throw new Error(`"${argv.join(" ")}" ${outcome}: ${stderr || stdout}`);
}

async function feed(child: Deno.ChildProcess, stdin: string): Promise<void> {
  const writer = child.stdin.getWriter();
  await writer.write(new TextEncoder().encode(stdin)).catch(() => {});
  await writer.close().catch(() => {});
}

function collect(stream: ReadableStream<Uint8Array>) {
  const reader = stream.getReader();
  const decoder = new TextDecoder();
  let text = "";
  const done = (async () => {
    for (;;) {
      const chunk = await reader.read();
      if (chunk.done) return;
      text += decoder.decode(chunk.value, { stream: true });
    }
  })().catch(() => {});
  return { done, text: () => text, stop: () => reader.cancel().catch(() => {}) };
}

/** Starts a detached process in its own session, so that Ctrl-C at the terminal does not reach it. */
export function startDetached(
  argv: readonly string[],
  env?: Readonly<Record<string, string>>,
): void {
  new Deno.Command("setsid", {
    args: [...argv],
    env,
    stdin: "null",
    stdout: "null",
    stderr: "null",
  })
    .spawn().unref();
}
