/** The files and commands of a generated source folder, and the files that its build must produce. */
import type { JsonObject } from "../../../core/base/mod.ts";
import type { Node, Nodes, Packaging } from "../cases/model.ts";
import { targetsOf } from "../cases/queries.ts";
import { secrets } from "../cases/values.ts";
import { nameOf, packageNameOf } from "./names.ts";

/** A command is slow, so that a program that does not wait for the build starts or stops meanwhile. */
export const commandSeconds = 2;

/**
 * `step.sh STEP FOLDER VARIANT PACKAGE…` is both commands. Like a virtualenv, the result of `install` has a link with an absolute
 * path. `sim/folder_commands.ts` is the script's model.
 */
const stepScript = `set -eu
step=$1 folder=$2 variant=$3
shift 3
report() { logger "LAW event {\\"kind\\": \\"$1\\", \\"role\\": \\"$folder\\", \\"uid\\": $(id -u)}"; }
report "$step"
for package; do cat "/usr/share/$package/version"; done
settings="$variant \${LAW_BUILD-} $(wc -c < "\${LAW_BUILD_FILE-/dev/null}")"
sleep ${commandSeconds}
[ "$variant" != broken ]
if [ "$step" = install ]; then
  printf '%s\\n' "$settings" | cat lock - > dependency
  ln -s "$PWD/dependency" installed
else
  printf '%s\\n' "$settings" | cat source - > compiled
  [ ! -L installed ] || cat installed >> compiled
fi
report built
`;

export function sourceFiles(
  id: string,
  { version = 0, revision = 0 }: Node,
): Record<string, string> {
  return {
    "source": `${id} source ${version}\n`,
    "lock": `${id} lock ${revision}\n`,
    "step.sh": stepScript,
  };
}

/** Returns the properties of the artifact. */
export function sourceProperties(nodes: Nodes, id: string, packaging: Packaging): JsonObject {
  const { properties: { install, build, ...others }, isBroken } = nodes[id];
  const packages = targetsOf(nodes, id, "Package");
  const command = (step: string, variant: unknown): string =>
    ["sh step.sh", step, id, variant, ...packages.map(packageNameOf)].join(" ");
  return {
    ...install !== undefined && {
      install: command("install", isBroken && build === undefined ? "broken" : install),
      install_inputs: ["lock", "step.sh"],
    },
    ...build !== undefined && { build: command("build", isBroken ? "broken" : build) },
    ...packages.length > 0 && { packages: packages.map((each) => nameOf(nodes, each, packaging)) },
    ...others,
  };
}

/** Returns the files that a witness reads in the built folder. */
export function releaseFiles(nodes: Nodes, id: string): Record<string, string> {
  const { install, build, environment, secrets: names } = nodes[id].properties;
  const { source, lock } = sourceFiles(id, nodes[id]);
  const [[variable = ""], [secret]] = [environment, names].map((each) => Object.values(each ?? {}));
  const settings = `${variable} ${secrets[secret]?.length ?? 0}\n`;
  const installed = install === undefined ? "" : `${lock}${install} ${settings}`;
  return {
    source,
    ...install !== undefined && { installed },
    ...build !== undefined && { compiled: `${source}${build} ${settings}${installed}` },
  };
}
