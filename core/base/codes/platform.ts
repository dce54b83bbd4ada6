/** Problem codes of `core/platform`. */
export const platformCodes = {
  PLATFORM_EXECUTABLE_DAMAGED: "The executable file is damaged",
  PLATFORM_NO_CACHE: "No cache directory is available for unpacking the executable",
  PLATFORM_NO_LINGER: "The units of a user stop when the user logs out",
  PLATFORM_NO_SYSTEMD: "No systemd manager can run the units",
  PLATFORM_COMMAND_MISSING: "A command is missing on this host",
  PLATFORM_COMMAND_NOT_EXECUTABLE: "A file is not executable",
  PLATFORM_DIRECTORY_MISSING: "The working directory of a command does not exist",
  PLATFORM_NO_TERMINAL: "A command cannot be given a terminal",
  PLATFORM_PROCESS_NOT_STARTED: "A process could not be started",
  PLATFORM_PROCESS_STAYS: "A process does not exit, even after it was killed",
  PLATFORM_RENDERER: "The rendering thread crashed for a reason unrelated to the file",
  PLATFORM_TEMPLATE: "A file of a template cannot be rendered",
} as const;
