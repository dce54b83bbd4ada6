/** Problem codes that belong to no particular module. */
export const baseCodes = {
  BASE_INTERNAL: "A bug in Khutulun",
} as const;
