/** Containers that share a directory may create its volume at the same time. */
import assert from "node:assert/strict";
import { splitCommand } from "../../core/sim/mod.ts";
import { db, unitPaths } from "../support/plugins/old_container.ts";
import { withPodman } from "../support/plugins/podman_host.ts";

/** Like podman, this script checks for `--ignore` before it adds the volume. Another process adds the volume in between. */
const losingPodman = `#!/bin/sh
case $2 in
exists) test -e "$0.volume" ;;
create) [ -n "$IS_BROKEN" ] || : > "$0.volume"; exit 125 ;;
esac
`;

async function exitCodeOf(command, env) {
  const folder = await Deno.makeTempDir();
  try {
    await Deno.writeTextFile(`${folder}/podman`, losingPodman, { mode: 0o755 });
    const [program, ...args] = splitCommand(command.replace("/usr/bin/", `${folder}/`));
    return (await new Deno.Command(program, { args, env: { ...env, PATH: folder } }).output()).code;
  } finally {
    await Deno.remove(folder, { recursive: true });
  }
}

for (const [version, path] of Object.entries(unitPaths)) {
  Deno.test(`podman ${version} starts a container whose volume another container has just created`, async () => {
    await withPodman({ version }, async (host) => {
      await host.apply("podman", "reconcile", [db()]);
      const [, command] = host.machine.disk.texts()[path].match(/^ExecStartPre=(.*--opt=.*)$/m);
      assert.equal(await exitCodeOf(command, {}), 0);
      assert.notEqual(await exitCodeOf(command, { IS_BROKEN: "yes" }), 0);
    });
  });
}
