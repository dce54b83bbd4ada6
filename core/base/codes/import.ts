/** Problem codes of `core/import`. */
export const importCodes = {
  IMPORT_COMPOSE: "A Compose project has an error that Docker Compose also rejects",
  IMPORT_FILE: "A file to import is missing or is not a text file",
  IMPORT_FORM: "A file is not of a kind that can be imported",
  IMPORT_LIMIT: "A file to import is too large, or expands too far",
  IMPORT_MISSPELLED: "A key of a compose file is ignored, and resembles a key of Khutulun",
  IMPORT_OPTION: "An option does not apply to the imported files",
  IMPORT_UNSUPPORTED: "A compose file has a setting that Khutulun cannot apply",
  IMPORT_INVALID: "The template that the import generated is not valid",
} as const;
