import type { Connection } from "../../../api/mod.ts";
import { fail, message, refuseOlderAgent, suggest } from "../../../base/mod.ts";
import { commandLine } from "../../render/command_line.ts";
import type { CliEnvironment, DashboardOptions, SshSession } from "../../environment.ts";
import { readLogin } from "./dashboard_login.ts";
import { type AgentFlags, untilInterrupted, withAgent } from "../../client/with_agent.ts";

export interface DashboardFlags extends AgentFlags {
  readonly port?: number;
  readonly open: boolean;
  readonly listen?: string;
  readonly behindProxy?: string;
  readonly passwordFile?: string;
}

/** The default port behind a proxy or an SSH tunnel. */
const defaultPort = 8_321;

/** Serves the dashboard to the user's browser until Ctrl-C. */
export async function openDashboard(env: CliEnvironment, flags: DashboardFlags): Promise<void> {
  const options = listenOptions(flags);
  const login = await readLogin(env, flags);
  const { host, cluster, role, context } = await withAgent(
    env,
    flags,
    (client) => client.call("status", {}),
  );
  const connection = env.connect(flags.root);
  try {
    await checkPages(connection, host);
    const isReadOnly = role === "reader" && (context === undefined || context.role === "viewer");
    if (flags.listen !== undefined && !isReadOnly) refuseFullAccess(flags);
    const printNextUrl = () =>
      flags.listen !== undefined && printUrl(env, "For another device:", server.invite());
    const server = await env.serveDashboard(connection, {
      ...options,
      ...(login && { login }),
      onEntered: printNextUrl,
    });
    try {
      const address = login ? options.proxy! : server.invite();
      printUrl(env, `Dashboard of cluster "${cluster.name}":`, address);
      const session = await env.sshSession();
      env.stderr.write(formatHint(env, flags, address, session));
      await untilInterrupted(env, (signal) => waitForExit(signal, session));
    } finally {
      await server.close();
    }
  } finally {
    connection.close();
  }
}

/** Prints the label to stderr and only the URL to stdout, so that scripts can capture the URL. */
function printUrl(env: CliEnvironment, what: string, address: string): void {
  env.stderr.write(`${what}\n`);
  env.stdout.write(`${address}\n`);
}

function listenOptions(
  { port, listen, behindProxy }: DashboardFlags,
): Pick<DashboardOptions, "at" | "proxy"> {
  if ((listen === undefined) !== (behindProxy === undefined)) {
    fail("CLI_USAGE", {
      what: "The options --listen and --behind-proxy must be used together",
      why: "Browsers on other machines need TLS, which a reverse proxy must provide",
      fix: "Usage: khutulun --context NAME dashboard --listen ADDRESS --behind-proxy https://NAME",
    });
  }
  if (listen !== undefined) {
    return { at: { host: listen, port: port ?? defaultPort }, proxy: behindProxy };
  }
  return port === undefined ? {} : { at: { host: "127.0.0.1", port } };
}

function refuseFullAccess({ listen, behindProxy }: DashboardFlags): never {
  const retryCommand = commandLine(
    { context: "wall" },
    {},
    ...["dashboard", "--listen", listen!, "--behind-proxy", behindProxy!],
  );
  fail("CLI_USAGE", {
    what: "Cannot show the dashboard to other devices with a context that can make changes",
    why: "Anyone with access to such a device could change the cluster",
    fix: message(
      "Use a read-only context: ",
      suggest("context create wall --read-only"),
      `, then ${retryCommand}`,
    ),
  });
}

/** Fails if the agent has no dashboard. The agent serves the pages itself, so that they match its API version. */
async function checkPages(connection: Connection, host: string): Promise<void> {
  const answer = await connection.fetch("/", { method: "GET" });
  await answer.body?.cancel();
  if (answer.ok) return;
  refuseOlderAgent({ name: host }, "dashboard", {
    what: `Cannot show the dashboard of host "${host}"`,
    detail: "If the agent runs from a checkout instead, its pages are not built",
    fix: message(
      "Copy this executable there, and run ",
      suggest("install", "host"),
      " with it; in a checkout, run deno task build",
    ),
  });
}

function formatHint(
  env: CliEnvironment,
  { open, port, listen, passwordFile }: DashboardFlags,
  address: string,
  session: SshSession | undefined,
): string {
  if (passwordFile !== undefined) return "Browsers sign in with the password\n";
  if (listen !== undefined) return "Each URL logs in one device. Press Ctrl-C to stop\n";
  const isOpened = open && env.openBrowser(address);
  if (isOpened) return "The dashboard opens in your browser. Press Ctrl-C to stop\n";
  const hint = "The URL logs in one browser. Press Ctrl-C to stop\n";
  if (session === undefined || port !== undefined) return hint;
  return `${hint}To open the dashboard on your local machine, run this there: ${
    tunnelCommand(env, session)
  }\n`;
}

/** Returns the `ssh -L` command that opens this host's dashboard from the SSH client's machine, as the same user. */
function tunnelCommand(env: CliEnvironment, { address }: SshSession): string {
  const sudo = env.variable("SUDO_USER");
  const command = commandLine(env, {}, "dashboard", "--port", String(defaultPort));
  return [
    // sudo needs a terminal to ask for a password.
    ...["ssh", ...(sudo ? ["-t"] : []), "-L", `${defaultPort}:127.0.0.1:${defaultPort}`],
    ...[`${sudo ?? env.variable("USER") ?? "root"}@${address}`, ...(sudo ? ["sudo"] : []), command],
  ].join(" ");
}

/**
 * Waits for Ctrl-C or the end of the SSH session. Otherwise the command would outlive the session and keep its port.
 */
async function waitForExit(signal: AbortSignal, session: SshSession | undefined): Promise<void> {
  const left = Promise.withResolvers<void>();
  signal.addEventListener("abort", () => left.resolve(), { once: true });
  if (signal.aborted) return;
  const stop = session?.onEnd(() => left.resolve());
  await left.promise;
  stop?.();
}
