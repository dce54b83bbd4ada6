/** The host names under which a browser may reach the dashboard. */
export interface Site {
  /** The dashboard's public URL. */
  readonly url: string;
  /** Returns the dashboard's origin for a `Host` header, or `undefined` if the name is not allowed. */
  originOf(host: string): string | undefined;
}

/** A site on the loopback address. Any port is allowed, because an SSH tunnel may change the port. */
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

/** A site behind a TLS proxy at `url`. Proxies send either the public name or `upstream` as `Host`. */
export function proxiedSite(url: string, upstream: string): Site {
  const { host: name, origin } = new URL(url);
  return {
    url: origin,
    originOf: (host) => [name, upstream].includes(host.toLowerCase()) ? origin : undefined,
  };
}
