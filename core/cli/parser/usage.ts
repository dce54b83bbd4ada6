/** The parts of a command's parameter declaration that help and usage lines need. */
export interface UsageParameters {
  readonly flags?: Readonly<Record<string, UsageFlag>>;
  /** Maps each short option letter to its long name. */
  readonly aliases?: Readonly<Record<string, string>>;
  readonly positional?:
    | { readonly kind: "tuple"; readonly parameters: readonly UsagePositional[] }
    | { readonly kind: "array"; readonly minimum?: number; readonly parameter: UsagePositional };
}

/** The parts of an option's declaration that the help needs. */
export interface UsageFlag {
  readonly kind: string;
  readonly brief?: string;
  readonly values?: readonly string[];
  readonly withNegated?: boolean;
  readonly optional?: boolean;
  readonly default?: unknown;
  readonly placeholder?: string;
}

interface UsagePositional {
  readonly brief?: string;
  readonly placeholder?: string;
  readonly optional?: boolean;
}

/** Returns the usage after a command's name, such as `NAME [INSTANCE]`: the required options and all arguments. */
export function usageOf({ flags = {}, positional }: UsageParameters): string {
  const required = Object.entries(flags)
    .filter(([, flag]) => !flag.optional && flag.default === undefined)
    .map(([name, { kind, placeholder }]) =>
      kind === "boolean" ? `--${name}` : `--${name} ${placeholder ?? "VALUE"}`
    );
  return [...required, ...argumentsOf(positional)].join(" ");
}

function argumentsOf(positional: UsageParameters["positional"]): string[] {
  if (positional === undefined) return [];
  if (positional.kind === "tuple") {
    return positional.parameters.map(({ placeholder = "WORD", optional }) =>
      optional ? `[${placeholder}]` : placeholder
    );
  }
  const { minimum = 0, parameter: { placeholder = "WORD" } } = positional;
  return [minimum > 0 ? `${placeholder}...` : `[${placeholder}...]`];
}
