import assert from "node:assert/strict";
import { must } from "../../lab/command.ts";
import { stageFetched } from "../../lab/fetched.ts";
import { testWith } from "../../support/needs.ts";

testWith(
  ["root", "setpriv", "unshare", "pgbackrest"],
  "dumps use the programs of the server's version, and dumps by a newer pg_dump still load",
  async () => {
    const folder = await Deno.makeTempDir();
    try {
      await stageFetched(folder, "postgresql-18");
      const output = await must([
        ...["env", "-u", "TMPDIR", "unshare", "--mount-proc", "--ipc", "--pid", "--kill-child"],
        ...["bash", `${import.meta.dirname}/postgres_dumps.sh`, `${folder}/postgresql-18`],
      ], { timeoutMs: 600_000 });
      assert.deepEqual(output.trim().split("\n"), [
        "the server's pg_restore reads the dump",
        "rows after a load: 3",
        "the trial runs the server's version",
        "rows after a load of the newer dump: 3",
        "the trial runs the server's version",
        "rows after a load of a truncated dump: 3",
      ]);
    } finally {
      await Deno.remove(folder, { recursive: true });
    }
  },
);
