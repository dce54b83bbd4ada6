export { joinPath, normalPath, parentOf } from "../base/mod.ts";
