import { quoteUnitArgument, quoteUnitWord, unitCommandLine } from "../base/mod.ts";

export interface AgentUnitOptions {
  readonly mode: "system" | "user";
  readonly executable: string;
  /** The arguments after the executable: `seed --mode system …`. */
  readonly args: readonly string[];
  /** The absolute path of shared storage. */
  readonly state: string;
}

/** The exit code of `khutulun seed` if the host has left its cluster (`AGENT_ALREADY_SEEDED`). */
const exitNotMember = 8;

/**
 * Returns the agent's unit. Short commands stop with the agent; workloads and long commands have their own units.
 * systemd always restarts the agent, unless the host was removed from its cluster.
 */
export function agentUnit(options: AgentUnitOptions): string {
  const isSystem = options.mode === "system";
  return [
    "[Unit]",
    "Description=Khutulun agent",
    ...(isSystem ? ["Wants=network-online.target", "After=network-online.target"] : []),
    ...(isSystem ? mountLines(options.state) : []),
    "StartLimitIntervalSec=0",
    "",
    "[Service]",
    `ExecStart=${unitCommandLine([options.executable, ...options.args])}`,
    "Restart=always",
    "RestartSec=1",
    `RestartPreventExitStatus=${exitNotMember}`,
    ...protectionLines(options.mode),
    "",
    "[Install]",
    `WantedBy=${isSystem ? "multi-user.target" : "default.target"}`,
    "",
  ].join("\n");
}

const memoryMin = "MemoryMin=256M";

/** A unit's memory is protected only as far as the memory of its slice is (systemd.resource-control(5)). */
export const sliceDropIn = {
  path: "/etc/systemd/system/system.slice.d/10-khutulun.conf",
  text: `[Slice]\n${memoryMin}\n`,
} as const;

/** Protects the agent from workloads that exhaust the host. Only root can lower the OOM score. */
function protectionLines(mode: AgentUnitOptions["mode"]): string[] {
  // By default, systemd would stop the agent if the kernel kills one of the agent's commands.
  return [
    ...mode === "system" ? ["OOMScoreAdjust=-900"] : [],
    "OOMPolicy=continue",
    memoryMin,
    "CPUWeight=500",
  ];
}

/** Adds the protections that an installed unit does not set. */
export function addProtection(text: string, mode: AgentUnitOptions["mode"]): string {
  const missing = protectionLines(mode).filter((line) =>
    !text.includes(`\n${line.split("=")[0]}=`)
  );
  return text.replace("\n\n[Install]", ["", ...missing, "", "[Install]"].join("\n"));
}

/**
 * Replaces `RequiresMountsFor=` in an installed unit: it stops the agent with the mount, and never restarts the agent.
 */
export function updateMountLines(
  text: string,
  { mode, state }: Pick<AgentUnitOptions, "mode" | "state">,
) {
  const lines = mode === "system" ? mountLines(state) : [];
  const old = `\nRequiresMountsFor=${quoteUnitWord(state)}\n`;
  return text.replace(old, () => ["", ...lines, ""].join("\n"));
}

/**
 * Makes systemd try to mount shared storage before each start of the agent, without requiring success. Every ancestor
 * of the path is listed, because any of them may be the mount point.
 */
function mountLines(state: string): string[] {
  const names = state.split("/").filter(Boolean);
  const units = names.map((_, at) => `${escapePath(names.slice(0, at + 1))}.mount`).join(" ");
  return units === "" ? [] : [`Wants=${units}`, `After=${units}`];
}

/** Escapes a path for use in a mount unit's name (systemd.unit(5)). */
function escapePath(names: readonly string[]): string {
  const escaped = names.map((name) =>
    [...new TextEncoder().encode(name)].map((byte) => {
      const character = String.fromCharCode(byte);
      return /[\w:.]/.test(character) ? character : `\\x${byte.toString(16).padStart(2, "0")}`;
    }).join("")
  ).join("-");
  return escaped.replace(/^\./, "\\x2e");
}

/** Replaces the path of the state in an installed unit. A unit with another path is unchanged. */
export function updateState(text: string, from: string, to: string): string {
  const option = new RegExp(`${RegExp.escape(` --state ${quoteUnitArgument(from)}`)}(?=[ \\n])`);
  if (!option.test(text)) return text;
  const mounts = (state: string): string => `\n${mountLines(state).join("\n")}\n`;
  return text.replace(option, () => ` --state ${quoteUnitArgument(to)}`).replace(
    mounts(from),
    () => mounts(to),
  );
}
