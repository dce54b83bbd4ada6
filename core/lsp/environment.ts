/** The file contents of profiles, keyed by profile name and then by path. */
export type ProfileFiles = ReadonlyMap<string, ReadonlyMap<string, Uint8Array>>;

/** A handle for sending messages to a worker thread. */
export interface Thread {
  send(message: unknown): void;
}

/** Starts a worker thread. `onMessage` receives the worker's messages, and `onEnd` is called if the worker exits. */
export type StartThread = (onMessage: (message: unknown) => void, onEnd: () => void) => Thread;

/** The I/O that the language server needs from its host process. */
export interface LspEnvironment {
  readonly version: string;
  /** The byte stream of messages from the editor. */
  readonly input: AsyncIterable<Uint8Array>;
  send(bytes: Uint8Array): void;
  /** Reads a file by absolute path or URL. Returns `undefined` if the file cannot be read. */
  read(path: string): Promise<Uint8Array | undefined>;
  /** Whether a file exists at an absolute path. */
  isFile(path: string): Promise<boolean>;
  /** Returns the reason why a URL could not be read, as a lower-case sentence fragment. */
  failure(path: string): string | undefined;
  /** Permits downloading the remote imports of a document. Called when the document is opened or saved. */
  allowFetching(text: string): void;
  /** Returns the profiles that are built into the executable. */
  profiles(): Promise<ProfileFiles>;
  /** Returns the profiles that are registered in the cluster, if an agent is reachable. */
  registeredProfiles(): Promise<ProfileFiles>;
  /** Writes a profile's files to disk so that editors can open them. Returns the absolute path of the folder. */
  placeProfile(
    name: string,
    files: ReadonlyMap<string, Uint8Array>,
  ): Promise<string | undefined>;
  /** Starts the validation worker (see `check_worker.ts`). */
  readonly startThread: StartThread;
}
