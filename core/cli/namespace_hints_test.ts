import assert from "node:assert/strict";
import {
  backupJob,
  fakeAgent,
  type FakeAnswers,
  serveInMemory,
} from "../../tests/support/fake_agent.ts";
import { runInMemory } from "../../tests/support/cli/fake_environment.ts";
Deno.test("a suggested command names the namespace that --namespace selected", async () => {
  const service = await fakeAgent().services.get({ namespace: "team", service: "hello" });
  const answers: FakeAnswers = {
    jobs: { history: () => Promise.resolve([{ ...backupJob.last!, result: "failed", exit: 3 }]) },
    services: { get: () => Promise.resolve({ ...service, waitingOutputs: { address: "web-0" } }) },
  };
  const cases = [
    ["service plan hello tiny --save p.json", "service deploy team/hello --plan p.json"],
    ["service output hello address", "service show team/hello"],
    ["service logs hello --run 3", "service logs team/hello JOB --run 3"],
    ["job run hello backup --wait", "service logs team/hello backup --run 17"],
    ["secret set db", "secret set db --file FILE --namespace team"],
    ["secret show other", "secret list --namespace team"],
  ];
  for (const [line, hint] of cases) {
    const connection = serveInMemory(fakeAgent(answers));
    const { stderr } = await runInMemory([...line.split(" "), "-n", "team"], { connection });
    assert.ok(stderr.includes(`khutulun ${hint}\n`), `${line}: ${stderr}`);
  }
});
