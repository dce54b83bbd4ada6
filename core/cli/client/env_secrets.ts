/** `--env-file` with a template: the env files supply the values of the service's own secrets. */
import { fail } from "../../base/mod.ts";
import { secretsInEnvFiles } from "../../import/mod.ts";
import { parseYaml, type YamlNode } from "../../yaml/mod.ts";
import { rethrowWithoutEnvLines } from "../compose/locate_problems.ts";
import type { CliEnvironment } from "../environment.ts";
import { importFileAccess } from "../files/import_access.ts";
import type { SourceUpload } from "../files/upload.ts";

/**
 * Returns the secrets for a request, in base64. A variable is stored only if the template names the secret
 * `SERVICE--VARIABLE`, so that a deploy never changes a secret of another service.
 */
export async function readEnvSecrets(
  env: CliEnvironment,
  service: string,
  { upload }: SourceUpload,
  paths: readonly string[],
): Promise<Record<string, string>> {
  const used = new Set(
    Object.entries(upload.files).flatMap(([path, file]) => {
      if (!("base64" in file) || !(path === upload.entry || /\.ya?ml$/.test(path))) return [];
      const text = new TextDecoder().decode(Uint8Array.fromBase64(file.base64));
      return valuesIn(parseYaml(text, path).value);
    }),
  );
  const values = await secretsInEnvFiles(
    importFileAccess(env),
    paths,
    service,
    (secret) => used.has(secret),
  ).catch(rethrowWithoutEnvLines);
  if (values.size === 0) {
    fail("CLI_USAGE", {
      what: `Cannot take any secret from ${paths.map((path) => `"${path}"`).join(", ")}`,
      why:
        `A variable such as API_KEY is stored only if the template uses the secret "${service}--api-key"`,
      fix:
        "Name the template's secrets after this service and the variables, or leave out --env-file",
    });
  }
  return Object.fromEntries(
    values.entries().map(([name, value]) => [name, new TextEncoder().encode(value).toBase64()]),
  );
}

function valuesIn(node: YamlNode | undefined): unknown[] {
  if (node?.kind === "map") return node.entries.flatMap(({ value }) => valuesIn(value));
  return node?.kind === "list" ? node.items.flatMap(valuesIn) : [node?.value];
}
