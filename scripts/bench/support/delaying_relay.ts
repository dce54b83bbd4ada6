import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";

/** Linux's default limit for the unacknowledged data of a connection (`tcp_wmem`). */
const windowBytes = 4 * 2 ** 20;

/** Relays connections on loopback with a round trip and a window, for kernels without netem. It has no slow start. */
export async function delayingRelay(
  target: number,
  roundTripMs: number,
): Promise<{ readonly port: number } & AsyncDisposable> {
  const server = createServer({ noDelay: true }, (client) => {
    const upstream = connect({ host: "127.0.0.1", port: target, noDelay: true });
    forward(client, upstream, roundTripMs);
    forward(upstream, client, roundTripMs);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  return {
    port: (server.address() as AddressInfo).port,
    [Symbol.asyncDispose]: async () => void await once(server.close(), "close"),
  };
}

function forward(from: Socket, to: Socket, roundTripMs: number): void {
  let unacknowledged = 0;
  from.on("data", (data) => {
    if ((unacknowledged += data.length) >= windowBytes) from.pause();
    setTimeout(() => to.write(data), roundTripMs / 2);
    setTimeout(() => (unacknowledged -= data.length) < windowBytes && from.resume(), roundTripMs);
  });
  from.on("error", () => to.destroy()).on(
    "close",
    () => setTimeout(() => to.destroy(), roundTripMs),
  );
}
