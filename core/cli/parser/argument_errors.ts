/** Messages for invalid arguments. The parser's own formatter selects a message by class name, which the minified bundle lacks. */
import {
  AliasNotFoundError,
  ArgumentParseError,
  EnumValidationError,
  FlagNotFoundError,
  UnexpectedFlagError,
  UnexpectedPositionalError,
  UnsatisfiedFlagError,
  UnsatisfiedPositionalError,
} from "@stricli/core";
import { nearest } from "../../base/mod.ts";

export function describeArgumentError(error: Error): string {
  if (error instanceof FlagNotFoundError) {
    const name = error.input.replace(/^--/, "");
    // Filter the parser's suggestions, which are too loose: any two short names count as similar.
    const near = nearest(name, error.corrections.map((each) => each.replace(/^--/, "")));
    return `There is no option "--${name}"${near ? `: did you mean "--${near}"?` : ""}`;
  }
  if (error instanceof AliasNotFoundError) return `There is no option "-${error.input}"`;
  if (error instanceof ArgumentParseError) {
    const { exception, externalFlagNameOrPlaceholder: name } = error;
    // Argument placeholders are upper case; option names are not.
    const subject = /[a-z]/.test(name) ? `--${name}` : name;
    return `Invalid value for ${subject}: ${
      exception instanceof Error ? exception.message : exception
    }`.trim();
  }
  if (error instanceof EnumValidationError) {
    const { externalFlagName, input, values } = error;
    return `Invalid value "${input}" for --${externalFlagName}: use one of ${values.join(", ")}`;
  }
  if (error instanceof UnsatisfiedFlagError) {
    return `The option --${error.externalFlagName} needs a value`;
  }
  if (error instanceof UnexpectedFlagError) {
    return `The option --${error.externalFlagName} is given twice`;
  }
  if (error instanceof UnexpectedPositionalError) {
    const count = error.expectedCount === 0 ? "none" : `only ${error.expectedCount}`;
    return `Unexpected argument "${error.input}": the command takes ${count}`;
  }
  if (error instanceof UnsatisfiedPositionalError) {
    const { placeholder } = error;
    return placeholder === "WORD"
      ? "An argument is missing"
      : `The argument ${placeholder} is missing`;
  }
  return error.message.trim();
}
