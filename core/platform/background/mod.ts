/** Commands that outlive the agent; see the port `BackgroundCommands`. */
export { type BackgroundOptions, SystemBackgroundCommands } from "./background_commands.ts";
