/** Handovers: the order between a program whose node was removed from the template, and the programs that take over from it. */

/** The facts about a removed node's program that the new graph lacks. Stored on the program's tombstone. */
export interface Handover {
  /** The nodes that take over the program's sites, fixed ports or clients. */
  readonly successors: readonly string[];
  /** The remaining nodes that used the program. */
  readonly clients: readonly string[];
  readonly ports: readonly HandoverPort[];
  /** The further names of a container on its networks. */
  readonly aliases?: readonly string[];
  /** The ids of the program's ports, directories and networks, and of the removed programs that it depends on. */
  readonly uses: readonly string[];
  /** The program or one of its relationships has a teardown script. */
  readonly hasTeardown?: true;
  /** Only the relationships of remaining clients have teardown scripts. Those scripts run while the program serves. */
  readonly outlastsTeardown?: true;
  /**
   * The ids of the instances that start only after the program's removal, because of a claim or a teardown script. If the program keeps
   * serving, they wait only for the teardown.
   */
  readonly precedes: readonly string[];
}

export interface HandoverPort {
  /** The id of the port's instance. */
  readonly id: string;
  /** The id before the handover, if the port has given that id to the port of a successor. */
  readonly formerId?: string;
  readonly kind: string;
  readonly number: number;
  /** The port number inside a container. */
  readonly inside?: number;
  /** The port's sites, as `formatSite` writes them. */
  readonly sites: readonly string[];
}
