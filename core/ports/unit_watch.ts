/**
 * Reports state changes of this host's units, so that callers need not poll.
 *
 * With systemd, it uses one D-Bus subscription per manager. Without systemd, it reports the exits of processes that the
 * agent supervises.
 */
export interface UnitWatch {
  /** Whether a service manager is currently signalling all changes. Absent if the watch polls. */
  readonly isSubscribed?: boolean;
  /**
   * Calls back with the name of a changed unit (without `.service`), or with `undefined` if any unit may have changed
   * because the subscription was re-established. Returns a function that stops watching.
   *
   * Units that Khutulun did not create are reported only if `isWatched` selects them.
   */
  watch(
    onChange: (unit: string | undefined) => void,
    isWatched?: (unit: string) => boolean,
  ): Promise<() => Promise<void>>;
}
