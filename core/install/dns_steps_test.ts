import assert from "node:assert/strict";
import type { Step } from "../plan/mod.ts";
import {
  chooseResolver,
  dnsSteps,
  type HostResolver,
  removeDnsSteps,
  usesHostResolver,
} from "./dns_steps.ts";

const zone = "home.khutulun.internal";
const stub = "# made by systemd-resolved\nnameserver 127.0.0.53\noptions edns0\n";
const usual = "passwd: files\nhosts:          files dns\n";

function linesOf(steps: readonly Step[]): string[] {
  return steps.map((step) => {
    if ("exec" in step.do) return step.do.exec.argv.join(" ");
    if ("write" in step.do) return `write ${step.do.write.path}`;
    return "remove" in step.do ? `remove ${step.do.remove.path}` : "";
  });
}

Deno.test("chooseResolver() picks the resolver that the host uses, not one that is only installed", () => {
  const cases: [string, string, HostResolver | undefined][] = [
    [stub, usual, "resolved"],
    ["nameserver 10.0.0.1\n", "hosts: files resolve [!UNAVAIL=return] dns\n", "resolved"],
    ["nameserver 127.0.0.1\nnameserver 10.0.0.1\n", usual, "dnsmasq"],
    ["nameserver ::1", usual, "dnsmasq"],
    ["nameserver 10.0.0.1\nnameserver 127.0.0.1\n", usual, undefined],
    ["# nameserver 127.0.0.53\nnameserver 10.0.0.1\n", "# hosts: resolve\n", undefined],
    ["", "", undefined],
  ];
  for (const [resolvConf, nsswitch, expected] of cases) {
    const there = { resolvConf, nsswitch, hasResolved: true, hasDnsmasq: true };
    assert.equal(chooseResolver(there), expected, resolvConf);
    const isThere = { hasResolved: false, hasDnsmasq: false };
    assert.equal(chooseResolver({ ...there, ...isThere }), undefined);
  }
});

Deno.test("dnsSteps() forwards one zone to the agent and tests a lookup", () => {
  const steps = dnsSteps("resolved", zone, "alpha", true);
  assert.deepEqual(linesOf(steps), [
    "write /etc/systemd/resolved.conf.d/khutulun.conf",
    "systemctl restart systemd-resolved",
    "write /etc/systemd/system/khutulun-names.service",
    "systemctl daemon-reload",
    "systemctl enable khutulun-names.service",
    "systemctl restart khutulun-names.service",
    "getent hosts alpha.home.khutulun.internal",
  ]);
  const [, , { do: first }] = steps;
  assert.equal(
    "write" in first && first.write.text,
    `[Unit]
Description=DNS names in home.khutulun.internal
After=systemd-resolved.service
X-Containers=169.254.53.53

[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=-ip link add khutulun0 type dummy
ExecStart=ip address replace 169.254.53.53/32 dev khutulun0
ExecStart=ip link set khutulun0 up
ExecStart=resolvectl dns khutulun0 127.0.0.1:7953
ExecStart=resolvectl domain khutulun0 ~home.khutulun.internal
ExecStart=resolvectl default-route khutulun0 no
ExecStart=resolvectl dnsovertls khutulun0 no
ExecStopPost=-ip link delete khutulun0
ExecStopPost=-ip address delete 169.254.53.53/32 dev lo

[Install]
WantedBy=multi-user.target
`,
  );
  const others = dnsSteps("dnsmasq", zone, "alpha", false);
  const [{ do: link }, , , , told, ...rest] = others;
  assert.doesNotMatch(JSON.stringify(link), /resolve|X-Containers/);
  assert.deepEqual(told.do, {
    write: {
      path: "/etc/dnsmasq.d/khutulun.conf",
      mode: "0644",
      text: "server=/home.khutulun.internal/127.0.0.1#7953\n" +
        "rebind-domain-ok=/home.khutulun.internal/\n",
    },
  });
  assert.deepEqual(linesOf(rest), [
    "systemctl restart dnsmasq",
    "getent hosts alpha.home.khutulun.internal",
  ]);
});

Deno.test("removeDnsSteps() undoes dnsSteps()", () => {
  assert.deepEqual(linesOf(removeDnsSteps("resolved", false)), [
    "systemctl disable --now khutulun-names.service",
    "remove /etc/systemd/system/khutulun-names.service",
    "systemctl daemon-reload",
    "remove /etc/systemd/resolved.conf.d/khutulun.conf",
    "systemctl try-restart systemd-resolved",
  ]);
  assert.deepEqual(linesOf(removeDnsSteps("dnsmasq", true)), [
    "remove /etc/dnsmasq.d/khutulun.conf",
    "systemctl try-restart dnsmasq",
  ]);
});

Deno.test("removeDnsSteps() keeps the resolver address if containers use it", () => {
  const unit = "ExecStart=podman run --name web --dns=169.254.53.53 web:1";
  assert.equal(usesHostResolver(unit), true);
  const steps = removeDnsSteps("resolved", usesHostResolver(unit));
  assert.deepEqual(linesOf(steps), [
    "write /etc/systemd/system/khutulun-names.service",
    "systemctl daemon-reload",
    "systemctl enable khutulun-names.service",
    "systemctl restart khutulun-names.service",
  ]);
  assert.doesNotMatch(JSON.stringify(steps), /resolvectl|X-Containers/);
});
