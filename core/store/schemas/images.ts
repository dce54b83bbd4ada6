/** The index of a service's stored images. */

export interface ImageIndexSpec {
  /** Oldest first. */
  readonly images: readonly StoredImageSpec[];
  readonly leases: readonly ImageLeaseSpec[];
}

/** Identifies the image that a node needs on the hosts of one architecture. */
export interface ImageKey {
  readonly node: string;
  /** The image's name in the template, or a digest of the build inputs. */
  readonly source: string;
  readonly architecture: string;
}

export interface StoredImageSpec extends ImageKey {
  readonly id: string;
  /** The name of the directory that holds the image. The plugin defines its `format`. */
  readonly directory: string;
  readonly format: string;
  /** The host that published the image. */
  readonly host: string;
  /** The newest graph generation on which a change of this entry was based. */
  readonly generation: number;
  /** The `service` generations that have used the image. The image is removed after the history has lost all of them. */
  readonly requests: readonly number[];
  /** For a named image: the revision of each instance that runs it, by instance id. */
  readonly instances?: Readonly<Record<string, number>>;
}

/** Announces that a host is building or exporting an image, so that other hosts wait instead of repeating the work. */
export interface ImageLeaseSpec extends ImageKey {
  readonly host: string;
  /** The graph generation that needs the image. */
  readonly generation: number;
  /** The directory to which the host is exporting the image. */
  readonly directory?: string;
  /** Why the host could not publish the image. Other hosts do not wait for such a lease. */
  readonly failure?: string;
}
