import { fail, Mutex, toProblem } from "../../../../base/mod.ts";
import type { Clock, Connection, Transport, Transports } from "../../../../ports/mod.ts";
import type { Challenges } from "../../../runtime/members/maintenance_requests.ts";

/** Challenge responses expire after this time, because the host that ordered the certificate may have crashed. */
const answerTtlMs = 5 * 60_000;
/** Limits the connections, because the port is public. */
const connectionsMax = 64;
const connectionTimeoutMs = 10_000;
const requestBytesMax = 8_192;

const challengePath = /^GET \/\.well-known\/acme-challenge\/([\w-]+) HTTP\/1/;

interface Listener {
  readonly transport: Transport;
  readonly answers: Map<string, string>;
}

/** Answers the HTTP-01 challenges of ACME servers. A port is open only while it has pending challenges. */
export class ChallengeServer {
  readonly #clock: Clock;
  readonly #transports: Transports;
  readonly #host: string;
  readonly #listeners = new Map<number, Listener>();
  readonly #ended = new AbortController();
  #connections = 0;
  readonly #mutex = new Mutex();

  constructor(ports: { readonly clock: Clock; readonly transports: Transports }, host: string) {
    this.#clock = ports.clock;
    this.#transports = ports.transports;
    this.#host = host;
  }

  change(challenges: Challenges): Promise<void> {
    return this.#mutex.run(() => this.#change(challenges));
  }

  async close(): Promise<void> {
    this.#ended.abort();
    await this.#mutex.idle();
    for (const { transport } of this.#listeners.values()) await transport.close();
  }

  async #change({ port, answers }: Challenges): Promise<void> {
    const added = Object.keys(answers).filter((token) => answers[token] !== null);
    if (this.#ended.signal.aborted || added.length === 0 && !this.#listeners.has(port)) return;
    const listener = this.#listeners.get(port) ?? await this.#open(port);
    this.#listeners.set(port, listener);
    for (const [token, answer] of Object.entries(answers)) {
      if (answer === null) listener.answers.delete(token);
      else listener.answers.set(token, answer);
    }
    if (added.length > 0) {
      const over = { port, answers: Object.fromEntries(added.map((token) => [token, null])) };
      this.#clock.sleep(answerTtlMs, this.#ended.signal).then(() => this.change(over)).catch(
        () => {},
      );
    }
    if (listener.answers.size > 0) return;
    this.#listeners.delete(port);
    await listener.transport.close();
  }

  async #open(port: number): Promise<Listener> {
    const answers = new Map<string, string>();
    const listen = (host: string) =>
      this.#transports.listen({ host, port }, {
        packet() {},
        connection: (connection) => void this.#serve(connection, answers),
      });
    try {
      return { transport: await listen("::").catch(() => listen("0.0.0.0")), answers };
    } catch (error) {
      fail("TRUST_ACME", {
        what: `Cannot answer the ACME server on port ${port} of host "${this.#host}"`,
        why: toProblem(error, "listen").why,
        fix: 'Set "challenge_port" to a free port, and make the program on port 80 forward ' +
          "/.well-known/acme-challenge/ to that port",
      });
    }
  }

  async #serve(connection: Connection, answers: ReadonlyMap<string, string>): Promise<void> {
    const over = new AbortController();
    this.#clock.sleep(connectionTimeoutMs, over.signal).then(() => connection.close(), () => {});
    try {
      if (++this.#connections > connectionsMax) return;
      let text = "";
      while (!text.includes("\r\n\r\n")) {
        const bytes = await connection.read();
        if (bytes === undefined || text.length > requestBytesMax) return;
        text += new TextDecoder().decode(bytes);
      }
      const answer = answers.get(challengePath.exec(text)?.[1] ?? "");
      const head =
        `HTTP/1.1 ${answer ? "200 OK" : "404 Not Found"}\r\nContent-Type: text/plain\r\n` +
        `Content-Length: ${answer?.length ?? 0}\r\nConnection: close\r\n\r\n`;
      await connection.write(new TextEncoder().encode(head + (answer ?? "")));
    } catch {
      // The client has disconnected.
    } finally {
      this.#connections--;
      over.abort();
      connection.close();
    }
  }
}
