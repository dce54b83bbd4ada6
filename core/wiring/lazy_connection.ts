import type { Connection } from "../api/mod.ts";

/** Returns a connection that is opened on first use, so that its modules are loaded only if needed. */
export function lazyConnection(open: () => Promise<Connection>): Connection {
  let opening: Promise<Connection> | undefined;
  const opened = () => opening ??= open();
  return {
    fetch: async (address, init) => await (await opened()).fetch(address, init),
    openSocket: async (address, handlers) => await (await opened()).openSocket(address, handlers),
    close: () => void opening?.then((connection) => connection.close(), () => {}),
  };
}
