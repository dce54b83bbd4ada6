import type { Problem } from "../../base/mod.ts";
import { statusOf } from "../problem_kind.ts";

/** The page contains only text, so the policy allows only its inline style. */
const headers = {
  "content-type": "text/html; charset=utf-8",
  "content-security-policy": "default-src 'none'; style-src 'unsafe-inline'",
  "cache-control": "no-store",
  "referrer-policy": "no-referrer",
  "x-content-type-options": "nosniff",
};

const style = "body{font:16px/1.5 system-ui,sans-serif;max-width:40rem;margin:15vh auto;" +
  "padding:0 1rem}h1{font-size:1.4rem;line-height:1.3}";

/** Returns problems as an HTML page for a browser navigation, and as JSON otherwise. */
export function problemResponse(request: Request, problems: readonly Problem[]): Response {
  const status = statusOf(problems);
  if (!acceptsHtml(request)) {
    return Response.json({ problems }, { status, headers: { "cache-control": "no-store" } });
  }
  const [{ what, why, fix }] = problems;
  const parts = [
    `<h1>${escape(what)}</h1>`,
    ...[why, fix].map((each) => each && `<p>${escape(each)}`),
  ];
  // Reload after a 503, because the outage may be brief.
  return textPage(parts.filter(Boolean).join("\n"), {
    status,
    ...(status === 503 && { next: "5" }),
  });
}

/** Returns a page that redirects with a meta refresh, which counts as a same-site navigation. */
export function redirectPage(next: string): Response {
  return textPage("<p>Opening the dashboard…", { status: 200, next: `0;url=${next}` });
}

/** Returns the password form. `next` is the path that opens after the sign-in. */
export function signInPage(next: string, error?: string): Response {
  const lines = [
    "<h1>Sign in to Khutulun</h1>",
    ...(error === undefined ? [] : [`<p role="alert">${escape(error)}`]),
    '<form method="post" action="/sign-in">',
    `<input type="hidden" name="next" value="${escape(next)}">`,
    '<label>Password <input type="password" name="password" autocomplete="current-password" required autofocus></label>',
    "<button>Sign in</button></form>",
  ];
  const page = textPage(lines.join("\n"), { status: 403 });
  // With `no-referrer`, a browser sends the form with `Origin: null`, which the CSRF check rejects.
  page.headers.set("referrer-policy", "same-origin");
  page.headers.set(
    "content-security-policy",
    `${headers["content-security-policy"]}; form-action 'self'; frame-ancestors 'none'`,
  );
  return page;
}

/** Whether the request is a browser navigation that expects HTML. */
export function acceptsHtml({ headers, method }: Request): boolean {
  return method === "GET" && (headers.get("accept") ?? "").includes("text/html");
}

function textPage(
  body: string,
  { status, next }: { readonly status: number; readonly next?: string },
): Response {
  const lines = [
    '<!doctype html><html lang="en"><meta charset="utf-8">',
    '<meta name="viewport" content="width=device-width, initial-scale=1">',
    '<meta name="color-scheme" content="light dark">',
    ...(next === undefined ? [] : [`<meta http-equiv="refresh" content="${escape(next)}">`]),
    `<title>Khutulun</title><style>${style}</style>`,
    body,
  ];
  return new Response(`${lines.join("\n")}\n`, { status, headers });
}

function escape(text: string): string {
  return text.replaceAll(/[&<>"]/g, (each) => `&#${each.charCodeAt(0)};`);
}
