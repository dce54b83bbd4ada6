/** Problem codes of `core/clout`. */
export const cloutCodes = {
  CLOUT_FORMAT: "The text is not a Clout, or has an unsupported version",
} as const;
