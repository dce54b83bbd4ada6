import assert from "node:assert/strict";
import { backupJob, fakeAgent, serveInMemory } from "../../../../tests/support/fake_agent.ts";
import { runInMemory } from "../../../../tests/support/cli/fake_environment.ts";

Deno.test("job list shows each job's last and next run", async () => {
  const { code, stdout } = await runInMemory(["job", "list"], {
    connection: serveInMemory(fakeAgent()),
  });
  assert.equal(code, 0);
  assert.match(stdout, /^SERVICE +JOB +SCHEDULE +HOST +LAST +RESULT +TOOK +NEXT\n/);
  assert.match(stdout, /hello +backup-0 +\*-\*-\* 03:15 +alpha .* succeeded +2m /);
});

Deno.test("job run --wait waits for the run, and fails if the run fails", async () => {
  const runWith = (result: string) => {
    const run = { ...backupJob.last!, result, exit: result === "failed" ? 3 : 0 };
    const agent = fakeAgent({ jobs: { history: () => Promise.resolve([run]) } });
    return runInMemory(["job", "run", "hello", "backup", "--wait"], {
      connection: serveInMemory(agent),
    });
  };
  const good = await runWith("succeeded");
  assert.deepEqual([good.code, good.stderr], [0, ""]);
  assert.match(
    good.stdout,
    /^Run 17 of backup has started .*\nRun 17 of backup: succeeded after 2m\n$/,
  );
  const bad = await runWith("failed");
  assert.equal(bad.code, 1);
  assert.match(bad.stdout, /failed \(exit code 3\)/);
  assert.match(bad.stderr, /khutulun service logs hello backup --run 17/);
});

Deno.test("service logs --run requires a job name", async () => {
  const { code, stderr } = await runInMemory(["service", "logs", "hello", "--run", "3"], {
    connection: serveInMemory(fakeAgent()),
  });
  assert.equal(code, 2);
  assert.match(stderr, /service logs hello JOB --run 3/);
});
