import type { SiteSettings } from "../../base/mod.ts";
import type { YamlNode } from "../../yaml/mod.ts";
import type { Label, ProxySetting } from "./proxy_settings.ts";

/** `login` and `certificate` name a secret of the project or of the cluster. */
export interface RequestedSettings extends SiteSettings {
  /** The users of a login from a proxy's labels, in the format of htpasswd. */
  readonly users?: string;
}

/** A site that a compose service asks for. */
export interface SiteRequest {
  readonly site: string;
  /** The container's port, if the request names one. */
  readonly port?: string;
  readonly settings?: RequestedSettings;
  readonly at: YamlNode;
}

export interface LabelSites {
  readonly proxy: "Traefik" | "Caddy";
  readonly requests: readonly SiteRequest[];
  /** The labels that the proxy reads. */
  readonly labels: readonly Label[];
  /** The first setting that prevents the conversion. */
  readonly unsupported?: ProxySetting;
  /** The labels whose restrictions are in the requests' settings. */
  readonly applied: readonly Label[];
}
