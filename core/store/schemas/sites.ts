/** The claims on sites. One document holds the claims of all services, so that one write takes all sites of a deploy or none. */

export interface SiteClaimsSpec {
  readonly services: readonly SiteHolderSpec[];
}

/** A service that has sites or a front. */
export interface SiteHolderSpec {
  readonly namespace: string;
  readonly service: string;
  /**
   * The claimed sites, such as `example.org/api`. An empty list stays until the service is deleted, because the fronts must still
   * acknowledge the drains of replicas that had sites.
   */
  readonly sites?: readonly string[];
  readonly isFront?: true;
  /** The generation of the graph that a deploy replaces. While that graph is the newest, `sites` has the sites of both graphs. */
  readonly base?: number;
}
