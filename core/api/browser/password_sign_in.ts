/**
 * Password authentication for a dashboard that runs as a service. Such a dashboard cannot print sign-in links, because
 * every viewer can read its log.
 *
 * A session is a signed expiry time, so it survives a restart and is valid at every replica. The signing key depends on
 * the password and on the context's private key: changing either ends all sessions, and a stolen cookie is of no use for
 * guessing the password.
 */
import { createHmac, timingSafeEqual } from "node:crypto";
import { fail } from "../../base/mod.ts";

export const sessionSecondsMax = 30 * 24 * 3_600;

/** The number of wrong passwords that one client may send in one window. */
const failuresMax = 10;
const windowMs = 60_000;
/** Further clients share one counter until the window ends. */
const clientsMax = 1_000;

export interface PasswordOptions {
  readonly password: string;
  /** A secret with high entropy, which all replicas share. */
  readonly pepper: string;
  readonly clock: { nowMs(): number; monotonicMs(): number };
}

export class PasswordSignIn {
  readonly #options: PasswordOptions;
  readonly #key: Uint8Array;
  /** The number of wrong passwords in the current window, by client address. */
  readonly #failures = new Map<string, number>();
  #windowEndMs = -Infinity;

  constructor(options: PasswordOptions) {
    this.#options = options;
    this.#key = hmac(options.pepper, options.password);
  }

  /** Returns a new session for the right password, and `undefined` for a wrong one. Throws if the client is rate limited. */
  signIn(password: string, client: string): string | undefined {
    const { clock, pepper } = this.#options;
    if (clock.monotonicMs() >= this.#windowEndMs) {
      this.#failures.clear();
      this.#windowEndMs = clock.monotonicMs() + windowMs;
    }
    const counter = this.#failures.has(client) || this.#failures.size < clientsMax ? client : "";
    const failures = this.#failures.get(counter) ?? 0;
    if (failures >= failuresMax) {
      fail("API_SIGN_IN_REFUSED", {
        what: "Too many wrong passwords",
        fix: "Wait for a minute, and sign in again",
      });
    }
    if (timingSafeEqual(hmac(pepper, password), this.#key)) {
      const expiry = String(Math.floor(clock.nowMs() / 1_000) + sessionSecondsMax);
      return `${expiry}.${hmac(this.#key, expiry).toHex()}`;
    }
    this.#failures.set(counter, failures + 1);
    return undefined;
  }

  /** Whether `signIn()` issued the session, and the session has not expired. */
  isValid(session: string): boolean {
    const [, expiry, signature] = /^(\d{1,12})\.([0-9a-f]{64})$/.exec(session) ?? [];
    return expiry !== undefined &&
      timingSafeEqual(Uint8Array.fromHex(signature), hmac(this.#key, expiry)) &&
      this.#options.clock.nowMs() < Number(expiry) * 1_000;
  }
}

function hmac(key: string | Uint8Array, text: string): Uint8Array {
  return new Uint8Array(createHmac("sha256", key).update(text).digest());
}
