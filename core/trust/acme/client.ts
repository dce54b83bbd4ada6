import {
  formatDurationMs,
  type Problem,
  problem,
  ProblemError,
  visibleLine,
} from "../../base/mod.ts";
import type { Clock, HttpAnswer, HttpClient, HttpRequest } from "../../ports/mod.ts";
import {
  type AccountKey,
  bindExternalAccount,
  type ExternalAccount,
  renewalIdOf,
  requestForNames,
} from "../acme_keys.ts";

/** The response to one ACME challenge, which proves control of a domain name. */
export interface Proof {
  /** The domain name, without a leading `*.`. */
  readonly name: string;
  readonly token: string;
  readonly authorization: string;
}

/** A challenge solver: publishes challenge responses by HTTP or in DNS. */
export interface Prover {
  readonly type: "http-01" | "dns-01";
  /** The fix to suggest if the ACME server rejects a challenge response. */
  readonly fix: string;
  show(proofs: readonly Proof[]): Promise<void>;
  /** Removes the challenge responses. Also called if publishing them has failed. */
  hide(proofs: readonly Proof[]): Promise<void>;
}

export interface AcmeParts {
  readonly http: HttpClient;
  readonly clock: Pick<Clock, "sleep" | "nowMs">;
  readonly signal: AbortSignal;
}

export interface AcmeAccount {
  readonly key: AccountKey;
  readonly agrees: boolean;
  readonly email?: string;
  readonly external?: ExternalAccount;
}

/** When the server suggests to renew a certificate (RFC 9773). */
export interface RenewalWindow {
  readonly startMs: number;
  readonly endMs: number;
  /** When to request the window again. */
  readonly retryAfterMs?: number;
}

/** A `TRUST_ACME` problem, with the server's `Retry-After` if it sent one. `isRateLimit` is set for HTTP 429. */
export class AcmeError extends ProblemError {
  constructor(found: Problem, readonly retryAfterMs?: number, readonly isRateLimit = false) {
    super(found);
  }
}

/** The fields of ACME's JSON objects that this client reads. */
interface Resource {
  readonly status?: string;
  readonly type?: string;
  readonly url?: string;
  readonly token?: string;
  readonly detail?: string;
  readonly error?: { readonly detail?: string };
  readonly identifier?: { readonly value: string };
  readonly challenges?: readonly Resource[];
  readonly authorizations?: readonly string[];
  readonly finalize?: string;
  readonly certificate?: string;
  readonly newNonce?: string;
  readonly newAccount?: string;
  readonly newOrder?: string;
  readonly renewalInfo?: string;
  readonly suggestedWindow?: { readonly start?: string; readonly end?: string };
  readonly meta?: { readonly termsOfService?: string; readonly externalAccountRequired?: boolean };
}

type Answered = Extract<HttpAnswer, { status: number }>;

const timeoutMs = 30_000;
const bodyBytesMax = 1024 * 1024;
const noncesMax = 10;
const pollMinMs = 1_000;
/** How long one attempt polls an authorization or an order. The next attempt resumes the order. */
const pollingMaxMs = 5 * 60_000;
const whyCharactersMax = 400;

const externalAccountFix =
  'Set "external_account_id" and "external_account_key" to the credentials from the CA';

/** The client of an ACME server (RFC 8555, section 7). Throws `AcmeError`. */
export class AcmeClient {
  readonly #directory: string;
  readonly #parts: AcmeParts;
  #urls: Resource = {};
  #key: AccountKey | undefined;
  #account: string | undefined;
  #nonce: string | undefined;

  constructor(directory: string, parts: AcmeParts) {
    this.#directory = directory;
    this.#parts = parts;
  }

