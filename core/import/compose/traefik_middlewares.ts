/** Converts the middlewares of a Traefik router to the settings of a site. */
import { type Label, middlewareSettings, namesIn } from "./proxy_settings.ts";
import type { RequestedSettings } from "./site_request.ts";

type Effect = RequestedSettings & { readonly toHttps?: true };

/** Returns `undefined` unless the project defines all middlewares of the list, and the front can apply all their options. */
export function convertMiddlewares(
  list: string,
  site: string,
  labels: readonly Label[],
): Effect | undefined {
  let all: Effect = {};
  // The loop also visits the members of chains, each once.
  const names = new Set(namesIn(list));
  for (const middleware of names) {
    const options = middlewareSettings(middleware, labels);
    if (options.length === 1 && options[0].name === "chain.middlewares") {
      for (const member of namesIn(options[0].value)) names.add(member);
      continue;
    }
    const effect = effectOf(options, site);
    // Two allow lists or logins would both apply.
    if (
      !effect || Object.keys(effect).some((key) => key in all && !/^(compress|toHttps)$/.test(key))
    ) return undefined;
    all = { ...all, ...effect };
  }
  return all;
}

function effectOf(options: readonly Label[], site: string): Effect | undefined {
  const valueOf = (key: string): string =>
    [...new Set(options.filter(({ name }) => name.endsWith(`.${key}`)).map(({ value }) => value))]
      .join("\0");
  const is = (pattern: RegExp): boolean =>
    options.length > 0 && options.every(({ name }) => pattern.test(name));
  if (is(/^redirectscheme\b/)) return { toHttps: true };
  if (is(/^compress\b/)) return { compress: true };
  if (is(/^ip(allow|white)list\.sourcerange$/)) return { allow: namesIn(valueOf("sourcerange")) };
  if (is(/^basicauth\.(users|realm)$/)) return { users: namesIn(valueOf("users")).join("\n") };
  if (is(/^headers\.(stsseconds|forcestsheader)$/)) {
    return { hsts_seconds: Number(valueOf("stsseconds")) };
  }
  if (is(/^redirectregex\./)) return redirectOf(valueOf("regex"), valueOf("replacement"), site);
  const path = site.replace(/^[^/]*|\/$/g, "");
  const isOwnPath = path !== "" && valueOf("prefixes").replace(/\/$/, "") === path;
  return is(/^stripprefix\.prefixes$/) && isOwnPath ? { strip_prefix: true } : undefined;
}

/** Recognises the expressions that remove "www.", and those that replace one whole name. */
function redirectOf(regex: string, replacement: string, site: string): Effect | undefined {
  const from = /^\^?https\??:\/\/(www\.|[a-z0-9.-]+\/)\(\.[*+]\)\$?$/.exec(
    regex.replace(/\\([./])/g, "$1"),
  )?.[1];
  const to = /^https:\/\/([a-z0-9.-]+\/|)\$(1|\{1\})$/.exec(replacement)?.[1];
  if (from === undefined || to === undefined || (from === "www.") !== (to === "")) return undefined;
  const url = site.replace(/\/?$/, "/");
  return url.startsWith(from) ? { redirect: (to + url.slice(from.length)).slice(0, -1) } : {};
}
