import assert from "node:assert/strict";
import type { CauseView } from "../../../api/mod.ts";
import {
  fakeAgent,
  type FakeAnswers,
  serveInMemory,
} from "../../../../tests/support/fake_agent.ts";
import { runInMemory } from "../../../../tests/support/cli/fake_environment.ts";

const status = await fakeAgent().cluster();
const ref = { namespace: "default", service: "shop" };
const cause: CauseView = {
  id: "instances-1",
  kind: "instances",
  title: "mailer of shop has failed on bravo",
  reason: "It ended with exit code 3",
  fix: "Mend it",
  log: ["cannot reach relay", "giving up"],
  failed: [{ ref, id: "mailer-0", host: "bravo" }],
  count: 1,
  waiting: [{ ref, node: "letters" }, { ref: { ...ref, service: "wiki" }, node: "digest" }],
  command: "khutulun why shop/mailer-0",
};

async function show(line: string, cluster: Partial<typeof status>): Promise<string> {
  const answers: FakeAnswers = { cluster: () => Promise.resolve({ ...status, ...cluster }) };
  const connection = serveInMemory(fakeAgent(answers));
  return (await runInMemory(line.split(" "), { connection })).stdout;
}

Deno.test("cluster status shows the problems that need attention first", async () => {
  const text = await show("cluster status", {
    phase: "degraded",
    causes: [cause],
    remarks: ['Host "bravo" is cordoned'],
    notes: ['Service "shop" is failed: 1 of 2 instances are ready'],
  });
  assert.equal(
    text.slice(0, text.indexOf("HOST ")),
    `Cluster test is degraded: 1 of 1 hosts alive, 1 of 1 services ready
  Host "bravo" is cordoned

One problem needs attention

mailer of shop has failed on bravo
  It ended with exit code 3
  letters of shop and digest of wiki wait for it
    cannot reach relay
    giving up
  fix: Mend it
  khutulun why shop/mailer-0

`,
  );
});

Deno.test("cluster status and doctor indent the further lines of a fix", async () => {
  const fix = "Mount its disk\nTo restore it: khutulun data restore";
  assert.match(
    await show("cluster status", { causes: [{ ...cause, fix }] }),
    /\n {2}fix: Mount its disk\n {7}To restore it/,
  );
  const doctor = () => Promise.resolve([{ check: "data", status: "failed", message: "m", fix }]);
  const connection = serveInMemory(fakeAgent({ doctor }));
  const { stdout } = await runInMemory(["doctor"], { connection });
  assert.match(stdout, /\nTo fix "data": Mount its disk\n {2}To restore it/);
});

Deno.test("cluster status truncates the lists of a large cluster, unless -o wide is given", async () => {
  const [host] = status.hosts;
  const [service] = status.services;
  const many = {
    causes: Array.from({ length: 12 }, (_, index) => ({ ...cause, title: `cause ${index}` })),
    hosts: Array.from({ length: 300 }, (_, index) => ({ ...host, name: `h${index}` })),
    services: Array.from({ length: 1_000 }, (_, index) => ({
      ...service,
      ref: { ...ref, service: `s${index}` },
      phase: index === 900 ? "failed" : "ready",
    })),
  };
  const text = await show("cluster status", many);
  assert.match(text, /\n12 problems need attention\n/);
  assert.match(text, /\n… and 7 more: khutulun cluster status -o wide\n/);
  assert.match(text, /\n… and 288 more: khutulun host list\n/);
  assert.match(
    text,
    /\nSERVICE .*\ns900 +failed .*\ns0 +ready [^]*\n… and 988 more: khutulun service list\n$/,
  );
  const { length } = (await show("cluster status -o wide", many)).split("\n");
  assert.ok(length > 1_300, `${length} lines`);
});

Deno.test("cluster status shows the notes of an older agent that reports no causes", async () => {
  const older = {
    ...status,
    notes: ['Host "bravo" is down'],
    causes: undefined,
    remarks: undefined,
  };
  assert.match(await show("cluster status", older as never), /\n {2}Host "bravo" is down\n/);
});
