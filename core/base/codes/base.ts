/** Problem codes that belong to no particular module. */
export const baseCodes = {
  BASE_INTERNAL: "A defect of Khutulun itself",
} as const;
