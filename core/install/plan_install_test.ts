import assert from "node:assert/strict";
import { forgetClusterCommand } from "../agent/mod.ts";
import { problem, ProblemError } from "../base/mod.ts";
import { agentUnit } from "./agent_unit.ts";
import { type InstallFacts, type InstallRequest, planInstall } from "./plan_install.ts";

const facts: InstallFacts = {
  mode: "system",
  home: "/root",
  defaultState: "/mnt/khutulun",
  forgetCommand: forgetClusterCommand({ config: "/etc/khutulun", own: "/var/lib/khutulun" }),
  isClusterIn: (state) => state !== "/mnt/other",
  program: "./khutulun",
  executable: "/root/khutulun",
  installedUnit: "",
  isLingering: false,
  isOpenToContainers: true,
  isAskedByContainers: false,
  named: [],
  hasNfsGuard: false,
  userName: "root",
  manager: { kind: "system", environment: {} },
};
const install: InstallRequest = { kind: "install", name: "shop" };

function unitOf(request: InstallRequest, differing: Partial<InstallFacts>): string {
  return planInstall(request, { ...facts, ...differing })
    .map((step) => "write" in step.do ? step.do.write.text : "").join("");
}

Deno.test("planInstall() passes the seed options to the unit", () => {
  const text = unitOf(install, { installedUnit: undefined });
  assert.match(text, /ExecStart=.* seed --mode system --state \/mnt\/khutulun --name shop\n/);
});

Deno.test("planInstall() uses the known state directory unless another is given", () => {
  const known = { knownState: "/srv/shop" };
  assert.match(unitOf(install, known), /--state \/srv\/shop /);
  const moved: InstallRequest = { kind: "install", state: "/srv/moved" };
  assert.match(unitOf(moved, known), /--state \/srv\/moved\n/);
});

Deno.test("planInstall() reports the reason and the fix if the installation is impossible", () => {
  const noSystemd = problem("PLATFORM_NO_SYSTEMD", {
    what: "No",
    why: "systemd is not the init",
    fix: "Boot it with systemd",
  });
  const cases: [InstallRequest, Partial<InstallFacts>, RegExp, RegExp][] = [
    [
      install,
      { manager: { kind: "none", problem: noSystemd } },
      /not the init/,
      /Boot it.*; or run.*: \.\/khutulun seed$/,
    ],
    [
      { ...install, state: "/mnt/other" },
      { knownState: "/srv/shop" },
      /none in/,
      /leave out --state/,
    ],
    [
      install,
      { knownState: "/mnt/other" },
      /none in/,
      /^Mount it.*rm -rf \/etc\S+ \/var\/lib\/khutulun\/trust$/,
    ],
    [install, { executable: undefined }, /checkout/, /deno task compile/],
    [{ kind: "upgrade" }, { installedUnit: undefined }, /no unit/, /: \.\/khutulun seed --install/],
    [{ kind: "uninstall" }, { installedUnit: undefined }, /no unit/, /Nothing/],
  ];
  for (const [request, differing, why, fix] of cases) {
    assert.throws(() => planInstall(request, { ...facts, ...differing }), (error) => {
      assert.ok(error instanceof ProblemError);
      assert.equal(error.problem.code, "AGENT_INSTALL");
      assert.match(error.problem.why ?? "", why);
      assert.match(error.problem.fix ?? "", fix);
      return true;
    });
  }
});

Deno.test("uninstalling removes the NFS guard after the agent has stopped", () => {
  const keys = (hasNfsGuard: boolean) =>
    planInstall({ kind: "uninstall" }, { ...facts, hasNfsGuard }).map(({ key }) => key).join(" ");
  assert.match(keys(true), /^install:stop .*install:nfs-rules .*install:nfs-script /);
  assert.doesNotMatch(keys(false), /nfs/);
});

Deno.test("an upgrade replaces RequiresMountsFor= in the unit of an older agent", () => {
  const agent = { mode: "system", executable: "/khutulun", args: ["seed"] } as const;
  const now = agentUnit({ ...agent, state: "/mnt/khutulun" });
  const before = now.replace(/^Wants=mnt.*\nAfter=mnt.*$/m, "RequiresMountsFor=/mnt/khutulun") +
    "# Added by hand\n";
  const upgraded = (installedUnit: string, knownState = "/mnt/khutulun") =>
    planInstall({ kind: "upgrade" }, { ...facts, installedUnit, knownState })
      .flatMap((step) =>
        "write" in step.do && step.do.write.path.endsWith("/khutulun.service")
          ? [step.do.write.text]
          : []
      );
  assert.deepEqual(upgraded(before), [`${now}# Added by hand\n`]);
  assert.deepEqual(upgraded(now), []);
  assert.deepEqual(upgraded(before, "/srv/other"), []);
});

Deno.test("an upgrade points the unit at the new executable, whether packaged or copied", () => {
  const copied = agentUnit({
    mode: "system",
    executable: "/usr/local/bin/khutulun",
    args: ["seed", "--state", "/mnt/khutulun"],
    state: "/mnt/khutulun",
  });
  const packaged = copied.replace("/usr/local/bin", "/usr/bin");
  const upgraded = (installedUnit: string, executable: string) =>
    unitOf({ kind: "upgrade" }, { installedUnit, executable }).match(/^ExecStart=\S+(?= seed)/m)
      ?.[0];
  assert.equal(upgraded(copied, "/usr/bin/khutulun"), "ExecStart=/usr/bin/khutulun");
  assert.equal(upgraded(packaged, "/root/khutulun"), "ExecStart=/usr/local/bin/khutulun");
  assert.equal(upgraded(packaged, "/usr/bin/khutulun"), undefined);
  assert.equal(upgraded(copied, "/root/khutulun"), undefined);
  const edited = copied.replace("/usr/local/bin", "/opt");
  assert.equal(upgraded(edited, "/usr/bin/khutulun"), undefined);
});

Deno.test("planInstall() can uninstall from a source checkout", () => {
  const steps = planInstall({ kind: "uninstall" }, { ...facts, executable: undefined });
  assert.equal(steps.length, 7);
});

Deno.test("planInstall() removes the DNS setup on uninstall, and requires a supported resolver", () => {
  const names: InstallRequest = { kind: "names", cluster: "home", host: "alpha" };
  const count = (request: InstallRequest, differing: Partial<InstallFacts>) =>
    planInstall(request, { ...facts, ...differing }).length;
  assert.equal(count(names, { resolver: "resolved" }), 7);
  assert.equal(count({ kind: "no-names" }, {}), 0);
  assert.equal(count({ kind: "no-names" }, { named: ["resolved"] }), 5);
  assert.equal(count({ kind: "uninstall" }, { named: ["resolved"] }), 12);
  assert.equal(count({ kind: "uninstall" }, { named: ["resolved"], mode: "user" }), 6);
  const refused = (differing: Partial<InstallFacts>, fix: RegExp) =>
    assert.throws(() => planInstall(names, { ...facts, ...differing }), (error) => {
      assert.ok(error instanceof ProblemError);
      assert.equal(error.problem.code, "AGENT_INSTALL");
      assert.match(error.problem.fix ?? "", fix);
      return true;
    });
  refused({}, /"home\.khutulun\.internal" to 127\.0\.0\.1, port 7953/);
  refused({ mode: "user", resolver: "resolved" }, /environment/);
});
