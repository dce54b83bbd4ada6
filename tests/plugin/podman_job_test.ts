/** Tests for containers that run as jobs. */
import assert from "node:assert/strict";
import { item } from "../support/plugins/plugin_requests.ts";
import { withPodman } from "../support/plugins/podman_host.ts";

const job = (properties: object) =>
  item({
    id: "migrate-0",
    types: ["org.khutulun:1.0::Container", "org.khutulun:1.0::Workload"],
    properties: {
      image: "registry.example.org/shop:7",
      command: ["migrate"],
      job: {},
      ...properties,
    },
  });

for (const version of ["4.3.1", "5.4.2"]) {
  Deno.test(`a container job gets a oneshot unit that finishes when the container exits (podman ${version})`, async () => {
    await withPodman({ version }, async (host) => {
      const once = { schedule: "once", retries: 1, retry_delay: "0.5 s" };
      await host.apply("podman", "reconcile", [job(once)]);
      assert.equal(
        host.machine.disk.texts()["/etc/systemd/system/khutulun.shop.migrate-0.service"],
        `# khutulun.shop.migrate-0, revision 1
[Unit]
Description=migrate-0 of shop
After=firewalld.service
After=network.target
StartLimitIntervalSec=0

[Service]
Type=oneshot
Delegate=yes
ExecStartPre=-sh -c "cd /sys/class/net; for each in podman*; do [ -e $$each/bridge ] || continue; read type < $$each/addr_assign_type; [ $$type = 3 ] || ip link set $$each address $$(cat $$each/address); done"
ExecStart=/bin/sh -c "left=1; until \\"$$@\\"; do code=$$?; [ $$left -gt 0 ] || exit $$code; left=$$((left - 1)); sleep 0.500; done" job /usr/bin/podman run --name khutulun.shop.migrate-0 --replace --rm --pull=never --log-driver=none --cgroups=split localhost/khutulun.shop.migrate:shop-7-a95eb0ee-0.1 migrate
ExecStopPost=-/usr/bin/podman rm --force --volumes --ignore khutulun.shop.migrate-0
SyslogIdentifier=khutulun.shop.migrate-0
RemainAfterExit=yes
TimeoutStopSec=20s
`,
      );
      const { steps } = await host.call("podman", "reconcile", [
        job({ ...once, job: { run: true } }),
      ]);
      assert.deepEqual(steps.map(({ key }) => key), ["run khutulun.shop.migrate-0.service"]);
    });
  });
}