  /** Finds or creates the account of the key. Orders need this call first. */
  async signIn({ key, agrees, email, external }: AcmeAccount): Promise<void> {
    const { meta, newAccount } = await this.#readDirectory();
    if (meta?.termsOfService !== undefined && !agrees) {
      const fix = "Read them, and set agree_to_terms: true";
      this.#refuse(`It has terms of service: ${meta.termsOfService}`, fix);
    }
    this.#key = key;
    const binding = external && newAccount && await bindExternalAccount(key, external, newAccount);
    const answer = await this.#send(newAccount, {
      termsOfServiceAgreed: agrees,
      ...(email !== undefined && { contact: [`mailto:${email}`] }),
      ...(binding && { externalAccountBinding: binding }),
    });
    const needsBinding = external !== undefined || meta?.externalAccountRequired === true;
    this.#read(answer, needsBinding && isRejected(answer) ? externalAccountFix : undefined);
    this.#account = answer.headers?.location;
  }

  /** Creates an order and returns its URL. `replaced` is the certificate (PEM) that the order renews. */
  async createOrder(names: readonly string[], replaced?: string): Promise<string> {
    const { newOrder, renewalInfo } = this.#urls;
    const identifiers = names.map((value) => ({ type: "dns", value }));
    const replaces = renewalInfo && replaced ? await renewalIdOf(replaced) : undefined;
    let answer = await this.#send(newOrder, { identifiers, replaces });
    // The server rejects `replaces` if the certificate has another account, or was already replaced.
    if (replaces && isRejected(answer)) answer = await this.#send(newOrder, { identifiers });
    this.#read(answer);
    return answer.headers?.location ?? this.#refuse("The response is not from an ACME server");
  }

  /** Whether an earlier order can still produce a certificate. */
  async canResume(url: string): Promise<boolean> {
    const answer = await this.#send(url);
    return !isRejected(answer) && this.#read(answer).status !== "invalid";
  }

  /** Performs the remaining steps of an order. Returns the certificate (PEM) for the key, followed by its issuers. */
  async completeOrder(
    url: string,
    { names, key, prover }: {
      readonly names: readonly string[];
      readonly key: string;
      readonly prover: Prover;
    },
  ): Promise<string> {
    let order = this.#read(await this.#post(url));
    if (order.status === "pending") {
      await this.#prove(order.authorizations ?? [], prover);
      order = await this.#until(url, "ready");
    }
    if (order.status === "ready") {
      await this.#post(order.finalize, { csr: await requestForNames(key, names) });
    }
    return (await this.#post((await this.#until(url, "valid")).certificate)).body;
  }

  /** Returns `undefined` if the server offers no renewal information. Needs no account. */
  async renewalWindow(certificate: string): Promise<RenewalWindow | undefined> {
    const { renewalInfo } = await this.#readDirectory();
    const id = renewalInfo && await renewalIdOf(certificate);
    if (!id) return undefined;
    const url = `${renewalInfo.replace(/\/$/, "")}/${id}`;
    const answer = await this.#ask({ method: "GET", url });
    const { start = "", end = "" } = this.#read(answer).suggestedWindow ?? {};
    const [startMs, endMs] = [Date.parse(start), Date.parse(end)];
    if (!(startMs < endMs)) this.#refuse("Its renewal window is invalid");
    return { startMs, endMs, retryAfterMs: this.#retryAfterMs(answer) };
  }

  async #readDirectory(): Promise<Resource> {
    return this.#urls = this.#read(await this.#ask({ method: "GET", url: this.#directory }));
  }

  async #prove(authorizations: readonly string[], prover: Prover): Promise<void> {
    const open: (Proof & { readonly at: string; readonly url?: string })[] = [];
    for (const at of authorizations) {
      const { status, identifier, challenges } = this.#read(await this.#post(at));
      if (status === "valid") continue;
      const name = identifier?.value ?? "";
      const challenge = challenges?.find(({ type }) => type === prover.type);
      const token = challenge?.token ?? "";
      if (!/^[\w-]+$/.test(token)) {
        this.#refuse(`The server offers no ${prover.type} challenge for ${name}`);
      }
      // In a resumed order, the server may already be validating the challenge.
      const url = challenge?.status === "pending" ? challenge.url : undefined;
      open.push({ at, url, name, token, authorization: this.#key!.authorize(token) });
    }
    if (open.length === 0) return;
    try {
      await prover.show(open);
      for (const { url } of open) if (url) await this.#post(url, {});
      for (const { at } of open) await this.#until(at, "valid", prover.fix);
    } finally {
      await prover.hide(open);
    }
  }

  async #until(url: string | undefined, wanted: string, fix?: string): Promise<Resource> {
    for (let waitedMs = 0;;) {
      const answer = await this.#post(url);
      const found = this.#read(answer);
      if (found.status === wanted) return found;
      if (!["pending", "processing", "ready"].includes(found.status ?? "")) {
        const error = found.error ?? found.challenges?.find((each) => each.error)?.error;
        this.#refuse(error?.detail ?? `The order is ${found.status}`, fix);
      }
      const retryAfterMs = this.#retryAfterMs(answer);
      const pauseMs = Math.max(pollMinMs, retryAfterMs ?? waitedMs / 10);
      waitedMs += pauseMs;
      if (waitedMs > pollingMaxMs) {
        const why = `The order needs more than ${formatDurationMs(pollingMaxMs)}`;
        this.#refuse(why, fix ?? "Wait: the next attempt resumes this order", retryAfterMs);
      }
      await this.#parts.clock.sleep(pauseMs, this.#parts.signal);
    }
  }

  /** Sends a signed request, and throws if the response is an error. */
  async #post(url: string | undefined, payload?: object): Promise<Answered> {
    const answer = await this.#send(url, payload);
    if (answer.status >= 300) this.#read(answer);
    return answer;
  }

  /** Sends a signed request. A server may reject any nonce, and supplies a new one with the rejection. */
  async #send(url: string | undefined, payload?: object): Promise<Answered> {
    const key = this.#key!;
    const headers = { "content-type": "application/jose+json" };
    for (let attempt = 1;; attempt++) {
      if (this.#nonce === undefined) {
        const answer = await this.#ask({ method: "HEAD", url: this.#urls.newNonce });
        if (answer.status >= 300) this.#read(answer);
      }
      const who = this.#account === undefined ? { jwk: key.jwk } : { kid: this.#account };
      const body = await key.sign({ ...who, nonce: this.#nonce, url }, payload);
      const answer = await this.#ask({ method: "POST", url, headers, body });
      if (answer.status < 300 || !answer.body.includes(":badNonce")) return answer;
      if (attempt >= noncesMax) this.#read(answer);
    }
  }

  async #ask(
    { url, headers, ...request }: Pick<HttpRequest, "method" | "headers" | "body"> & {
      readonly url: string | undefined;
    },
  ): Promise<Answered> {
    this.#parts.signal.throwIfAborted();
    if (url === undefined) this.#refuse("The response is not from an ACME server");
    const answer = await this.#parts.http.request({
      ...{ ...request, url, timeoutMs, bodyBytesMax },
      headers: { "user-agent": "khutulun", ...headers },
      answerHeaders: ["replay-nonce", "location", "retry-after"],
    });
    if ("failure" in answer) this.#refuse(answer.failure);
    this.#nonce = answer.headers?.["replay-nonce"];
    return answer;
  }

  #read(answer: Answered, fix?: string): Resource {
    const { status, body } = answer;
    let found: Resource | undefined;
    try {
      found = JSON.parse(body);
    } catch {
      // An invalid response body is reported below.
    }
    if (status < 300 && found) return found;
    const isBusy = status === 429 || status === 503;
    this.#refuse(
      found?.detail ??
        `The server returned HTTP ${status}${isBusy ? "" : " without a valid ACME response"}`,
      isBusy ? "Wait: the order is retried when the server allows it" : fix,
      this.#retryAfterMs(answer),
      status === 429,
    );
  }

  /** `Retry-After` is a number of seconds or a date (RFC 9110, section 10.2.3). */
  #retryAfterMs({ headers }: Answered): number | undefined {
    const value = headers?.["retry-after"]?.trim() ?? "";
    const delayMs = /^\d+$/.test(value)
      ? Number(value) * 1_000
      : Date.parse(value) - this.#parts.clock.nowMs();
    return delayMs > 0 ? delayMs : undefined;
  }

  #refuse(
    why: string,
    fix = 'Check "acme", and that each host can reach the server and trusts its certificate',
    retryAfterMs?: number,
    isRateLimit = false,
  ): never {
    const found = problem("TRUST_ACME", {
      what: `${new URL(this.#directory).host} has issued no certificate`,
      why: visibleLine(String(why)).slice(0, whyCharactersMax),
      fix,
    });
    throw new AcmeError(found, retryAfterMs, isRateLimit);
  }
}

/** Whether the server rejected the request itself, so that repeating the request later is useless. */
function isRejected({ status }: Answered): boolean {
  return status >= 400 && status < 500 && status !== 429;
}
