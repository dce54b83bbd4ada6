/** Tests the secrets of a workload that runs as a different user than the agent, with real users. */
import assert from "node:assert/strict";
import { SecretFiles } from "../../../core/agent/features/security/trust/secret_files.ts";
import { LocalFiles } from "../../../core/platform/mod.ts";
import type { Processes } from "../../../core/ports/mod.ts";
import { item } from "../../support/plugins/plugin_requests.ts";
import { testWith } from "../../support/needs.ts";

const user = 65_534;

/** A fake host on which every user name resolves to `user`. */
const oneUser = {
  run: () =>
    Promise.resolve({ exit: 0, stdout: `n:x:${user}:${user}::/:`, stderr: "", truncated: false }),
} as Partial<Processes> as Processes;

testWith(
  ["root", "setpriv"],
  "provide() lets a workload's user read its secrets, but not list or change the directory",
  async () => {
    const runtime = await Deno.makeTempDir({ prefix: "khutulun-test-" });
    try {
      const secrets = new SecretFiles({
        files: new LocalFiles(),
        processes: oneUser,
        runtime,
        open: () => Promise.resolve(new TextEncoder().encode("value")),
      });
      const web = item({
        id: "web-0",
        types: ["org.khutulun:1.0::Process"],
        properties: { secrets: { KEY_FILE: "key" }, user: "n" },
      });
      const directory = `${runtime}/secrets/${web.name}`;
      // Earlier versions created the directory writable by the workload's user.
      await Deno.mkdir(`${runtime}/secrets`, { mode: 0o700 });
      await Deno.mkdir(directory, { mode: 0o700 });
      await Deno.chown(directory, user, user);
      assert.equal((await secrets.provide([web])).size, 0);

      assert.equal(await asUser(["cat", `${directory}/key`]), "value");
      const attempts = [
        ["ls", directory],
        ["ls", runtime],
        ["rm", "-f", `${directory}/key`],
        ["mkfifo", `${directory}/pipe`],
        ["mkdir", `${directory}/folder`],
        ["chmod", "0777", directory],
      ];
      for (const argv of attempts) assert.equal(await asUser(argv), undefined, argv.join(" "));

      await secrets.provide([{ ...web, want: "absent" }]);
      assert.deepEqual([...Deno.readDirSync(`${runtime}/secrets`)], []);
    } finally {
      await Deno.remove(runtime, { recursive: true });
    }
  },
);

/** Runs a command as `user`. Returns its stdout, or `undefined` if it fails. */
async function asUser(argv: readonly string[]): Promise<string | undefined> {
  const ids = [`--reuid=${user}`, `--regid=${user}`, "--clear-groups"];
  const command = new Deno.Command("setpriv", { args: [...ids, ...argv], stderr: "null" });
  const { success, stdout } = await command.output();
  return success ? new TextDecoder().decode(stdout) : undefined;
}
