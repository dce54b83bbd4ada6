import { Call } from "../../clout/mod.ts";
import type { Parameter } from "../resolve/model.ts";
import { Datum } from "./datum.ts";

/** Returns the placeholder for an input with an invalid value: a call that is never evaluated. */
export function deferredInput(parameter: Parameter): Datum {
  return new Datum(new Call("get_input", [parameter.name]), parameter.key, parameter.schema);
}
