import assert from "node:assert/strict";
import { quoteUnitArgument } from "../base/mod.ts";
import type { Step } from "../plan/mod.ts";
import { addProtection, agentUnit } from "./agent_unit.ts";
import { installedPaths } from "./installed_paths.ts";
import {
  type InstallOptions,
  installSteps,
  uninstallSteps,
  upgradeSteps,
} from "./install_steps.ts";

const system: InstallOptions = {
  mode: "system",
  executable: "/root/khutulun-x86_64-linux",
  home: "/root",
  state: "/mnt/khutulun",
  seedArgs: ["--name", "shop"],
  isLingering: false,
  userName: "root",
  environment: {},
};
const user: InstallOptions = {
  ...system,
  mode: "user",
  home: "/home/alice",
  userName: "alice",
  environment: { XDG_RUNTIME_DIR: "/run/user/1000" },
};

function linesOf(steps: readonly Step[]): string[] {
  return steps.map((step) => {
    if ("exec" in step.do) return step.do.exec.argv.join(" ");
    if ("write" in step.do) return `write ${step.do.write.path}`;
    return "remove" in step.do ? `remove ${step.do.remove.path}` : "";
  });
}

Deno.test("installSteps() copies the executable, writes the unit and starts the agent", () => {
  assert.deepEqual(linesOf(installSteps(system)), [
    "install -D -m 0755 /root/khutulun-x86_64-linux /usr/local/bin/khutulun.new",
    "mv -f /usr/local/bin/khutulun.new /usr/local/bin/khutulun",
    "write /etc/systemd/system/khutulun.service",
    "write /etc/systemd/system/system.slice.d/10-khutulun.conf",
    "write /etc/systemd/system/khutulun-boot.service",
    "systemctl daemon-reload",
    "systemctl enable khutulun.service",
    "systemctl restart khutulun.service",
  ]);
});

Deno.test("installSteps() does not copy an executable that is already at the installation path", () => {
  const lines = linesOf(installSteps({ ...system, executable: "/usr/local/bin/khutulun" }));
  assert.equal(lines[0], "write /etc/systemd/system/khutulun.service");
});

Deno.test("installSteps() runs a packaged executable in place and removes the old copy", () => {
  for (const options of [system, user]) {
    const packaged = { ...options, executable: "/usr/bin/khutulun" };
    const copy = installedPaths(options.mode, options.home).executable;
    const first = installSteps(packaged);
    assert(first.every(({ why }) => !why.includes("executable")));
    const text = first.map((each) => "write" in each.do ? each.do.write.text : "").join("");
    assert.match(text, /^ExecStart=\/usr\/bin\/khutulun seed /m);
    assert.deepEqual(linesOf(installSteps({ ...packaged, replaced: copy })), [
      ...linesOf(first),
      `remove ${copy}`,
    ]);
    assert.deepEqual(
      linesOf(upgradeSteps({ ...packaged, replaced: copy })).at(-1),
      `remove ${copy}`,
    );
    assert.deepEqual(
      linesOf(uninstallSteps({ ...packaged, replaced: "/usr/bin/khutulun" })),
      linesOf(uninstallSteps(packaged)).slice(0, -1),
    );
  }
});

Deno.test("installSteps() in user mode enables lingering and uses systemctl --user", () => {
  const lines = linesOf(installSteps(user));
  assert.deepEqual(lines.slice(2), [
    "loginctl enable-linger alice",
    "write /home/alice/.config/systemd/user/khutulun.service",
    "write /home/alice/.config/systemd/user/khutulun-boot.service",
    "systemctl --user daemon-reload",
    "systemctl --user enable khutulun.service",
    "systemctl --user restart khutulun.service",
  ]);
  assert.equal(linesOf(installSteps({ ...user, isLingering: true })).length, lines.length - 1);
});

Deno.test("installSteps() orders each step after the one before", () => {
  const steps = installSteps(system);
  assert.deepEqual(steps.map(({ needs }) => needs), [
    [],
    ...steps.slice(0, -1).map(({ key }) => [key]),
  ]);
});

Deno.test("uninstallSteps() removes exactly the files that installSteps() created", () => {
  assert.deepEqual(linesOf(uninstallSteps(system)), [
    "systemctl disable --now khutulun.service",
    "remove /etc/systemd/system/khutulun.service",
    "remove /etc/systemd/system/system.slice.d/10-khutulun.conf",
    "remove /etc/systemd/system/khutulun-boot.service",
    "systemctl daemon-reload",
    "systemctl stop khutulun-boot.service",
    "remove /usr/local/bin/khutulun",
  ]);
});

Deno.test("upgradeSteps() replaces the executable and leaves the agent's unit as it is", () => {
  assert.deepEqual(linesOf(upgradeSteps(user)), [
    "install -D -m 0755 /root/khutulun-x86_64-linux /home/alice/.local/bin/khutulun.new",
    "mv -f /home/alice/.local/bin/khutulun.new /home/alice/.local/bin/khutulun",
    "write /home/alice/.config/systemd/user/khutulun-boot.service",
    "systemctl --user daemon-reload",
    "systemctl --user restart khutulun.service",
  ]);
});

Deno.test("agentUnit() renders the expected unit text", () => {
  const text = agentUnit({
    mode: "system",
    executable: "/usr/local/bin/khutulun",
    args: ["seed", "--mode", "system", "--state", "/mnt/khutulun"],
    state: "/mnt/khutulun",
  });
  assert.equal(
    text,
    `[Unit]
Description=Khutulun agent
Wants=network-online.target
After=network-online.target
Wants=mnt.mount mnt-khutulun.mount
After=mnt.mount mnt-khutulun.mount
StartLimitIntervalSec=0

[Service]
ExecStart=/usr/local/bin/khutulun seed --mode system --state /mnt/khutulun
Restart=always
RestartSec=1
RestartPreventExitStatus=8
OOMScoreAdjust=-900
OOMPolicy=continue
MemoryMin=256M
CPUWeight=500

[Install]
WantedBy=multi-user.target
`,
  );
});

Deno.test("agentUnit() escapes mount unit names like systemd, and lists none in user mode", () => {
  const unit = { executable: "/khutulun", args: ["seed"], state: "/srv/.a b-ü%/x" } as const;
  const text = agentUnit({ ...unit, mode: "system" });
  // As systemd-escape --path prints them.
  const named = String
    .raw`srv.mount srv-.a\x20b\x2d\xc3\xbc\x25.mount srv-.a\x20b\x2d\xc3\xbc\x25-x.mount`;
  assert(text.includes(`\nWants=${named}\nAfter=${named}\n`), text);
  assert.doesNotMatch(agentUnit({ ...unit, mode: "user" }), /mount/i);
});

Deno.test("quoteUnitArgument() escapes the characters that systemd would interpret", () => {
  const cases: [string, string][] = [
    ["plain-1/2:3", "plain-1/2:3"],
    ["50%", "50%%"],
    ["$HOME", "$$HOME"],
    ["a b", '"a b"'],
    ['say "x"\\', '"say \\"x\\"\\\\"'],
    ["a\nb", '"a\\x0ab"'],
    ["", '""'],
  ];
  for (const [text, quoted] of cases) assert.equal(quoteUnitArgument(text), quoted);
});

Deno.test("an upgrade adds the missing protections to the agent's unit, and keeps an administrator's value", () => {
  const text = addProtection("[Service]\nCPUWeight=50\n\n[Install]\n", "user");
  assert.equal(text, "[Service]\nCPUWeight=50\nOOMPolicy=continue\nMemoryMin=256M\n\n[Install]\n");
  assert.equal(addProtection(text, "user"), text);
});
