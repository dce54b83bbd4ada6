import type { Connection } from "../../api/mod.ts";
import { fail } from "../../base/mod.ts";
import { commandLine } from "../command_line.ts";
import type { DashboardFlags } from "../dashboard_routes.ts";
import type { DashboardOptions, SshSession, Surroundings } from "../surroundings.ts";
import { untilInterrupted, withAgent } from "../with_agent.ts";

/** The default port behind a proxy or an SSH tunnel. */
const usualPort = 8_321;

/** Serves the dashboard to the user's browser until Ctrl-C. */
export async function openDashboard(it: Surroundings, flags: DashboardFlags): Promise<void> {
  const options = placeOf(flags);
  const { host, cluster, role } = await withAgent(
    it,
    flags,
    (client) => client.call("status", {}),
  );
  const connection = it.connect(flags.root);
  try {
    await checkPages(connection, host);
    if (flags.listen !== undefined && role !== "reader") refuseFullAccess(it, flags);
    const tellNext = () =>
      flags.listen !== undefined && tell(it, "For another device:", server.invite());
    const server = await it.serveDashboard(connection, { ...options, onEntered: tellNext });
    try {
      const address = server.invite();
      tell(it, `Dashboard of cluster "${cluster.name}":`, address);
      const session = await it.sshSession();
      it.stderr.write(hintOf(it, flags, address, session));
      await untilInterrupted(it, (signal) => untilLeft(signal, session));
    } finally {
      await server.close();
    }
  } finally {
    connection.close();
  }
}

/** Prints the label to stderr and only the URL to stdout, so that scripts can capture the URL. */
function tell(it: Surroundings, what: string, address: string): void {
  it.stderr.write(`${what}\n`);
  it.stdout.write(`${address}\n`);
}

function placeOf(
  { port, listen, behindProxy }: DashboardFlags,
): Pick<DashboardOptions, "at" | "proxy"> {
  if ((listen === undefined) !== (behindProxy === undefined)) {
    fail("CLI_USAGE", {
      what: "The options --listen and --behind-proxy belong together",
      why: "Browsers on other machines need TLS, which a proxy before the dashboard speaks",
      fix: "Usage: khutulun --context NAME dashboard --listen ADDRESS --behind-proxy https://NAME",
    });
  }
  if (listen !== undefined) {
    return { at: { host: listen, port: port ?? usualPort }, proxy: behindProxy };
  }
  return port === undefined ? {} : { at: { host: "127.0.0.1", port } };
}

function refuseFullAccess(it: Surroundings, { listen, behindProxy }: DashboardFlags): never {
  const again = commandLine(
    { ...it, context: "wall" },
    {},
    ...["dashboard", "--listen", listen!, "--behind-proxy", behindProxy!],
  );
  fail("CLI_USAGE", {
    what: "Cannot show the dashboard to other devices with full access",
    why: "Whoever holds such a device could change the cluster",
    fix: `Use a read-only context: khutulun context create wall --read-only, then ${again}`,
  });
}

/** Fails if the agent has no dashboard. The agent serves the pages itself, so that they match its API version. */
async function checkPages(connection: Connection, host: string): Promise<void> {
  const answer = await connection.fetch("/", { method: "GET" });
  await answer.body?.cancel();
  if (answer.ok) return;
  fail("AGENT_HOST_OLDER", {
    what: `The agent of host "${host}" has no dashboard`,
    where: { host },
    why: "It runs an older version of Khutulun, or a checkout in which the pages are not built",
    fix:
      "Copy this executable there, and run khutulun install with it; in a checkout, run deno task build",
  });
}

function hintOf(
  it: Surroundings,
  { open, port, listen }: DashboardFlags,
  address: string,
  session: SshSession | undefined,
): string {
  if (listen !== undefined) return "Each address lets one device in. Press Ctrl-C to end\n";
  const isOpened = open && it.openBrowser(address);
  if (isOpened) return "It opens in your browser. Press Ctrl-C to end\n";
  const usual = "The address lets one browser in. Press Ctrl-C to end\n";
  if (session === undefined || port !== undefined) return usual;
  return `${usual}To open it on the machine from which you came, run there: ${
    tunnelCommand(it, session)
  }\n`;
}

/** Returns the `ssh -L` command that opens this host's dashboard from the SSH client's machine, as the same user. */
function tunnelCommand(it: Surroundings, { address }: SshSession): string {
  const sudo = it.env("SUDO_USER");
  const command = commandLine(it, {}, "dashboard", "--port", String(usualPort));
  return [
    // sudo needs a terminal to ask for a password.
    ...["ssh", ...(sudo ? ["-t"] : []), "-L", `${usualPort}:127.0.0.1:${usualPort}`],
    ...[`${sudo ?? it.env("USER") ?? "root"}@${address}`, ...(sudo ? ["sudo"] : []), command],
  ].join(" ");
}

/**
 * Waits for Ctrl-C or the end of the SSH session. Otherwise the command would outlive the session and keep its port.
 */
async function untilLeft(signal: AbortSignal, session: SshSession | undefined): Promise<void> {
  const left = Promise.withResolvers<void>();
  signal.addEventListener("abort", () => left.resolve(), { once: true });
  if (signal.aborted) return;
  const stop = session?.onEnd(() => left.resolve());
  await left.promise;
  stop?.();
}
