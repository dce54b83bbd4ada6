import { fail, visibleLine } from "../../base/mod.ts";
import type { Clock, HttpAnswer, HttpClient, HttpRequest } from "../../ports/mod.ts";
import { type AccountKey, requestForNames } from "../../trust/mod.ts";

/** What proves that a name is ours. */
export interface Proof {
  /** Without `*.`. */
  readonly name: string;
  readonly token: string;
  readonly authorization: string;
}

/** How names are proved. */
export interface Prover {
  readonly type: "http-01" | "dns-01";
  /** What to check where the server does not accept a proof. */
  readonly fix: string;
  show(proofs: readonly Proof[]): Promise<void>;
  /** Is called also where `show` has failed. */
  hide(proofs: readonly Proof[]): Promise<void>;
}

export interface AcmeParts {
  readonly http: HttpClient;
  readonly clock: Pick<Clock, "sleep">;
  readonly key: AccountKey;
  readonly signal: AbortSignal;
}

/** The objects of the protocol, as far as they are read here. */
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
  readonly meta?: { readonly termsOfService?: string };
}

type Answered = Extract<HttpAnswer, { status: number }>;

const timeoutMs = 30_000;
const bodyBytesMax = 1024 * 1024;
const noncesMax = 10;
const pollEveryMs = 1_000;
const pollsMax = 120;
const whyCharactersMax = 400;

/** Orders one certificate from an ACME server (RFC 8555, section 7). Throws `TRUST_ACME`. */
export class AcmeClient {
  readonly #directory: string;
  readonly #parts: AcmeParts;
  #urls: Resource = {};
  #account: string | undefined;
  #nonce: string | undefined;

  constructor(directory: string, parts: AcmeParts) {
    this.#directory = directory;
    this.#parts = parts;
  }

  /** Finds the account of the key, or makes it. */
  async signIn({ agrees, email }: { readonly agrees: boolean; readonly email?: string }) {
    this.#urls = this.#read(await this.#ask({ method: "GET", url: this.#directory }));
    const terms = this.#urls.meta?.termsOfService;
    if (terms !== undefined && !agrees) {
      this.#refuse(`It has terms of service: ${terms}`, "Read them, and set agree_to_terms: true");
    }
    const contact = email === undefined ? {} : { contact: [`mailto:${email}`] };
    const answer = await this.#post(this.#urls.newAccount, {
      termsOfServiceAgreed: agrees,
      ...contact,
    });
    this.#account = answer.headers?.location;
  }

  /** Returns the certificate for a key (PEM), followed by those of its issuers. */
  async order(names: readonly string[], key: string, prover: Prover): Promise<string> {
    const identifiers = names.map((value) => ({ type: "dns", value }));
    const made = await this.#post(this.#urls.newOrder, { identifiers });
    const url = made.headers?.location;
    await this.#prove(this.#read(made).authorizations ?? [], prover);
    const { finalize } = await this.#until(url, "ready");
    await this.#post(finalize, { csr: await requestForNames(key, names) });
    return (await this.#post((await this.#until(url, "valid")).certificate)).body;
  }

  async #prove(authorizations: readonly string[], prover: Prover): Promise<void> {
    const open: (Proof & { readonly at: string; readonly url?: string })[] = [];
    for (const at of authorizations) {
      const { status, identifier, challenges } = this.#read(await this.#post(at));
      if (status === "valid") continue;
      const name = identifier?.value ?? "";
      const { url, token = "" } = challenges?.find(({ type }) => type === prover.type) ?? {};
      if (!/^[\w-]+$/.test(token)) {
        this.#refuse(`It offers no challenge ${prover.type} for ${name}`);
      }
      open.push({ at, url, name, token, authorization: this.#parts.key.authorize(token) });
    }
    if (open.length === 0) return;
    try {
      await prover.show(open);
      for (const { url } of open) await this.#post(url, {});
      for (const { at } of open) await this.#until(at, "valid", prover.fix);
    } finally {
      await prover.hide(open);
    }
  }

  async #until(url: string | undefined, wanted: string, fix?: string): Promise<Resource> {
    for (let poll = 0; poll < pollsMax; poll++) {
      const found = this.#read(await this.#post(url));
      if (found.status === wanted) return found;
      if (!["pending", "processing", "ready"].includes(found.status ?? "")) {
        const error = found.error ?? found.challenges?.find((each) => each.error)?.error;
        this.#refuse(error?.detail ?? `The order is ${found.status}`, fix);
      }
      await this.#parts.clock.sleep(pollEveryMs, this.#parts.signal);
    }
    this.#refuse("It takes too long", fix);
  }

  /** A server may refuse any nonce, and gives another with that. */
  async #post(url: string | undefined, payload?: object): Promise<Answered> {
    const { key } = this.#parts;
    const headers = { "content-type": "application/jose+json" };
    for (let attempt = 1;; attempt++) {
      if (this.#nonce === undefined) await this.#ask({ method: "HEAD", url: this.#urls.newNonce });
      const who = this.#account === undefined ? { jwk: key.jwk } : { kid: this.#account };
      const body = await key.sign({ ...who, nonce: this.#nonce, url }, payload);
      const answer = await this.#ask({ method: "POST", url, headers, body });
      if (answer.status < 300) return answer;
      if (!answer.body.includes(":badNonce") || attempt >= noncesMax) this.#read(answer);
    }
  }

  async #ask(
    { url, headers, ...request }: Pick<HttpRequest, "method" | "headers" | "body"> & {
      readonly url: string | undefined;
    },
  ): Promise<Answered> {
    this.#parts.signal.throwIfAborted();
    if (url === undefined) this.#refuse("It does not answer as an ACME server");
    const answer = await this.#parts.http.request({
      ...{ ...request, url, timeoutMs, bodyBytesMax },
      headers: { "user-agent": "khutulun", ...headers },
      answerHeaders: ["replay-nonce", "location"],
    });
    if ("failure" in answer) this.#refuse(answer.failure);
    this.#nonce = answer.headers?.["replay-nonce"];
    return answer;
  }

  #read({ status, body }: Answered): Resource {
    let found: Resource | undefined;
    try {
      found = JSON.parse(body);
    } catch {
      // said below
    }
    if (status < 300 && found) return found;
    this.#refuse(found?.detail ?? `It answered ${status}, and not as an ACME server`);
  }

  #refuse(why: string, fix = 'Check "acme", and that each host reaches and trusts it'): never {
    fail("TRUST_ACME", {
      what: `${new URL(this.#directory).host} has issued no certificate`,
      why: visibleLine(String(why)).slice(0, whyCharactersMax),
      fix,
    });
  }
}
