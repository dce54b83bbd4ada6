/** An in-memory `CliEnvironment` for the tests of `cli/`, with a map of files, a fake agent and captured output. */
import {
  type CliEnvironment,
  type ContextFiles,
  runCli,
  type SshSession,
  type TextOutput,
} from "../../../core/cli/mod.ts";
import type { Connection } from "../../../core/api/mod.ts";
import { type Grant, normalPath, type Problem } from "../../../core/base/mod.ts";
import { readBuiltInProfiles } from "../../../scripts/docs/reference/built_in_profiles.ts";

export interface CliRun {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
  readonly written: ReadonlyMap<string, string>;
}

export interface FakeCliOptions {
  readonly connection?: Connection;
  /** The user's context files, by name. */
  readonly contextFiles?: Readonly<Record<string, string>>;
  /** The rights that every certificate has. */
  readonly grant?: Grant;
  /** File contents by path. A folder exists if it contains a file. */
  readonly files?: Readonly<Record<string, string>>;
  /** Binary files. */
  readonly bytes?: Readonly<Record<string, Uint8Array>>;
  readonly env?: Readonly<Record<string, string>>;
  /** The working directory. */
  readonly directory?: string;
  /** The command that invokes the program. */
  readonly program?: string;
  /** Files on servers, by URL. */
  readonly web?: Readonly<Record<string, string | Uint8Array>>;
  /** The time since the command started. */
  readonly elapsedMs?: number;
  readonly isTerminal?: boolean;
  /** The user's input, if standard input is a terminal. */
  readonly typed?: string;
  /** Receives a function that simulates Ctrl-C. */
  readonly interrupt?: (press: () => void) => void;
  /** Called after each write to stdout, with all output so far. */
  readonly onStdout?: (text: string) => void;
  readonly onStderr?: (text: string) => void;
  readonly runProgram?: CliEnvironment["runProgram"];
  readonly restoreState?: CliEnvironment["restoreState"];
  readonly seed?: CliEnvironment["seed"];
  readonly install?: CliEnvironment["install"];
  readonly installNames?: CliEnvironment["installNames"];
  readonly whyNotInstalled?: Problem;
  /** The type of the state's file system, if that is a network file system. */
  readonly sharedFrom?: string;
  /** The licence texts embedded in the executable; absent in a source checkout. */
  readonly licences?: string;
  /** Whether the agent was installed from an operating system package. */
  readonly isPackaged?: boolean;
  /** Returns the problem that prevents the installed agent from starting. */
  readonly trouble?: () => Problem | undefined;
  readonly join?: CliEnvironment["join"];
  /** Called for each check of whether the agent is starting. */
  readonly isAgentStarting?: () => boolean;
  readonly serveDashboard?: CliEnvironment["serveDashboard"];
  readonly sshSession?: SshSession;
  readonly openBrowser?: CliEnvironment["openBrowser"];
  /** Connection contexts by name. */
  readonly contexts?: Readonly<Record<string, Connection>>;
  readonly workbench?: ReturnType<CliEnvironment["workbench"]>;
  readonly stdin?: string;
  readonly profiles?: CliEnvironment["profiles"];
  readonly library?: CliEnvironment["library"];
  readonly example?: CliEnvironment["example"];
  readonly nowMs?: () => number;
}

