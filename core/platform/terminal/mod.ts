/** The Deno-specific layer for `cli/`: the user's terminal, standard streams, files and contexts. */
export { UserContexts } from "./context_files.ts";
export { onInterrupt } from "./interrupt.ts";
export { openBrowser } from "./open_browser.ts";
export { StandardOutput } from "./standard_output.ts";
export { userFiles } from "./user_files.ts";
export { userTerminal } from "./user_terminal.ts";
