/** The probes against the real kernel. The checks run in a new network namespace. */
import { equal } from "node:assert/strict";
import { testWith } from "../../support/needs.ts";

testWith(
  ["root", "unshare"],
  "the kernel's answers to path probes are classified, and no program sees a probe",
  async () => {
    const program = new URL("support/packet_path_checks.ts", import.meta.url).pathname;
    const { code, stderr } = await new Deno.Command("unshare", {
      args: ["--net", Deno.execPath(), "run", "-A", "--no-check", program],
    }).output();
    equal(code, 0, new TextDecoder().decode(stderr));
  },
);
