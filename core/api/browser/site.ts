/** The host names under which a browser may reach the dashboard. */
export interface Site {
  /** The address of a page as people open it. */
  readonly url: string;
  /** Returns the dashboard's origin for a `Host` header, or `undefined` if the name is not allowed. */
  originOf(host: string): string | undefined;
}

/** Pages on this machine. Behind a tunnel of SSH the browser knows them by another port. */
export function loopbackSite(url: string): Site {
  return {
    url,
    originOf(host) {
      const asked = URL.parse(`http://${host}`);
      const isOurs = asked?.pathname === "/" &&
        /^(?:localhost|127(?:\.\d+){3}|\[::1\])$/.test(asked.hostname);
      return isOurs ? asked.origin : undefined;
    },
  };
}

/** Pages behind a proxy that speaks TLS at `url`. Some proxies tell the name that the browser used, others that of `upstream`. */
export function proxiedSite(url: string, upstream: string): Site {
  const { host: name, origin } = new URL(url);
  return {
    url: origin,
    originOf: (host) => [name, upstream].includes(host.toLowerCase()) ? origin : undefined,
  };
}
