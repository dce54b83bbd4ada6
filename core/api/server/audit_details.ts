/** Selects the facts of a request that the audit log records beside its path. */
import { shellLine } from "../../base/mod.ts";

export type AuditDetails = Readonly<Record<string, string>>;

/**
 * The allow-list of query and body fields whose values are recorded. Any other field is omitted, because it may hold a
 * secret's value, an input's value, a token, or a webhook's address.
 */
const recordedFields: readonly string[] = [
  ...["namespace", "service", "name", "instance", "instances", "node", "hosts", "only"],
  ...["directory", "copy", "copies", "backup", "policy", "to", "olderThanMs", "empty", "purge"],
  ...["scale", "forget", "cancel", "labels", "cordoned", "drained", "run", "schedule", "keep"],
  ...[
    "ref",
    "step",
    "isSingleUse",
    "cascade",
    "ports",
    "certificateNames",
    "shares",
    "quotas",
    "port",
    "oneOff",
  ],
];

/** The length of all values of an entry. This keeps an escaped entry below journald's line limit of 48 KiB. */
const detailCharactersMax = 4_096;
/** The length that each value may have even if earlier values have used up `detailCharactersMax`. */
const valueCharactersMin = 100;

/** Returns the details of a validated request. */
export function detailsOf(input: unknown): AuditDetails {
  const { query, body } = input as Partial<Record<"query" | "body", object>>;
  const fields: Readonly<Record<string, unknown>> = { ...query, ...body };
  const { argv, inputs, secrets, template, from } = fields as {
    readonly argv?: readonly string[];
    readonly inputs?: object;
    readonly secrets?: object;
    readonly template?: { readonly name?: string };
    readonly from?: { readonly path?: string };
  };
  return formatDetails({
    ...Object.fromEntries(recordedFields.map((name) => [name, fields[name]])),
    source: from?.path,
    template: template && (template.name ?? "(uploaded)"),
    inputs: inputs && Object.keys(inputs),
    secrets: secrets && Object.keys(secrets),
    command: argv && shellLine(argv),
  });
}

/** Converts values to text, and omits empty values. */
export function formatDetails(values: Readonly<Record<string, unknown>>): AuditDetails {
  return Object.fromEntries(
    Object.entries(values).filter(([, value]) => value !== undefined)
      .map(([name, value]) => [name, textOf(value)]).filter(([, text]) => text !== ""),
  );
}

/** Shortens long values, and says how much of each is missing. */
export function limitDetails(details: AuditDetails): AuditDetails {
  let left = detailCharactersMax;
  return Object.fromEntries(
    Object.entries(details).map(([name, text]) => {
      const kept = text.slice(0, Math.max(left, valueCharactersMin));
      left -= kept.length;
      const missing = text.length - kept.length;
      return [name, missing === 0 ? text : `${kept}… (${missing} more characters)`];
    }),
  );
}

function textOf(value: unknown): string {
  if (Array.isArray(value)) return value.map(textOf).join(",");
  if (typeof value !== "object" || value === null) return String(value);
  return Object.entries(value).map(([name, each]) => `${name}=${textOf(each)}`).join(",");
}
