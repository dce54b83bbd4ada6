/** The keys of the compose notes that commands treat specially. They are not in `core/import`, which the CLI loads only on demand. */
export const composeNoteKeys = {
  /** Local files that are not deployed. The note is `lost` until the service has the folder as data. */
  localData: "local-data",
  /** A near miss of `x-sites` or `x-khutulun`. Commands other than `import` print a warning instead of the note. */
  misspelled: "misspelled-key",
} as const;
