/**
 * The variables of a Procfile's env files. Users commit the template but not these files, and no rule recognises every
 * credential, so a value is a secret unless it is known to be harmless. The secret is named after the service and the
 * variable, so that `service deploy --env-file` finds the secret's value in the same file.
 */
import { fail } from "../../base/mod.ts";
import { type EnvFiles, readEnvFiles, whyNoSecretValue } from "../compose/mod.ts";
import {
  type Draft,
  type ImportFiles,
  type NodeDraft,
  secrecyOf,
  SecretNames,
  type SourceLine,
} from "../draft/mod.ts";

/** A value from the developer's machine would replace the reserved port, or hide the installed programs. */
const providedVariables = ["PORT", "PATH"];

/** The variables whose value is a mode, a locale or the name of a module. */
const settingName =
  /^(\w+_ENV|ENV|ENVIRONMENT|\w*LOG_LEVEL|TZ|LANG|LC_\w+|DJANGO_SETTINGS_MODULE|FLASK_APP)$/;
const settingValue = /^[A-Za-z][\w.:/-]{0,39}$/;

/** A longer number may be a code. */
const switchOrCount = /^(|true|false|yes|no|on|off|none|\d{1,2})$/i;

function isHarmless(name: string, value: string): boolean {
  return switchOrCount.test(value) ||
    settingName.test(name) && settingValue.test(value) && secrecyOf(name, value) === undefined;
}

/** Gives a node the variables. `defaults` apply unless the env files have the same variable. */
export function addVariables(
  { draft, node, secrets }: { draft: Draft; node: NodeDraft; secrets: SecretNames },
  { variables, warnings }: EnvFiles,
  defaults: Readonly<Record<string, string>>,
): void {
  const place = node.at("properties");
  const names = secretNamesOf(secrets.project, variables);
  for (const { at, what: cause, fix } of warnings) {
    const what = `in line ${at.line} of the env file: ${cause}`;
    draft.addNote("decide", { at, place, key: "env-file", what, fix });
  }
  for (const [name, value] of Object.entries(defaults)) {
    const given = variables.get(name);
    if (given === undefined) node.map("environment").set(name, value);
    else if (given.value !== value) {
      const what = `${name} is not "${value}"`;
      const fix = "Correct the value in the template if it is meant for development";
      draft.addNote("decide", { at: given.at, place, key: "development-mode", what, fix });
    }
  }
  for (const [name, { value, at }] of variables) {
    const given = secrets.useFor(name);
    const obstacle = whyNoSecretValue(name, value);
    if (given) node.map(given.property).set(given.variable, given.secret);
    else if (providedVariables.includes(name)) {
      const what = "is left out, because Khutulun sets the value";
      draft.addNote("differs", { at, place, key: "provided-variable", item: name, what });
    } else if (!/^[A-Za-z_]\w*$/.test(name)) {
      const what = "is left out, because a name may contain only letters, digits and underscores";
      draft.addNote("lost", { at, place, key: "variable-name", item: name, what });
    } else if (isHarmless(name, value)) {
      node.map("environment").set(name, value);
      draft.hasPrivateValues = true;
    } else if (obstacle) {
      const what = `${name} may be a password, and is left out because ${obstacle}`;
      draft.addNote("lost", { at, place, key: "secret-value", what });
    } else {
      node.map("secret_values").set(name, names.get(name)!);
      secrets.values.set(names.get(name)!, value);
    }
  }
  if (secrets.values.size > 0) {
    draft.remarks.push([[...place, "secret_values"], "set by service deploy --env-file"]);
  }
  // A production password is often in no env file.
  for (const name of secrets.given.keys().filter((name) => !secrets.used.has(name))) {
    const given = secrets.useFor(name.replace(/_FILE$/, ""))!;
    node.map(given.property).set(given.variable, given.secret);
  }
}

/** Returns the secret name of each variable. A trial run finds the names that collide, such as `KEY` and `key`. */
function secretNamesOf(project: string, variables: EnvFiles["variables"]): Map<string, string> {
  const assign = (secrets: SecretNames): Map<string, string> =>
    new Map(variables.keys().map((name) => [name, secrets.store(name, [name], undefined)]));
  const trial = new SecretNames(project, new Map());
  assign(trial);
  return assign(new SecretNames(project, new Map(), trial.contestedNames()));
}

/**
 * Returns the values that env files have for a service's own secrets, by secret name. Only the secrets that `isUsed`
 * accepts are returned. Throws a `ProblemError` if a line is invalid, or if the value of such a secret may be
 * misread.
 */
export async function secretsInEnvFiles(
  files: ImportFiles,
  paths: readonly string[],
  service: string,
  isUsed: (secret: string) => boolean,
): Promise<ReadonlyMap<string, string>> {
  const { variables, warnings } = await readEnvFiles(files, paths, { mentionsIgnoring: false });
  const found = new Map<string, string>();
  const unusedLines = new Set<string>();
  for (const [variable, secret] of secretNamesOf(service, variables)) {
    const { value, at } = variables.get(variable)!;
    if (isUsed(secret)) found.set(secret, value);
    else unusedLines.add(placeOf(at));
  }
  const warning = warnings.find(({ at }) => !unusedLines.has(placeOf(at)));
  if (warning === undefined) return found;
  fail("IMPORT_FILE", {
    what: `Cannot read the secrets in "${warning.at.file}"`,
    where: { subject: placeOf(warning.at) },
    why: warning.what,
    fix: warning.fix,
  });
}

function placeOf({ file, line }: SourceLine): string {
  return `${file}:${line}`;
}
