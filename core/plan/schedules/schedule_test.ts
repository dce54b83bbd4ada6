import assert from "node:assert/strict";
import { fromCrontab } from "./crontab.ts";
import { clockChangeProblems, unusableSchedules } from "./schedule_checks.ts";
import { graph, host, plan } from "../_shop.ts";

const hosts = [host("alpha")];

function problemsOf(properties: Record<string, string | number>) {
  const { problems } = plan(graph({ backup: { properties } }), hosts);
  return problems.map(({ code, fix }) => ({ code, fix }));
}

Deno.test("a crontab schedule is rejected, and the fix shows the systemd equivalent", () => {
  assert.deepEqual(problemsOf({ schedule: "30 2 * * *" }), [
    { code: "PLAN_SCHEDULE", fix: "Write *-*-* 02:30" },
  ]);
  assert.equal(fromCrontab("*/5 * * * *"), "*-*-* *:00/5");
  assert.equal(fromCrontab("0 9 * * 1-5"), "Mon..Fri *-*-* 09:00");
  assert.equal(fromCrontab("15,45 8-18/2 1 1,7 *"), "*-01,07-01 08..18/2:15,45");
  assert.equal(fromCrontab("0 4 * * 0"), "Sun *-*-* 04:00");
  assert.equal(fromCrontab("@daily"), "daily");
  assert.equal(fromCrontab("0 4 1 * 1"), undefined);
  assert.equal(fromCrontab("61 4 * * *"), undefined);
});

Deno.test("a schedule with a typo is rejected, and the fix shows the corrected schedule", () => {
  const fixes = {
    "02:30 europe/berlin": "Write 02:30 Europe/Berlin",
    "*/2:00": "Write 0/2:00",
    " 10:00": "Write 10:00",
  };
  for (const [schedule, fix] of Object.entries(fixes)) {
    assert.deepEqual(problemsOf({ schedule }), [{ code: "PLAN_SCHEDULE", fix }]);
  }
  for (const schedule of ["at night", "*-02-30 10:00", "Once"]) {
    assert.equal(problemsOf({ schedule })[0]?.code, "PLAN_SCHEDULE", schedule);
  }
});

Deno.test("a date in the distant future is a valid schedule", () => {
  assert.deepEqual(problemsOf({ schedule: "2099-01-01 03:00" }), []);
});

Deno.test("job properties on a non-job are rejected, and so is a job with restart: always", () => {
  assert.equal(problemsOf({ retries: 2 })[0]?.code, "PLAN_SCHEDULE");
  assert.equal(problemsOf({ schedule: "once", restart: "always" })[0]?.code, "PLAN_SCHEDULE");
  for (const schedule of ["once", "by-hand", "*-*-* 03:15 Europe/Berlin"]) {
    assert.deepEqual(problemsOf({ schedule, retries: 2, restart: "on-failure" }), []);
  }
});

Deno.test("the plan warns about a job that the start of daylight saving time skips", () => {
  const clout = graph({ backup: { properties: { schedule: "*-*-* 02:30" } } });
  const tell = (zone: string) => clockChangeProblems(clout, Date.UTC(2026, 11, 24), () => zone);
  assert.equal(tell("Europe/Berlin")[0]?.what, 'Job "backup" will not run on 2027-03-28');
  assert.deepEqual(tell("UTC"), []);
});

Deno.test("a service without schedules does not read the host's time zone", () => {
  assert.deepEqual(clockChangeProblems(graph({ web: {} }), 0, assert.fail), []);
});

function withBackup(schedule: string) {
  return graph({ db: { to: { directory: "data" } }, data: { type: "Directory" } }, {
    nightly: { type: "Backup", targets: ["data"], properties: { to: "/mnt/backup", schedule } },
  });
}

Deno.test("the plan warns about a backup in the skipped hour, and about a job that pauses in autumn", () => {
  const warnings = (clout: ReturnType<typeof graph>) =>
    clockChangeProblems(clout, Date.UTC(2026, 11, 24), () => "Europe/London").map(({ what }) =>
      what
    );
  assert.deepEqual(warnings(withBackup("*-*-* 01:30")), [
    'Backup policy "nightly" will run at the end of the skipped hour on 2027-03-28',
  ]);
  assert.deepEqual(warnings(graph({ poll: { properties: { schedule: "*:0/15" } } })), [
    'Job "poll" will pause for an extra hour on 2027-10-31',
  ]);
  for (const schedule of ["*:0/15", "03:30", "01:30 UTC", "by-hand"]) {
    assert.deepEqual(warnings(withBackup(schedule)), [], schedule);
  }
});

Deno.test("a schedule that systemd rejects or that is never due is refused, unless it is already deployed", () => {
  const fixes = {
    "03:00 PST": "Write 03:00 America/Los_Angeles",
    "03:00 us/pacific": "Write 03:00 US/Pacific",
    "03:00 SystemV/AST4": "Write 03:00 UTC",
  };
  const severities = (schedule: string) =>
    plan(withBackup(schedule), hosts).problems.map(({ severity }) => severity);
  for (const [schedule, fix] of Object.entries(fixes)) {
    assert.deepEqual(problemsOf({ schedule }), [{ code: "PLAN_SCHEDULE", fix }]);
    assert.deepEqual(problemsOf({ schedule: fix.replace("Write ", "") }), []);
  }
  for (const schedule of ["03:00 PST", "*-02-30 01:30", "*-*~29", "*-*~3/5"]) {
    assert.deepEqual(severities(schedule), ["error"], schedule);
    const clout = withBackup(schedule);
    assert.equal(unusableSchedules(clout, clout)[0].severity, "warning");
  }
  for (const schedule of ["*-*~1..3 01:30", "*-*~07/2", "03:00 CET", "03:00 Asia/Kolkata"]) {
    assert.deepEqual(severities(schedule), [], schedule);
  }
});
