import { deepEqual } from "node:assert/strict";
import { FakeMachine, FakeProcesses, MemoryFiles, VirtualClock } from "../../../sim/mod.ts";
import type { AgentContext } from "../../runtime/context/agent_context.ts";
import { RequirementChecker } from "./requirement_checker.ts";

function hostWith(stdout: string) {
  const machine = new FakeMachine({ clock: new VirtualClock(), systemd: "none" });
  const files = new MemoryFiles(machine.disk);
  const processes = new FakeProcesses(machine, undefined, { tool: () => ({ stdout }) });
  const options = { facts: { kernel: "6.1" } } as unknown as AgentContext["options"];
  const checker = new RequirementChecker({ files, options, processes });
  const isMet = async (parts: object) =>
    (await checker.unmet([{
      id: "a/b",
      feature: "b",
      isOptional: false,
      programs: ["tool"],
      ...parts,
    }])).length === 0;
  return { files, isMet };
}

Deno.test("versions are compared by number, and an unreadable version is accepted", async () => {
  for (
    const [output, version, isMet] of [
      ["OpenTofu v1.11.5\non linux_amd64", "1.8", true],
      ["systemd 249 (249.11-0ubuntu3)", "250", false],
      ["10.0.0", "10.0", true],
      ["10.10.0", "11.0", false],
      ["unknown", "4.3", true],
    ] as const
  ) deepEqual(await hostWith(output).isMet({ version }), isMet, output);
});

Deno.test("a kernel module is missing only if the kernel's lists lack it", async () => {
  const { files, isMet } = hostWith("");
  const found = () =>
    Promise.all(["vxlan", "nf_tables", "fuse"].map((kernelModule) => isMet({ kernelModule })));
  deepEqual(await found(), [true, true, true]);
  await files.makeDirectory("/lib/modules/6.1", { parents: true });
  await files.writeNew("/lib/modules/6.1/modules.builtin", "kernel/fs/fuse/fuse.ko\n");
  await files.writeNew("/lib/modules/6.1/modules.dep", "kernel/net/nf_tables.ko.xz:\n");
  deepEqual(await found(), [false, true, true]);
});
