/**
 * Shell completion. `scripts.ts` has the scripts for bash, zsh and fish, which distribution packages also ship.
 * `live_names.ts` fetches candidates from the agent.
 */
export { completionScript } from "./scripts.ts";