/** Runs one command line in an isolated in-memory environment. */
export async function runInMemory(
  args: readonly string[],
  world: FakeCliOptions = {},
): Promise<CliRun> {
  const stdout = output(world.isTerminal ?? false, world.onStdout);
  const stderr = output(world.isTerminal ?? false, world.onStderr);
  const written = new Map<string, string>();
  const files = new Map(Object.entries(world.files ?? {}));
  const directory = world.directory ?? "/home/ann";
  const code = await runCli(args, {
    version: "0.1.0",
    program: world.program ?? "khutulun",
    variable: (name) => world.env?.[name],
    variables: () => new Map(Object.entries(world.env ?? {})),
    directory: () => directory,
    stdout,
    stderr,
    stdin: () => new Blob([world.typed ?? world.stdin ?? ""]).stream(),
    ...(world.typed !== undefined && {
      terminal: {
        type: "xterm",
        size: () => ({ columns: 80, rows: 24 }),
        lend: () => () => {},
        hideTyping: () => () => {},
        onResize: () => () => {},
      },
    }),
    files: withAbsolutePaths(directory, {
      read: (path) =>
        world.bytes?.[path]
          ? Promise.resolve(world.bytes[path])
          : files.has(path)
          ? Promise.resolve(new TextEncoder().encode(files.get(path)))
          : Promise.reject(new Error(`ENOENT: ${path}`)),
      readPart: (path, offset, length) =>
        Promise.resolve(
          new TextEncoder().encode(files.get(path)).subarray(offset, offset + length),
        ),
      write: (path, text) => {
        files.set(path, text);
        return Promise.resolve(void written.set(path, text));
      },
      create: (path, bytes) => {
        if (files.has(path)) return Promise.reject(new Error(`EEXIST: ${path}`));
        const text = new TextDecoder().decode(bytes);
        files.set(path, text);
        return Promise.resolve(void written.set(path, text));
      },
      begin: (path) => {
        let text = "";
        return Promise.resolve({
          write: (bytes: Uint8Array) =>
            Promise.resolve(void (text += new TextDecoder().decode(bytes))),
          finish: () => Promise.resolve(void written.set(path, text)),
          discard: () => Promise.resolve(),
        });
      },
      list: (path) => {
        const inside = [...files.keys()].filter((each) =>
          path === "." || each.startsWith(`${path}/`)
        );
        const names = inside.map((each) =>
          (path === "." ? each : each.slice(path.length + 1)).split("/")[0]
        );
        return Promise.resolve([...new Set(names)].sort());
      },
      stat: (path) => {
        const text = files.get(path);
        const isFolder = path === "." ||
          [...files.keys()].some((each) => each.startsWith(`${path}/`));
        return Promise.resolve(
          text !== undefined
            ? { kind: "file", sizeBytes: text.length, executable: text.startsWith("#!") }
            : isFolder
            ? { kind: "directory", sizeBytes: 0, executable: true }
            : undefined,
        );
      },
    }),
    library: world.library ?? (() => Promise.resolve(new Map())),
    example: world.example ?? (() => Promise.resolve(undefined)),
    download: (url) => {
      const text = world.web?.[url];
      return Promise.resolve(
        text === undefined
          ? { failure: "the network is unreachable" }
          : { bytes: typeof text === "string" ? new TextEncoder().encode(text) : text },
      );
    },
    downloadLarge: (url) => {
      const text = world.web?.[url];
      if (text === undefined) return Promise.resolve({ failure: "the network is unreachable" });
      const bytes = typeof text === "string" ? new TextEncoder().encode(text) : text;
      const readPart = (offset: number, length: number) =>
        Promise.resolve(bytes.subarray(offset, offset + length));
      return Promise.resolve({ sizeBytes: bytes.length, readPart });
    },
    runProgram: world.runProgram ?? (() => Promise.resolve(undefined)),
    withScratch: () => Promise.reject(new Error("no temporary directory in this test")),
    nowMs: world.nowMs ?? (() => Date.parse("2026-01-02T03:05:05.000Z")),
    monotonicMs: () => world.elapsedMs ?? 0,
    cache: { read: () => Promise.resolve(undefined), write: () => Promise.resolve() },
    onInterrupt: (callback) => {
      world.interrupt?.(callback);
      return () => {};
    },
    connect: () => world.connection ?? Promise.reject(new Error("no agent in this test")) as never,
    isAgentStarting: () => Promise.resolve(world.isAgentStarting?.() ?? false),
    connectContext: (name) =>
      world.contexts?.[name] ?? Promise.reject(new Error("no such context")) as never,
    selectedContext: () => undefined,
    contexts: fakeContexts(written, world.contextFiles),
    serveDashboard: (connection, options) => {
      if (!world.serveDashboard) throw new Error("no dashboard in this test");
      return world.serveDashboard(connection, options);
    },
    listen: () => Promise.reject(new Error("A fake environment has no sockets")),
    sshSession: () => Promise.resolve(world.sshSession),
    openBrowser: (url) => world.openBrowser?.(url) ?? false,
    makeContextKey: (name) => Promise.resolve({ request: `request of ${name}`, privateKey: "key" }),
    readCertificate: () =>
      Promise.resolve({ ...world.grant, notAfterMs: Date.parse("2026-02-02T03:05:05.000Z") }),
    restoreState: world.restoreState ??
      (() => Promise.reject(new Error("The test has no state to restore"))),
    join: world.join ??
      (() => Promise.resolve({ host: "beta", cluster: "home", by: "alpha" })),
    seed: world.seed ?? (() => Promise.resolve(0)),
    install: world.install ?? (() => Promise.resolve()),
    whileUpgrading: (_options, work) => work(),
    installNames: world.installNames ?? (() => Promise.resolve(true)),
    whyNotInstalled: () => Promise.resolve(world.whyNotInstalled),
    installedAgent: () =>
      Promise.resolve({
        program: world.isPackaged ? "/usr/bin/khutulun" : "/usr/local/bin/khutulun",
        isPackaged: world.isPackaged ?? false,
        sharedFrom: () => Promise.resolve(world.sharedFrom),
        connect: () =>
          world.connection ?? Promise.reject(new Error("no agent in this test")) as never,
        trouble: () => Promise.resolve(world.trouble?.()),
      }),
    workbench: () => world.workbench ?? Promise.reject(new Error("no workbench in this test")),
    demo: () => Promise.resolve(0),
    build: () =>
      Promise.resolve({
        kind: "executable",
        architecture: "x86_64",
        runtime: "Deno 2.9.5",
        plugins: ["process", "tcp"],
      }),
    licences: () => Promise.resolve(world.licences),
    profiles: world.profiles ?? (() => Promise.resolve(readBuiltInProfiles())),
    cacheProfile: () => Promise.resolve(undefined),
    startChecker(hear) {
      const answering = import("../../../core/lsp/mod.ts").then((each) =>
        each.createCheckHandler(hear)
      );
      return { send: (message) => void answering.then((answer) => answer(message as never)) };
    },
  });
  return { code, stdout: stdout.text, stderr: stderr.text, written };
}

