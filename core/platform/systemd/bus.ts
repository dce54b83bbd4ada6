/** A D-Bus signal. */
export interface BusSignal {
  readonly path: string;
  readonly interface: string;
  readonly member: string;
  readonly body: readonly unknown[];
}

/** A D-Bus method call. */
export interface BusCall {
  readonly destination: string;
  readonly path: string;
  readonly interface: string;
  readonly member: string;
  /** The D-Bus type signature of the arguments in `body`. */
  readonly signature?: string;
  readonly body?: readonly unknown[];
}

/** One connection to a message bus (D-Bus specification 0.43). */
export interface BusConnection {
  /** Subscribes to the signals that a match rule selects. */
  addMatch(rule: string): Promise<void>;
  /** Resolves with the body of the reply, or rejects with the D-Bus error's name and message. */
  call(call: BusCall): Promise<readonly unknown[]>;
  /** Resolves when either side has closed the connection. */
  readonly closed: Promise<void>;
  close(): void;
}

/** Connects to the bus at a Unix socket. Rejects if the connection fails. */
export type ConnectBus = (
  socket: string,
  onSignal: (signal: BusSignal) => void,
) => Promise<BusConnection>;
