export { shellQuote as quote } from "../../../base/mod.ts";
