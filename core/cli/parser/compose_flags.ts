import { fail } from "../../base/mod.ts";
import { switchFlag } from "./flags.ts";

/** The options that say how a compose project is read and converted. */
export interface ComposeProjectFlags {
  readonly composeFile?: readonly string[];
  readonly envFile?: readonly string[];
  readonly profile?: readonly string[];
  readonly secret?: readonly (readonly [variable: string, secret: string])[];
  readonly inPlace?: boolean;
}

/** The options of commands that refuse a project with unsupported settings. */
export interface ComposeFlags extends ComposeProjectFlags {
  readonly ignore?: readonly string[];
}

function listFlag(placeholder: string, brief: string) {
  return {
    kind: "parsed",
    parse: String,
    optional: true,
    variadic: true,
    placeholder,
    brief,
  } as const;
}

/** The options of commands that read a compose project, but do not deploy it. */
export const composeProjectFlags = {
  composeFile: listFlag("FILE", "Compose: merge this file over the first one (repeatable)"),
  envFile: listFlag("FILE", "Compose: read variables from this file instead of .env (repeatable)"),
  profile: listFlag("NAME", "Compose: activate this profile (repeatable)"),
  secret: {
    ...listFlag(
      "VARIABLE=SECRET",
      "Compose: take the value of a variable from a secret that you have set (repeatable)",
    ),
    parse: parseSecret,
  },
  inPlace: switchFlag("Compose: keep bind mounts at their current paths instead of under /srv"),
} as const;

export const composeFlags = {
  ...composeProjectFlags,
  ignore: listFlag("KEY", "Compose: continue without this unsupported setting (repeatable)"),
} as const;

const flagNames: Readonly<Record<keyof ComposeFlags, string>> = {
  composeFile: "--compose-file",
  envFile: "--env-file",
  profile: "--profile",
  secret: "--secret",
  inPlace: "--in-place",
  ignore: "--ignore",
};

/** Fails if a command without a compose file has an option that applies only to compose files. */
export function rejectComposeFlags(flags: ComposeFlags, template: string | undefined): void {
  const given = Object.entries(flagNames).filter(([key]) => flags[key as keyof ComposeFlags]);
  if (given.length === 0) return;
  fail("CLI_USAGE", {
    what: `Cannot use ${given.map(([, name]) => name).join(", ")} without a compose file`,
    why: template === undefined ? undefined : `"${template}" is not a compose file`,
    fix: "Give the path of a compose file, or leave out the option",
  });
}

function parseSecret(text: string): readonly [string, string] {
  const [, variable, secret] = /^([^=]+)=([a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?)$/.exec(text) ?? [];
  if (variable !== undefined) return [variable, secret];
  return fail("CLI_USAGE", {
    what: `Invalid secret "${text}"`,
    why: "It is VARIABLE=SECRET; the name of a secret is lower-case letters, digits and dashes",
    fix: "Write, for example, --secret POSTGRES_PASSWORD=shop-db",
  });
}
