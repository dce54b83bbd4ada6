/** The agent capabilities that a service needs for its secrets. */
import type { PublishedCapability } from "../../../base/mod.ts";
import type { Clout, Vertex } from "../../../clout/mod.ts";
import { argumentSecretsOf } from "./argument_secrets.ts";
import { activitySecretsIn, scriptSecretsOf } from "./script_secrets.ts";
import { isDottedVariable } from "./secret_values.ts";

interface SecretCapability {
  readonly capability: PublishedCapability;
  /** Names the use of a secret, for messages. */
  readonly use: string;
  readonly isNeededBy: (vertex: Vertex) => boolean;
}

export function secretCapabilitiesIn(clout: Clout): readonly SecretCapability[] {
  const hasScriptSecrets = activitySecretsIn(clout).length > 0 ||
    clout.vertexes.values().some((each) => scriptSecretsOf(each).length > 0);
  return [
    {
      capability: "script-secrets",
      use: '"$secret" in a service',
      isNeededBy: () => hasScriptSecrets,
    },
    {
      capability: "argument-secrets",
      use: "a secret in a command",
      isNeededBy: (vertex) => argumentSecretsOf(clout, vertex).length > 0,
    },
    {
      capability: "dotted-secrets",
      use: "a secret variable with a dot or a hyphen in a container",
      isNeededBy: hasDottedSecret,
    },
  ];
}

function hasDottedSecret(vertex: Vertex): boolean {
  const variables = vertex.properties.get("secret_values");
  return variables instanceof Map && variables.keys().some((it) => isDottedVariable(vertex, it));
}