/** Also finds the files of the working directory by their absolute paths, and by paths such as `./a/`. */
function withAbsolutePaths(
  directory: string,
  files: Omit<CliEnvironment["files"], "entries">,
): CliEnvironment["files"] {
  const resolve = async (path: string) => {
    if (await files.stat(path)) return path;
    const whole = `${normalPath(path)}/`;
    return normalPath(
      whole.startsWith(`${directory}/`) ? whole.slice(directory.length + 1) : path,
    ) || ".";
  };
  return {
    ...files,
    read: async (path) => await files.read(await resolve(path)),
    list: async (path) => await files.list(await resolve(path)),
    readPart: async (path, ...range) => await files.readPart(await resolve(path), ...range),
    async entries(path) {
      const folder = await resolve(path);
      const entryOf = async (name: string) => ({
        name,
        ...(await files.stat(normalPath(`${folder}/${name}`)))!,
      });
      return await Promise.all((await files.list(folder)).map(entryOf));
    },
    stat: async (path) => await files.stat(await resolve(path)),
  };
}

/** Presses Ctrl-C once stdout matches. */
export function interruptOnOutput(pattern: RegExp): Pick<FakeCliOptions, "interrupt" | "onStdout"> {
  const matched = Promise.withResolvers<void>();
  return {
    interrupt: (press) => void matched.promise.then(press),
    onStdout: (text) => pattern.test(text) && matched.resolve(),
  };
}

/** Stores contexts in the map of written files. */
function fakeContexts(
  written: Map<string, string>,
  existing: Readonly<Record<string, string>> = {},
): ContextFiles {
  let current: string | undefined;
  return {
    list: () =>
      Promise.resolve([...written.keys()].flatMap((path) => path.split("contexts/")[1] ?? [])),
    read: (name) => Promise.resolve(written.get(`contexts/${name}`) ?? existing[name]),
    write: (name, text) => Promise.resolve(void written.set(`contexts/${name}`, text)),
    writeTo: (path, text) => Promise.resolve(void written.set(path, text)),
    writeFolder: (path, files) => {
      for (const [name, text] of Object.entries(files)) written.set(`${path}/${name}`, text);
      return Promise.resolve();
    },
    remove: (name) => Promise.resolve(void written.delete(`contexts/${name}`)),
    current: () => Promise.resolve(current),
    use: (name) => Promise.resolve(void (current = name)),
  };
}

function output(
  isTerminal: boolean,
  onWrite?: (text: string) => void,
): TextOutput & { text: string } {
  return {
    text: "",
    isTerminal,
    columns: () => 80,
    rows: () => 24,
    write(text) {
      this.text += text;
      onWrite?.(this.text);
    },
    writeBytes(bytes) {
      this.text += new TextDecoder().decode(bytes);
    },
  };
}
