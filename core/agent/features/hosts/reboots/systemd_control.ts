import {
  fail,
  message,
  suggest,
  transientServiceCommand,
  visibleLine,
} from "../../../../base/mod.ts";
import type { CommandResult } from "../../../../ports/mod.ts";
import type { AgentContext } from "../../../runtime/context/agent_context.ts";
import type { HostControl } from "../../../runtime/context/host_control.ts";

const timeoutMs = 120_000;

/**
 * Keeps edited configuration files: `DEBIAN_FRONTEND` does not answer dpkg's own prompt. The variable replaces dpkg's default options,
 * so these are repeated.
 */
const dpkgForce = "security-mac,downgrade,confold";

/** An entry of logind's `ListInhibitors` (org.freedesktop.login1(5)). */
type Inhibitor = readonly [
  what: string,
  who: string,
  why: string,
  mode: string,
  uid: number,
  pid: number,
];

/** Patches and reboots the machine with systemd's commands. */
export class SystemdControl implements HostControl {
  constructor(
    private readonly context: Pick<AgentContext, "files" | "processes" | "options" | "host">,
  ) {}

  async needsReboot(): Promise<boolean> {
    const { files, host, options, processes } = this.context;
    if (options.mode !== "system" || options.systemd !== "system") {
      fail("AGENT_REBOOT", {
        what: `Cannot reboot host "${host}"`,
        where: { host },
        why: "Its agent does not run as root under systemd",
        fix: message(
          "Run ",
          suggest(`host drain ${host}`),
          ", reboot the host yourself, then run ",
          suggest(`host uncordon ${host}`),
        ),
      });
    }
    for (const flag of ["/run/reboot-required", "/run/reboot-needed"]) {
      if (await files.stat(flag)) return true;
    }
    if (await processes.which("needrestart")) {
      // The values 2 and 3 mean that a newer kernel is installed (needrestart, README.batch.md).
      const { stdout } = await this.#run(["needrestart", "-b", "-k"]);
      return /^NEEDRESTART-KSTA: [23]$/m.test(stdout);
    }
    if (!await processes.which("dnf")) return false;
    const { exit, stdout } = await this.#run(["dnf", "needs-restarting", "-r"]);
    return exit === 1 && /Reboot is required/.test(stdout);
  }

  async run(id: string, line: string): ReturnType<HostControl["run"]> {
    const unit = `khutulun-patch-${id}.service`;
    const show = ["systemctl", "show", "--property=LoadState,SubState,ExecMainStatus", unit];
    const lines = (await this.#runOrFail(show)).split("\n");
    const properties = Object.fromEntries(lines.map((each) => each.split("=")));
    if (properties.LoadState === "not-found") {
      await this.#runOrFail([
        ...["systemd-run", `--unit=${unit}`, "--remain-after-exit", "--quiet"],
        ...["--setenv=DEBIAN_FRONTEND=noninteractive", `--setenv=DPKG_FORCE=${dpkgForce}`],
        "--description=Khutulun: command of host reboot --run",
        // `eval` keeps the line out of the arguments, where a `pkill -f` in it would match its own shell.
        `--setenv=KHUTULUN_PATCH=${line}`,
        ...transientServiceCommand(["/bin/sh", "-c", 'eval "$KHUTULUN_PATCH"']),
      ]);
      return "running";
    }
    if (properties.SubState === "exited") return "done";
    if (properties.SubState !== "failed") return "running";
    return {
      why: `it ended with status ${properties.ExecMainStatus}. See there: journalctl -u ${unit}`,
    };
  }

  /** systemd enforces these locks against root only from version 257 on, so they are checked here for all versions. */
  async inhibitors(): Promise<readonly string[]> {
    const { exit, stdout } = await this.#run([
      ...["busctl", "--json=short", "call", "org.freedesktop.login1", "/org/freedesktop/login1"],
      ...["org.freedesktop.login1.Manager", "ListInhibitors"],
    ]);
    // A host without logind has no locks.
    if (exit !== 0) return [];
    const [locks]: readonly (readonly Inhibitor[])[] = JSON.parse(stdout).data;
    return locks
      .filter(([what, , , mode]) =>
        what.split(":").includes("shutdown") && mode.startsWith("block")
      )
      .map(([, who, why, , , pid]) => visibleLine(`"${who}" (pid ${pid}: ${why})`));
  }

  async reboot(): Promise<void> {
    // The shutdown may kill the `systemctl` command itself.
    await this.#runOrFail(
      ["systemctl", "reboot", "--no-block"],
      (exit) => exit === 0 || exit > 128,
    );
  }

  async #runOrFail(
    argv: readonly string[],
    isSuccess = (exit: number): boolean => exit === 0,
  ): Promise<string> {
    const { exit, failure, stdout, stderr } = await this.#run(argv);
    if (exit !== undefined && isSuccess(exit)) return stdout;
    fail("AGENT_REBOOT", {
      what: `${argv.slice(0, 2).join(" ")} failed`,
      why: visibleLine(stderr.trim()) || (failure ?? `It ended with exit code ${exit}`),
    });
  }

  #run(argv: readonly string[]): Promise<CommandResult> {
    return this.context.processes.run({ argv, env: { LC_ALL: "C" }, timeoutMs });
  }
}
