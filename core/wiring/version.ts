/** The version that `khutulun version` prints. */
export const version = "0.1.0";
