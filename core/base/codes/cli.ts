/** Problem codes of `core/cli`. */
export const cliCodes = {
  CLI_USAGE: "The command line is invalid",
  CLI_FILE: "A file named on the command line cannot be used",
  CLI_IMAGE: "An image cannot be taken from the local podman or Docker",
  CLI_PRUNE_MANY: "Pruning would delete all services of a folder or file, or most of them",
  CLI_FOLDER_CONFLICT: "The service is managed by khutulun apply from another folder",
  CLI_TIMEOUT: "The change was not complete within --timeout",
  CLI_NOT_READY: "A change to the service failed, or an output has no value yet",
  CLI_INTERRUPTED: "The command was interrupted",
} as const;
