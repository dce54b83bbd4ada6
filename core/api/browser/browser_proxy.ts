import { fail, type Problem } from "../../base/mod.ts";
import type { Connection } from "../client.ts";
import { toProblems } from "../problems_error.ts";
import { compressed } from "../server/compress.ts";
import { readBytes } from "../server/read_body.ts";
import { checkDashboardRequest } from "./dashboard_requests.ts";
import { keepOpen } from "./keep_open.ts";
import { type PasswordSignIn, sessionSecondsMax } from "./password_sign_in.ts";
import { acceptsHtml, problemResponse, redirectPage, signInPage } from "./problem_page.ts";
import type { Site } from "./site.ts";

/** The maximum request body size, enough for a saved plan of a large cluster. */
const bodyBytesMax = 32 * 1024 * 1024;

const signInBytesMax = 4 * 1024;

/** The request headers that are forwarded to the agent. Cookies are never forwarded. */
const forwardedHeaders = [
  ...["accept", "accept-encoding", "content-type"],
  ...["if-none-match", "last-event-id"],
];
/** Hop-by-hop headers (RFC 9110, section 7.6.1), and cookies. */
const droppedHeaders = ["connection", "keep-alive", "transfer-encoding", "set-cookie"];

export interface BrowserProxyOptions {
  readonly connection: Connection;
  readonly site: Site;
  /** Returns a random alphanumeric token. */
  readonly newWord: () => string;
  /** Called after a browser has used its sign-in token. */
  readonly onEntered?: () => void;
  /** If set, browsers sign in with a password instead of a token. */
  readonly passwords?: PasswordSignIn;
}

/** An authenticating proxy: signs a browser in with a one-time token or a password, then forwards its requests to the agent. */
export class BrowserProxy {
  readonly #cookie: { readonly name: string; readonly value: string; readonly rest: string };
  /** The currently valid sign-in token. */
  #token: string | undefined;

