/** The documents that tie a host to one machine. */

/** `hosts/<host>/machine.<generation>`: the machine that holds the host's identity. Each boot writes one generation. */
export interface MachineClaimSpec {
  /** The kernel's boot id. */
  readonly boot: string;
  /** See `MachineRecordSpec.installation`. */
  readonly installation: string;
  /** The machine's own name, which may differ from the host's name. */
  readonly name: string;
  readonly machine?: string;
  /** The boots of copies that took the identity while its holder was still running. Their agents must stop. */
  readonly rejected: readonly string[];
}

/** `machine.yaml` on the host's disk: the last claim that an agent made from this disk. */
export interface MachineRecordSpec {
  readonly host: string;
  readonly cluster: string;
  readonly boot: string;
  /** A random id that all copies of the disk share. A reinstalled host has a new id. */
  readonly installation: string;
  /** The id of the last agent process that stopped gracefully. */
  readonly stopped?: string;
}

/** `duplicate.yaml` on the disk of a copy. While the file exists, the machine runs none of the host's instances. */
export interface DuplicateMarkerSpec {
  readonly host: string;
  /** The boot in which the copy was detected. */
  readonly boot: string;
  /** The evidence, as a sentence. */
  readonly why: string;
}

/** Another machine with a host's identity, as listed in the host's document. */
export interface DuplicateSpec {
  readonly address: string;
  /** The machine's own name. An older agent does not report it. */
  readonly name?: string;
  /** The API endpoint of an older agent, which does not detect that it is a copy, and acts as the host. */
  readonly api?: string;
}
