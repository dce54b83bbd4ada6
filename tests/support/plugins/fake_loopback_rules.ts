/** A model of the packet filter's rules for loopback ports, with or without the nft program. */
import type { FakeCommand } from "../../../core/sim/mod.ts";

export interface FakeLoopbackRules {
  /** The names of the loaded rules. */
  readonly rules: Set<string>;
  readonly commands: Record<string, FakeCommand>;
}

/** `otherScripts` runs the shell scripts that change no such rule. */
export function fakeLoopbackRules(
  tool: "nftables" | "iptables",
  otherScripts: FakeCommand = () => ({ failure: "not-found" }),
): FakeLoopbackRules {
  const rules = new Set<string>();
  const missing = { exit: 1, stderr: "No such file or directory" };
  const commands: Record<string, FakeCommand> = {
    sh(argv, ...rest) {
      const name = argv.slice(3, 5).find((each) => each.endsWith(".loopback"));
      if (name === undefined) return otherScripts(argv, ...rest);
      if (argv.some((each) => each.includes("127.0.0.0/8"))) rules.add(name);
      else rules.delete(name);
      return {};
    },
    iptables: () => ({ stdout: [...rules].map((it) => `--comment "${it} guard"\n`).join("") }),
  };
  if (tool === "nftables") commands.nft = (argv) => rules.has(argv.at(-1)!) ? {} : missing;
  return { rules, commands };
}