  constructor(private readonly options: BrowserProxyOptions) {
    const { newWord, site } = options;
    const isSecure = site.url.startsWith("https:");
    this.#cookie = {
      // Cookies are shared across ports, so each dashboard needs its own cookie name.
      name: isSecure ? "__Host-khutulun" : `khutulun-${newWord().slice(0, 8)}`,
      value: newWord(),
      rest: `Path=/; HttpOnly; SameSite=Strict${isSecure ? "; Secure" : ""}`,
    };
  }

  /** Returns a one-time sign-in URL, and invalidates the previous URL. */
  invite(): string {
    this.#token = this.options.newWord();
    return `${this.options.site.url}/enter/${this.#token}`;
  }

  /** Handles one request, and never rejects. */
  async fetch(request: Request): Promise<Response> {
    try {
      return await compressed(request, await this.#handle(request));
    } catch (error) {
      return problemResponse(request, toProblems(error, "handle the browser's request"));
    }
  }

  async #handle(request: Request): Promise<Response> {
    const { pathname, search } = new URL(request.url);
    this.#checkSite(request);
    const [, first, token, last] = pathname.split("/");
    const isSignedIn = this.#isSignedIn(request);
    const { passwords } = this.options;
    if (passwords && request.method === "POST" && pathname === "/sign-in") {
      return await this.#signInWithPassword(request, passwords);
    }
    if (passwords && !isSignedIn) return requirePassword(request, pathname + search);
    if (first === "enter") {
      return isSignedIn
        ? redirectPage("/")
        : this.#signIn(token, last === "now" && request.method === "GET");
    }
    if (!isSignedIn) failNotSignedIn();
    if (request.headers.has("upgrade")) {
      fail("API_BAD_REQUEST", {
        what: "Cannot run a command from a browser",
        fix: "Use a terminal: khutulun service exec",
      });
    }
    return await this.#forward(request, pathname, search);
  }

  /** Rejects unknown host names (DNS rebinding) and cross-origin changes (CSRF). */
  #checkSite({ headers, method }: Request): void {
    const host = headers.get("host") ?? "";
    const allowedOrigin = this.options.site.originOf(host);
    if (allowedOrigin === undefined) {
      fail("API_SITE_REFUSED", {
        what: `The dashboard is not served under the host name "${host}"`,
        fix: `Open the address that khutulun dashboard printed: ${this.options.site.url}`,
      });
    }
    const origin = headers.get("origin");
    const isOriginOptional = method === "GET" || method === "HEAD";
    if (origin === null ? isOriginOptional : origin === allowedOrigin) return;
    fail("API_SITE_REFUSED", {
      what: "The request was refused: it did not come from a dashboard page",
      why: origin === null
        ? 'The request has no "Origin" header'
        : `The request's origin is "${origin}"`,
    });
  }

  /**
   * Exchanges the token for a cookie in two steps. Link previews perform only the first step. The second step is
   * same-site, so the browser sends the new cookie.
   */
  #signIn(token: string | undefined, isSecondStep: boolean): Response {
    if (this.#token === undefined || token !== this.#token) {
      fail("API_SIGN_IN_REFUSED", {
        what: "This sign-in link was already used or has expired",
        why:
          "Each link signs in one browser, and is valid only while the khutulun dashboard command that printed it is running",
        fix: "Run khutulun dashboard again",
      });
    }
    if (!isSecondStep) return redirectPage(`/enter/${token}/now`);
    this.#token = undefined;
    this.options.onEntered?.();
    const { name, value, rest } = this.#cookie;
    const headers = { location: "/", "set-cookie": `${name}=${value}; ${rest}` };
    return new Response(null, { status: 303, headers });
  }

  async #signInWithPassword(request: Request, passwords: PasswordSignIn): Promise<Response> {
    const body = await readBytes(request, signInBytesMax);
    const form = new URLSearchParams(new TextDecoder().decode(body));
    // The proxy appends the client's address. Earlier entries come from the client.
    const client = (request.headers.get("x-forwarded-for") ?? "").split(",").at(-1)!.trim();
    const session = passwords.signIn(form.get("password") ?? "", client);
    // Only the path is used, so that the form cannot redirect to another site.
    const { url } = this.options.site;
    const target = URL.parse(form.get("next") ?? "/", url);
    const next = target?.origin === url ? target.pathname + target.search : "/";
    if (session === undefined) return signInPage(next, "The password is wrong.");
    const { name, rest } = this.#cookie;
    const cookie = `${name}=${session}; Max-Age=${sessionSecondsMax}; ${rest}`;
    return new Response(null, {
      status: 303,
      headers: { location: url + next, "set-cookie": cookie },
    });
  }

  #isSignedIn({ headers }: Request): boolean {
    const { name, value } = this.#cookie;
    const { passwords } = this.options;
    return (headers.get("cookie") ?? "").split("; ")
      .filter((each) => each.startsWith(`${name}=`)).map((each) => each.slice(name.length + 1))
      .some((session) => passwords ? passwords.isValid(session) : session === value);
  }

  async #forward(request: Request, pathname: string, search: string): Promise<Response> {
    const headers = new Headers();
    for (const name of forwardedHeaders) {
      const value = request.headers.get(name);
      if (value !== null) headers.set(name, value);
    }
    const { method } = request;
    const body = request.body === null
      ? undefined
      : new TextDecoder().decode(await readBytes(request, bodyBytesMax));
    checkDashboardRequest(method, pathname, body);
    const response = await this.options.connection.fetch(`${pathname}${search}`, {
      method,
      headers,
      body,
    });
    if (!response.ok && acceptsHtml(request)) {
      const problems = await problemsIn(response.clone());
      if (problems) return problemResponse(request, problems);
    }
    const responseHeaders = new Headers(response.headers);
    for (const name of droppedHeaders) responseHeaders.delete(name);
    responseHeaders.set("x-content-type-options", "nosniff");
    responseHeaders.set("cross-origin-resource-policy", "same-origin");
    const isStream = responseHeaders.get("content-type")?.startsWith("text/event-stream");
    if (isStream) responseHeaders.set("x-accel-buffering", "no"); // disable nginx buffering, so that events are not delayed
    const content = isStream && response.body ? keepOpen(response.body) : response.body;
    return new Response(content, { status: response.status, headers: responseHeaders });
  }
}

/** Returns the sign-in form for a navigation, and rejects any other request. */
function requirePassword(request: Request, next: string): Response {
  if (acceptsHtml(request)) return signInPage(next === "/sign-in" ? "/" : next);
  fail("API_SIGN_IN_REFUSED", {
    what: "This browser is not signed in",
    fix: "Reload the page, and enter the dashboard's password",
  });
}

function failNotSignedIn(): never {
  fail("API_SIGN_IN_REFUSED", {
    what: "This browser is not signed in",
    why:
      "Signing in requires the link that khutulun dashboard prints, and the session ends when that command exits",
    fix: "Run khutulun dashboard, and open the link that it prints",
  });
}

/** Returns the problems in an error response, or `undefined` if there are none. */
async function problemsIn(response: Response): Promise<readonly Problem[] | undefined> {
  const { problems } = await response.json().catch(() => ({})) as { problems?: readonly Problem[] };
  return Array.isArray(problems) && problems.length > 0 ? problems : undefined;
}
