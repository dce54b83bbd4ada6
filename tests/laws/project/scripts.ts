/** The scripts of generated nodes and relationships. Each script creates or removes a file, its mark. */
import type { Json, JsonObject } from "../../../core/base/mod.ts";
import type { Link, Node } from "../cases/model.ts";
import { nodeScripts, relationshipScripts } from "../cases/values.ts";

/** A mark is on shared storage, like a table in a database; on a host's disk; or lost at a boot, like a daemon. */
export const markFolders = {
  shared: "/mnt/lab/marks",
  local: "/var/lib/law-marks",
  volatile: "/run/law-marks",
} as const;

/** A teardown is slow, so that it ends after a setup that runs at the same time. */
export const teardownSeconds = 2;

/** A script with this version fails after it has written its mark. */
export const brokenVersion = "broken";

type Effect = readonly [action: string, mark: string, folder: keyof typeof markFolders];

/** No script removes a mark whose name ends in `-once`. */
const effects: Readonly<Record<string, Effect>> = {
  create: ["set", "create-once", "shared"],
  configure: ["set", "configured", "shared"],
  modify: ["set", "configured", "shared"],
  delete: ["clear", "configured", "shared"],
  start: ["set", "started", "volatile"],
  stop: ["clear", "started", "volatile"],
  pre_configure_target: ["set", "pre-target-once", "shared"],
  post_configure_target: ["set", "post-target-once", "shared"],
  add_source: ["set", "granted", "local"],
  remove_source: ["clear", "granted", "local"],
  pre_configure_source: ["set", "pre-source-once", "shared"],
  post_configure_source: ["set", "post-source-once", "shared"],
  add_target: ["set", "registered", "local"],
  target_changed: ["replace", "registered", "local"],
  remove_target: ["clear", "registered", "local"],
  audit: ["set", "audit-once", "shared"],
  react: ["set", "react-once", "shared"],
};

/** A mark's file name ends with the index of the replica, or with the indexes of the source and the target. */
export function scriptOf({ revision = 0, isBroken, breaksInScripts }: Node): string {
  return `#!/bin/sh
set -eu
revision=${revision}
broken=${isBroken && breaksInScripts ? "yes" : "no"}
[ "$broken" = no ] || [ -z "\${SOURCE:-}" ] || [ "$ACTION" = clear ] || exit 1
instance=\${SOURCE:-$(echo "$PWD" | grep -o -- '-[0-9]*b*\\(\\.[a-z_-]*\\)*$' | cut -d . -f 1)}
base=$MARK.$(echo "\${instance##*-}" | tr -d b)
file=$base\${TARGET:+.\${TARGET##*-}}
[ "$ACTION" != replace ] || rm -f "$base".*
if [ "$ACTION" = clear ]; then
  sleep ${teardownSeconds}
  rm -f "$file"
  [ -z "\${LOGIN:-}" ] || rm -f "$MARK".*."\${TARGET##*-}"
  [ -z "\${SERVER:-}" ] || grep -qsaPz "^$SERVER$" /proc/[0-9]*/cmdline
else
  mkdir -p "\${MARK%/*}"
  echo "$VERSION.$revision" > "$file"
fi
[ "$VERSION" != ${brokenVersion} ]
`;
}

export function markTextOf({ version = 0, revision = 0 }: Node): string {
  return `${version}.${revision}\n`;
}

export function operationsOf({ scripts }: Node | Link): readonly string[] {
  return scripts === undefined ? [] : nodeScripts[scripts] ?? [];
}

export function relationshipOperationsOf({ scripts }: Link): readonly string[] {
  return scripts === undefined ? [] : relationshipScripts[scripts];
}

/** Returns the names of the marks that the operations create, without their indexes. */
export function marksOf(owner: string, operations: readonly string[]): string[] {
  return [...new Set(operations.map((each) => `${owner}-${effects[each][1]}`))];
}

/**
 * Returns the TOSCA operations of a node, or of a relationship from the node. `owner` starts the marks' names. A teardown removes its
 * mark, and then fails unless a witness with the role `inputs.SERVER` runs on its host. With `inputs.LOGIN`, a teardown removes the marks
 * of all replicas on its target.
 */
export function toscaOperations(
  id: string,
  node: Node,
  owner: string,
  operations: readonly string[],
  inputs: JsonObject = {},
): JsonObject {
  const definition = (operation: string): Json => {
    const [action, mark, folder] = effects[operation];
    // The manual says that no script of a Process runs at a boot.
    const place = folder === "volatile" && node.type === "Process" ? "local" : folder;
    return {
      implementation: { primary: { type: "Script", file: `${id}.sh` } },
      inputs: {
        ACTION: action,
        MARK: `${markFolders[place]}/${owner}-${mark}`,
        VERSION: node.isBroken && node.failingOperation === operation
          ? brokenVersion
          : String(node.version ?? 0),
        ...inputs,
      },
    };
  };
  return Object.fromEntries(operations.map((each) => [each, definition(each)]));
}
