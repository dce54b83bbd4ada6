/** Problem codes that belong to no particular module. */
export const baseCodes = {
  BASE_DISK: "A disk is full, read-only or failing",
  BASE_INTERNAL: "A bug in Khutulun",
} as const;
