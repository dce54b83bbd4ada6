/** Programs and temporary files of the CLI user, for commands that build or pack images. */

interface ProgramRun {
  readonly exit: number;
  readonly sizeBytes: number;
  readonly readPart: (offset: number, length: number) => Promise<Uint8Array>;
}

const signalExits = { SIGHUP: 129, SIGINT: 130, SIGTERM: 143 } as const;

/**
 * Runs a program, and keeps its standard output in an unlinked temporary file, so that nothing is left behind however the command
 * exits. Returns `undefined` if the program is not installed.
 */
export async function runProgram(
  [program, ...args]: readonly string[],
  onOutput: (bytes: Uint8Array) => void,
  { showsStdout = false } = {},
): Promise<ProgramRun | undefined> {
  const path = await Deno.makeTempFile({ dir: largeFilesDirectory(), prefix: "khutulun-" });
  const file = await Deno.open(path, { read: true, write: true });
  await Deno.remove(path);
  let child: Deno.ChildProcess;
  try {
    const streams = { stdin: "null", stdout: "piped", stderr: "piped" } as const;
    child = new Deno.Command(program, { args, ...streams }).spawn();
  } catch (error) {
    file.close();
    if (error instanceof Deno.errors.NotFound) return undefined;
    throw error;
  }
  const shown = () => new WritableStream<Uint8Array>({ write: (bytes) => void onOutput(bytes) });
  // `file.writable` buffers its last bytes until it closes the file.
  const kept = new WritableStream<Uint8Array>({
    async write(bytes) {
      for (let at = 0; at < bytes.length;) at += await file.write(bytes.subarray(at));
    },
  });
  await Promise.all([
    child.stdout.pipeTo(showsStdout ? shown() : kept),
    child.stderr.pipeTo(shown()),
  ]);
  return {
    exit: (await child.status).code,
    sizeBytes: (await file.stat()).size,
    // Synchronous, because concurrent reads share the file's position.
    readPart(offset, length) {
      file.seekSync(offset, Deno.SeekMode.Start);
      const bytes = new Uint8Array(length);
      let count = 0;
      for (let step: number | null = 0; step !== null && count < length; count += step ?? 0) {
        step = file.readSync(bytes.subarray(count));
      }
      return Promise.resolve(bytes.subarray(0, count));
    },
  };
}

/** Runs `work` with a temporary directory, which is removed afterwards, and also if a signal ends the command. */
export async function withScratch<T>(
  parent: string | undefined,
  work: (scratch: ReturnType<typeof scratchAt>) => Promise<T>,
): Promise<T> {
  if (parent !== undefined) await Deno.mkdir(parent, { recursive: true });
  const path = Deno.makeTempDirSync({ dir: parent ?? largeFilesDirectory(), prefix: ".khutulun-" });
  const remove = (): void => Deno.removeSync(path, { recursive: true });
  const listeners = Object.entries(signalExits).map(([signal, code]) =>
    [signal as Deno.Signal, () => {
      remove();
      Deno.exit(code);
    }] as const
  );
  for (const each of listeners) Deno.addSignalListener(...each);
  try {
    return await work(scratchAt(path));
  } finally {
    for (const each of listeners) Deno.removeSignalListener(...each);
    remove();
  }
}

/** The calls are synchronous, so that none is in progress when a signal's handler removes the directory. */
function scratchAt(root: string) {
  const place = (path: string): string => {
    Deno.mkdirSync(`${root}/${path}`.replace(/\/[^/]*$/, ""), { recursive: true });
    return `${root}/${path}`;
  };
  return {
    path: root,
    makeDirectory(path: string): void {
      Deno.mkdirSync(place(path), { recursive: true });
      Deno.chmodSync(`${root}/${path}`, 0o755);
    },
    append(path: string, bytes: Uint8Array, mode: number): void {
      Deno.writeFileSync(place(path), bytes, { append: true, mode });
    },
    setMode: (path: string, mode: number): void => Deno.chmodSync(place(path), mode),
    link: (path: string, target: string): void => Deno.symlinkSync(target, place(path)),
    publish(path: string, to: string): void {
      try {
        Deno.renameSync(to, `${root}/.replaced`);
      } catch (error) {
        if (!(error instanceof Deno.errors.NotFound)) throw error;
      }
      Deno.renameSync(`${root}/${path}`, to);
    },
  };
}

/** `/tmp` is often in memory, and too small for an image. */
function largeFilesDirectory(): string {
  return Deno.env.get("TMPDIR") || "/var/tmp";
}
