import assert from "node:assert/strict";
import { must } from "../../lab/command.ts";
import { testWith } from "../../support/needs.ts";

const cases = {
  "waits for the replica that tried it": [],
  "reaches a replica that was starting when it arrived": ["db-2"],
};

for (const [name, starting] of Object.entries(cases)) {
  testWith(["python3"], `a change of PostgreSQL parameters ${name}`, async () => {
    const output = await must([
      "env",
      `PYTHONPATH=${import.meta.dirname}/../../../library/postgres`,
      "python3",
      "-B",
      `${import.meta.dirname}/postgres_members.py`,
      ...starting,
    ]);
    assert.deepEqual(JSON.parse(output), {
      unflagged: starting,
      restarts: ["db-1", "db-2", "db-0"],
      values: ["200", "200", "200"],
    });
  });
}
