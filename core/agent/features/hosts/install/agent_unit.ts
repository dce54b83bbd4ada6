/** What the unit of an agent says. */
export interface AgentUnitOptions {
  readonly mode: "system" | "user";
  /** Absolute path of the installed executable. */
  readonly executable: string;
  /** Arguments after the executable: `seed --mode system …`. */
  readonly args: readonly string[];
  /** Mount point or directory of the shared state, absolute. */
  readonly state: string;
}

/** The exit code of `khutulun seed` where the host has left its cluster: that of `AGENT_ALREADY_SEEDED`. */
const exitNotMember = 8;

/**
 * Returns the text of the agent's unit.
 *
 * Short commands (`systemctl`, `podman image rm`) end with the agent. Workloads and long commands have units of their own, which a
 * stop or restart of the agent does not affect.
 *
 * systemd restarts an agent that crashes, however often. It does not restart one whose host was removed from its cluster: the
 * other hosts would refuse it.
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
    `ExecStart=${[options.executable, ...options.args].map(quoteArgument).join(" ")}`,
    "Restart=always",
    "RestartSec=1",
    `RestartPreventExitStatus=${exitNotMember}`,
    "",
    "[Install]",
    `WantedBy=${isSystem ? "multi-user.target" : "default.target"}`,
    "",
  ].join("\n");
}

/**
 * Returns an installed unit with the lines on its mounts as they are written now, for what an upgrade leaves as it is otherwise.
 *
 * `RequiresMountsFor=` had the agent stop with the mount, and not start again where the file server was back late.
 */
export function renewMounts(
  text: string,
  { mode, state }: Pick<AgentUnitOptions, "mode" | "state">,
) {
  const lines = mode === "system" ? mountLines(state) : [];
  const old = `\nRequiresMountsFor=${quoteForUnit(state)}\n`;
  return text.replace(old, () => ["", ...lines, ""].join("\n"));
}

/**
 * systemd tries to mount the state before it starts the agent, and starts the agent even if that fails. The agent then finds no
 * cluster and ends, and each restart makes systemd try the mount again. Every directory of the path is named, as any of them may
 * be the mount point.
 */
function mountLines(state: string): string[] {
  const names = state.split("/").filter(Boolean);
  const units = names.map((_, at) => `${escapePath(names.slice(0, at + 1))}.mount`).join(" ");
  return units === "" ? [] : [`Wants=${units}`, `After=${units}`];
}

/** Returns a path as the names of mount units have it (systemd.unit(5), "String escaping for inclusion in unit names"). */
function escapePath(names: readonly string[]): string {
  const escaped = names.map((name) =>
    [...new TextEncoder().encode(name)].map((byte) => {
      const character = String.fromCharCode(byte);
      return /[\w:.]/.test(character) ? character : `\\x${byte.toString(16).padStart(2, "0")}`;
    }).join("")
  ).join("-");
  return escaped.replace(/^\./, "\\x2e");
}

/** Quotes an argument of `ExecStart`, in which `$` begins a variable too (systemd.service(5)). */
export function quoteArgument(text: string): string {
  return quoteForUnit(text.replaceAll("$", "$$$$"));
}

/** Quotes a word of a unit file, in which `%` begins a specifier (systemd.syntax(7)). */
function quoteForUnit(text: string): string {
  const escaped = text.replaceAll("%", "%%");
  if (/^[\w@:/.,=+%$-]+$/.test(escaped)) return escaped;
  const inner = escaped.replace(/[\\"]/g, "\\$&").replace(
    // deno-lint-ignore no-control-regex -- these are what has to be written otherwise
    /[\x00-\x1f\x7f]/g,
    (character) => `\\x${character.charCodeAt(0).toString(16).padStart(2, "0")}`,
  );
  return `"${inner}"`;
}
