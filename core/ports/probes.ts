/** The result of one health check probe. */
export interface ProbeResult {
  readonly ok: boolean;
  /** A short phrase for users, such as `answered 200`, `connection refused` or `no answer within 2s`. */
  readonly detail: string;
}

/** Network probes for health checks. They connect to a workload in the same way as its clients. */
export interface Probes {
  /** Checks whether the port accepts a TCP connection, and closes the connection immediately. */
  tcp(address: string, port: number, timeoutMs: number, signal?: AbortSignal): Promise<ProbeResult>;
  /** Checks whether a GET returns a status from 200 to 399. Redirects are not followed, and the body is not read. */
  http(url: string, timeoutMs: number, signal?: AbortSignal): Promise<ProbeResult>;
}
