import assert from "node:assert/strict";
import { must } from "../../lab/command.ts";
import { testWith } from "../../support/needs.ts";

/** The namespaces give the servers a private `/tmp`, and end the servers with the script. */
const script = `cd "$0"
mount -t tmpfs tmpfs /tmp
cp library/postgres/*.py tests/system/library/postgres_*.py /tmp
chmod a+r /tmp/*.py
cd /tmp
exec setpriv --reuid=nobody --regid=nogroup --clear-groups /usr/bin/python3 -B "$1"`;

async function resultsOf(program) {
  return JSON.parse(
    await must([
      ...["env", "-u", "TMPDIR", "unshare", "--mount-proc", "--ipc", "--pid", "--kill-child"],
      ...["sh", "-ec", script, `${import.meta.dirname}/../../..`, program],
    ], { timeoutMs: 600_000 }),
  );
}

testWith(
  ["root", "setpriv", "unshare", "pgbackrest"],
  "an interrupted push is a gap, which fails a restore and stops the newest restorable time until it is filled; a restore keeps current passwords",
  async () => {
    const { segment, with_gap, ...results } = await resultsOf("postgres_archive.py");
    assert.deepEqual(results, {
      is_left: false,
      before_gap: 1,
      passwords: { rotated: "new", removed: "none", own: "old" },
      filled: { rows: 80_002, is_current: true },
      lost: { fault: "The disk is full", stops_at_gap: true },
    });
    assert.match(
      with_gap,
      new RegExp(
        `^Cannot restore BACKUP to latest.* has a gap after the WAL segment ${segment}.* before-gap`,
      ),
    );
  },
);

testWith(
  ["root", "setpriv", "unshare", "pgbackrest"],
  "a replica gets only the primary's history from the archive, and an outage of the archive stops the marks",
  async () => {
    assert.deepEqual(await resultsOf("postgres_catch_up.py"), {
      without_primary: [],
      other_epoch: [],
      other_history: [],
      rows_before: ["first"],
      rows: ["first", "missed", "second", "streamed", "third"],
      left: [],
      marks: { during: 1, after: 1 },
    });
  },
);
