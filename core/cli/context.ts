import { fail, message, suggest } from "../base/mod.ts";

/** The endpoints and credentials for a remote cluster. The certificate determines whether access is read-only. */
export interface Context {
  readonly format: 1;
  readonly name: string;
  readonly cluster: { readonly id: string; readonly name: string };
  /** The `address:port` of each host. */
  readonly endpoints: readonly string[];
  /** The cluster's CA certificate. This field and the next two are in PEM format. */
  readonly authority: string;
  readonly certificate: string;
  readonly privateKey: string;
}

/** Whether a context name is valid. The name is used in a file name and in a certificate. */
export function isContextName(name: string): boolean {
  return /^[A-Za-z0-9]([A-Za-z0-9.-]{0,61}[A-Za-z0-9])?$/.test(name) && name !== "none";
}

export function formatContext(context: Context): string {
  return `${JSON.stringify(context, null, 2)}\n`;
}

/** Parses a context file. `file` is used in the error message. */
export function parseContext(text: string, file: string): Context {
  let json: Partial<Context> | null = null;
  try {
    json = JSON.parse(text);
  } catch {
    // Reported below as an invalid context.
  }
  const isWhole = json?.format === 1 && Array.isArray(json.endpoints) &&
    typeof json.cluster?.id === "string" && isContextName(String(json.name)) &&
    [json.authority, json.certificate, json.privateKey].every((part) => typeof part === "string");
  if (isWhole) return json as Context;
  return fail("CLI_FILE", {
    what: `Cannot use "${file}" as a context`,
    why: "The file is not a context, or is from another version",
    fix: message(
      "Create a new one on a host of the cluster: ",
      suggest("context create NAME --to FILE", "host"),
    ),
  });
}
