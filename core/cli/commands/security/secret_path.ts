import { defaultNamespace, fail } from "../../../base/mod.ts";

export interface SecretPath {
  readonly namespace: string;
  readonly name: string;
}

/** Parses `NAME` or `NAMESPACE/NAME`. `option` is the value of `--namespace`. The agent validates both names. */
export function parseSecretPath(text: string, option?: string): SecretPath {
  const [, namespace = option ?? defaultNamespace, name] = /^(?:([^/]+)\/)?([^/]+)$/.exec(text) ??
    [];
  if (name !== undefined && namespace === (option ?? namespace)) return { namespace, name };
  fail("CLI_USAGE", {
    what: name === undefined
      ? `Invalid secret "${text}"`
      : `The namespaces of "${text}" and --namespace ${option} differ`,
    fix: "Use NAME or NAMESPACE/NAME",
  });
}
