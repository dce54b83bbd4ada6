/** Words as a script has them. */
export { shellQuote as quote } from "../../../base/mod.ts";
