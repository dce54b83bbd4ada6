/** Problem codes of `core/import`. */
export const importCodes = {
  IMPORT_FILE: "A file to import is missing, or no text",
  IMPORT_FORM: "A file is not of a kind that can be imported",
  IMPORT_LIMIT: "A file to import is too large, or expands too far",
  IMPORT_OPTION: "An option names what the imported files do not have",
} as const;
