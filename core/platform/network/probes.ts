import http from "node:http";
import https from "node:https";
import { connect } from "node:net";
import { formatDurationMs } from "../../base/mod.ts";
import type { ProbeResult, Probes } from "../../ports/mod.ts";
import { describeNetworkError } from "./network_error.ts";

/** Implements the `Probes` port: TCP and HTTP health checks. */
export class NetworkProbes implements Probes {
  tcp(
    address: string,
    port: number,
    timeoutMs: number,
    signal?: AbortSignal,
  ): Promise<ProbeResult> {
    return new Promise((resolve) => {
      const socket = connect({ host: address, port });
      const settle = (result: ProbeResult) => {
        clearTimeout(timer);
        signal?.removeEventListener("abort", onAbort);
        socket.destroy();
        resolve(result);
      };
      const onAbort = () => settle({ ok: false, detail: "the check was interrupted" });
      const timer = setTimeout(() => settle(noAnswer(timeoutMs)), timeoutMs);
      signal?.addEventListener("abort", onAbort, { once: true });
      socket.once("connect", () => settle({ ok: true, detail: "accepts connections" }));
      socket.once("error", (error) => settle({ ok: false, detail: describeNetworkError(error) }));
      if (signal?.aborted) onAbort();
    });
  }

  http(url: string, timeoutMs: number, signal?: AbortSignal): Promise<ProbeResult> {
    return new Promise((resolve) => {
      const aborter = new AbortController();
      const settle = (result: ProbeResult) => {
        clearTimeout(timer);
        signal?.removeEventListener("abort", onAbort);
        aborter.abort();
        resolve(result);
      };
      const onAbort = () => settle({ ok: false, detail: "the check was interrupted" });
      const timer = setTimeout(() => settle(noAnswer(timeoutMs)), timeoutMs);
      signal?.addEventListener("abort", onAbort, { once: true });
      const onError = (error: Error) => settle({ ok: false, detail: describeNetworkError(error) });
      try {
        const request = getDirectly(url, aborter.signal);
        request.once("response", ({ statusCode = 0 }) => {
          const ok = statusCode >= 200 && statusCode < 400;
          settle({ ok, detail: `answered ${statusCode}` });
        });
        request.on("error", onError); // stays registered, because aborting the finished request also emits an error
      } catch (error) {
        onError(error as Error);
      }
      if (signal?.aborted) onAbort();
    });
  }
}

/** An empty `proxyEnv` disables the proxies from the environment. The type definitions lack this option. */
const withoutProxy = { keepAlive: false, proxyEnv: {} };

/** Sends a GET directly to the service, bypassing any proxy in the environment, which is meant for external traffic. */
function getDirectly(url: string, signal: AbortSignal): http.ClientRequest {
  const library = url.startsWith("https:") ? https : http;
  return library.get(url, { agent: new library.Agent(withoutProxy), signal });
}

function noAnswer(timeoutMs: number): ProbeResult {
  return { ok: false, detail: `no answer within ${formatDurationMs(timeoutMs)}` };
}
