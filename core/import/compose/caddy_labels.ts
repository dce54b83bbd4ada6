/** Reads the sites that a service's labels define for caddy-docker-proxy. */
import { type Label, namesIn } from "./proxy_settings.ts";
import type { LabelSites, RequestedSettings, SiteRequest } from "./site_request.ts";

/** A `reverse_proxy` directive to the container itself, with an optional path prefix, scheme and port. */
const upstream = /^reverse_proxy (?:(\/\S*?)\* )?\{\{ ?upstreams(?: (http|h2c))?(?: (\d+))? ?\}\}$/;

export function caddySites(labels: readonly Label[]): LabelSites | undefined {
  if (!labels.some(({ name }) => /[._]reverse_proxy(_\d+)?$/.test(name))) return undefined;
  const known = new Set(labels.filter(({ name }) => /^caddy(_\d+|_ingress_network)?$/.test(name)));
  const addresses = labels.filter(({ name }) => /^caddy(_\d+)?$/.test(name));
  const requests = addresses.flatMap((address) => {
    const hosts = hostsOf(address);
    if (hosts.length === 0 || !hosts.every((host) => /^[\w.*-]+$/.test(host))) return [];
    const block = new Block(labels.filter(({ name }) => name.startsWith(`${address.name}.`)));
    const [settings, routes] = [block.settings(), block.routes()];
    // Caddy merges the blocks of one address, so a restriction would also apply to the other block's routes.
    const isMerged = addresses.some((it) =>
      it !== address && hostsOf(it).some((host) => hosts.includes(host))
    );
    if (!isMerged || !(settings.allow || settings.users)) {
      for (const label of block.read) known.add(label);
    }
    return routes.flatMap((route) =>
      hosts.map((host) => ({
        ...route,
        site: host + route.site,
        settings: { ...settings, ...route.settings },
      }))
    );
  });
  const unsupported = labels.find((each) => !known.has(each));
  return { proxy: "Caddy", labels, requests, unsupported, applied: [...known] };
}

function hostsOf({ value }: Label): string[] {
  return namesIn(value.toLowerCase()).map((each) => each.replace(/^https?:\/\//, ""));
}

/** The directives of one site block. */
class Block {
  /** The labels that have been converted. */
  readonly read = new Set<Label>();

  constructor(private readonly labels: readonly Label[]) {}

  settings(): RequestedSettings {
    this.#take(/^(log|tls)\b/, ({ name }) => name.split(".").length === 2);
    const [hsts] = this.#take(/^header Strict-Transport-Security "?max-age=(\d+);?"?$/i);
    const allow = this.#allowList();
    const users = this.#users();
    return {
      ...(this.#take(/^encode\b/).length > 0 && { compress: true }),
      ...(hsts && { hsts_seconds: Number(hsts.words[0]) }),
      ...(allow && { allow }),
      ...(users && { users }),
    };
  }

  /** `site` is only the path. */
  routes(): SiteRequest[] {
    const redirects = this.#take(/^redir https:\/\/([\w.-]+)\{uri\}(?: (?:permanent|30[18]))?$/)
      .map(({ label, words: [redirect] }) => ({ site: "", settings: { redirect }, at: label.at }));
    if (redirects.length > 0) return redirects;
    const hasBody = ({ name }: Label): boolean =>
      this.labels.some((it) => it.name.startsWith(`${name}.`));
    const handlers = this.#take(/^handle_path (\/[^\s*]+)\*$/, hasBody).flatMap((
      { label, words: [site] },
    ) =>
      this.#take(
        new RegExp(`^handle_path (?!.*\\*)${upstream.source.slice(1)}`),
        ({ name }) => name.startsWith(`${label.name}.`),
      ).map(routeOf).map((it): SiteRequest => ({
        ...it,
        site,
        settings: { ...it.settings, strip_prefix: true },
      }))
    );
    return [...this.#take(upstream).map(routeOf), ...handlers];
  }

  /** Recognises a matcher for all other addresses, whose requests are refused. */
  #allowList(): string[] | undefined {
    const lines = this.labels.map(lineOf);
    const [matchers, refusals] = [/^@/, /^(abort|respond) /].map((it) =>
      lines.filter((line) => it.test(line))
    );
    const [, name, networks] =
      /^(@\w+) not (?:remote|client)_ip ([\da-fA-F:./ ]+)$/.exec(matchers.join()) ?? [];
    if (
      !name ||
      !new RegExp(`^(abort ${name}|respond ${name} ("[^"]*" )?40[34])$`).test(refusals.join())
    ) return undefined;
    this.#take(/^(@|abort |respond )/);
    return namesIn(networks);
  }

  /** Recognises one login for all paths. */
  #users(): string {
    const [first] = this.labels.filter((each) => /^basic_?auth\b/.test(lineOf(each)));
    const isInFirst = ({ name }: Label): boolean =>
      name.split(".")[1] === first?.name.split(".")[1];
    const users = this.#take(
      /^basic_?auth (\w\S*) (\S+)$/,
      (it) => isInFirst(it) && it.name.split(".").length === 3,
    );
    if (users.length > 0) this.#take(/^basic_?auth( \/?\*)?$/, isInFirst);
    return users.map(({ words }) => words.join(":")).join("\n");
  }

  #take(pattern: RegExp, isWanted: (label: Label) => boolean = () => true): Directive[] {
    return this.labels.filter(isWanted).flatMap((label) => {
      const words = pattern.exec(lineOf(label))?.slice(1);
      if (words) this.read.add(label);
      return words ? { label, words } : [];
    });
  }
}

interface Directive {
  readonly label: Label;
  readonly words: readonly string[];
}

function routeOf({ label: { at }, words: [site = "", scheme, port] }: Directive): SiteRequest {
  return { site, port, settings: scheme === "h2c" ? { http2: true } : {}, at };
}

/** Joins the keys below the address and the value. Numbers around a key only order and separate directives. */
function lineOf({ name, value }: Label): string {
  const keys = name.split(".").slice(1).map((key) => key.replace(/^\d+_|_\d+$/g, ""));
  return [...keys, value].join(" ").replace(/\s+/g, " ").trim();
}
