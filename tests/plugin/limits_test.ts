import assert from "node:assert/strict";
import { PluginHost, type PluginHostOptions } from "../support/plugins/plugin_host.ts";
import { item } from "../support/plugins/plugin_requests.ts";

const web = item({
  id: "web-0",
  types: ["org.khutulun:1.0::Process"],
  properties: { command: ["serve"], memory_limit: "1610612736 B", cpu_limit: 1.5 },
});

/** Returns the generated unit, and the limits that are reported as ineffective. */
async function reconcile(
  { controllers, path = "", ...options }: PluginHostOptions & {
    readonly controllers?: string;
    readonly path?: string;
  },
) {
  let found = { unit: "", why: "", idle: {} as unknown };
  await PluginHost.with(options, async (host) => {
    const { disk } = host.machine;
    disk.makeDirectory(`/sys/fs/cgroup${path}`, 0o755, true);
    if (controllers) {
      const file = `/sys/fs/cgroup${path}/cgroup.controllers`;
      disk.writeNew(file, new TextEncoder().encode(controllers), 0o444);
    }
    const { steps, items } = await host.apply("process", "reconcile", [web]);
    const write = steps.find(({ do: effect }) => "write" in effect)!;
    const unit = "write" in write.do && "text" in write.do.write ? write.do.write.text ?? "" : "";
    found = { unit, why: write.why, idle: items[0].attributes?.idle_limits };
  });
  return found;
}

Deno.test("the process plugin writes memory and CPU limits to the unit", async () => {
  const { unit, why, idle } = await reconcile({ controllers: "cpuset cpu io memory pids\n" });
  assert.match(unit, /\nMemoryMax=1536M\nCPUQuota=150%\n/);
  assert.deepEqual([why, idle], ["write the systemd unit for web-0", undefined]);
});

Deno.test("the process plugin rounds the CPU limit to a whole percentage", async () => {
  await PluginHost.with({}, async (host) => {
    const limits = { 1.1: "110%", 0.07: "7%", 0.55: "55%", 0.001: "1%" };
    for (const [limit, percent] of Object.entries(limits)) {
      const limited = { ...web, properties: { command: ["serve"], cpu_limit: Number(limit) } };
      const { steps } = await host.call("process", "reconcile", [limited]);
      const [text] = steps.flatMap((step) => "write" in step.do ? [step.do.write.text] : []);
      assert.equal(text?.match(/^CPUQuota=(.*)$/m)?.[1], percent);
    }
  });
});

Deno.test("the process plugin reports limits that the host cannot enforce", async () => {
  const missing = await reconcile({ controllers: "cpuset cpu pids\n" });
  assert.equal(
    missing.why,
    "write the systemd unit for web-0 (no effect on this host: memory_limit)",
  );
  assert.deepEqual(missing.idle, {
    memory_limit: `systemd cannot use the control group controller "memory" there`,
  });
  const none = await reconcile({ systemd: "none" });
  assert.match(none.why, /\(no effect on this host: memory_limit, cpu_limit\)$/);
  assert.deepEqual(Object.keys(none.idle as object), ["memory_limit", "cpu_limit"]);
});
