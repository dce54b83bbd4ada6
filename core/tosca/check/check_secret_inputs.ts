import type { ToscaFile } from "../resolve/model.ts";
import { secretMark } from "../resolve/parameters.ts";
import type { ServiceParts } from "../resolve/templates.ts";

/** Matches names such as `db_password` and `apiToken`, but not `password_file`. `…secret` usually names a stored secret. */
const credentialName = /(password|passwd|passphrase|token|(api|secret|private|access)[_-]?key)$/i;

/** Checks the secret marks of a service's inputs, and warns about unmarked inputs that are named like a credential. */
export function checkSecretInputs(
  { definition, model, parameters, toscaFile }: ServiceParts,
): void {
  for (const { name, key, schema, isSecret } of parameters.values()) {
    const metadata = definition.inputs?.get(name)?.value.metadata;
    const mark = metadata?.kind === "map" ? metadata.entry(secretMark)?.value : undefined;
    const isText = schema === undefined || schema.type.base === "string";
    if (mark !== undefined && (mark.kind !== "scalar" || typeof mark.value !== "boolean")) {
      model.report.error("TOSCA_INPUT", mark, {
        what: `Cannot read "${secretMark}" of the input "${name}": it is not true or false`,
        fix: `Write "${secretMark}: true", without quotes around the value`,
      });
    } else if (isSecret && !isText) {
      model.report.error("TOSCA_INPUT", key, {
        what: `Cannot mark the input "${name}" as secret: only a string can be secret`,
        fix: 'Use one input with "type: string" for each secret value',
      });
    } else if (!mark && isText && credentialName.test(name) && importsSafeDefaults(toscaFile)) {
      model.report.warn("TOSCA_INPUT_NOT_SECRET", key, {
        what: `The input "${name}" is named like a credential, but is not marked as secret`,
        why: "Plans, the history and service views show its value",
        fix: `Add "metadata: { ${secretMark}: true }", or "false" if the value may be shown`,
      });
    }
  }
}

/** Templates for version 1.0 of the profile get no new warnings. */
function importsSafeDefaults(template: ToscaFile): boolean {
  const seen = new Set([template]);
  for (const { imports } of seen) for (const { toscaFile } of imports) seen.add(toscaFile);
  return [...seen].some(({ profile }) => profile === "org.khutulun:1.1");
}
