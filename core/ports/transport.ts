/** A network address and port. */
export interface Endpoint {
  /** An IP address as text. */
  readonly host: string;
  readonly port: number;
}

/** One TCP connection. */
export interface Connection {
  readonly peer: Endpoint;
  /** Returns the next chunk, or `undefined` if the peer has closed its side. Rejects if the connection is broken. */
  read(): Promise<Uint8Array | undefined>;
  write(bytes: Uint8Array): Promise<void>;
  /** Closes the connection and ends any pending read. Idempotent. */
  close(): void;
}

/** Callbacks for incoming datagrams and connections. */
export interface TransportListener {
  /** Receives a datagram. The listener may keep the bytes. */
  packet(from: Endpoint, bytes: Uint8Array): void;
  /** Receives an incoming connection. The listener must close it. */
  connection(connection: Connection): void;
}

/** A UDP socket and a TCP listener on the same address and port. */
export interface Transport {
  /** The bound address, with the actual port even if port 0 was requested. */
  readonly local: Endpoint;
  /** Sends a datagram from the bound port. Losses and errors are not reported. */
  sendPacket(to: Endpoint, bytes: Uint8Array): void;
  /** Opens a TCP connection. Rejects if the peer refuses it or `timeoutMs` expires. */
  dial(to: Endpoint, timeoutMs: number): Promise<Connection>;
  /** Stops listening. Open connections are not affected. */
  close(): Promise<void>;
}

/**
 * Opens transports. Port 0 selects a port that is free for both UDP and TCP. Rejects with a `ProblemError` if the port
 * is in use.
 */
export interface Transports {
  listen(at: Endpoint, listener: TransportListener): Promise<Transport>;
}
