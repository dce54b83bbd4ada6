/**
 * Khutulun: a service orchestrator for machine clusters, based on TOSCA 2.0.
 *
 * This file and `core/wiring/` are the composition root: only they connect `core/platform/` to the other modules. The
 * agent's code is imported lazily, so that commands start quickly.
 */
import type { Connection } from "./core/api/mod.ts";
import { fail } from "./core/base/mod.ts";
import { type CliEnvironment, runCli } from "./core/cli/mod.ts";
import { connectToSocket, trustMachineAuthorities } from "./core/platform/http/mod.ts";
import {
  onInterrupt,
  openBrowser,
  StandardOutput,
  UserContexts,
  userFiles,
  userTerminal,
} from "./core/platform/terminal/mod.ts";
import { lazyConnection } from "./core/wiring/lazy_connection.ts";
import {
  agentSocket,
  homeDirectory,
  isListening,
  programName,
  resolvePaths,
  resolveRoot,
  startCommand,
} from "./core/wiring/paths.ts";
import { userCache } from "./core/wiring/user_cache.ts";
import { version } from "./core/wiring/version.ts";

const here = new URL("./", import.meta.url);

const env: CliEnvironment = {
  version,
  get program() {
    return programName();
  },
  variable: (name) => Deno.env.get(name),
  variables: () => new Map(Object.entries(Deno.env.toObject())),
  stdout: new StandardOutput(Deno.stdout),
  stderr: new StandardOutput(Deno.stderr),
  stdin: () => Deno.stdin.readable,
  terminal: userTerminal(Deno.env.get("TERM")),
  files: userFiles,
  cache: userCache,
  async download(url, limits) {
    const { download } = await import("./core/platform/mod.ts");
    return await download(url, limits);
  },
  async downloadLarge(url, limits) {
    const { downloadLarge } = await import("./core/platform/mod.ts");
    return await downloadLarge(url, limits);
  },
  async runProgram(...given) {
    return await (await import("./core/platform/mod.ts")).runProgram(...given);
  },
  async withScratch(parent, work) {
    return await (await import("./core/platform/mod.ts")).withScratch(parent, work);
  },
  directory: () => Deno.cwd(),
  nowMs: () => Date.now(),
  monotonicMs: () => performance.now(),
  onInterrupt,
  connect(root) {
    const context = contextOf(root);
    if (context !== undefined) return contextConnection(context);
    const user = Deno.env.get("SUDO_USER");
    return connectToSocket(agentSocket(root), { startCommand: startCommand(root), user });
  },
  async isAgentStarting(root) {
    const socket = agentSocket(root);
    if (resolveRoot(root) !== undefined || contextOf(root) !== undefined) return false;
    if (await isListening(socket)) return false;
    const isSystem = socket === resolvePaths(undefined, "system").socket;
    const { isAgentStarting } = await import("./core/wiring/install.ts");
    return await isAgentStarting(isSystem ? "system" : "user");
  },
  connectContext: contextConnection,
  selectedContext: contextOf,
  async sshSession() {
    return (await import("./core/platform/mod.ts")).sshSession();
  },
  async serveDashboard(connection, options) {
    return (await import("./core/wiring/dashboard.ts")).serveDashboard(connection, options);
  },
  async listen(port, signal) {
    return (await import("./core/platform/mod.ts")).listenOnLoopback(port, signal);
  },
  openBrowser,
  get contexts() {
    return userContexts();
  },
  async makeContextKey(name, grant) {
    return await (await import("./core/wiring/contexts.ts")).makeContextKey(name, grant);
  },
  async readCertificate(certificate) {
    return (await import("./core/wiring/contexts.ts")).readCertificate(certificate);
  },
  async restoreState(...given) {
    return await (await import("./core/wiring/restore_state.ts")).restoreHostState(...given);
  },
  async join(options, say) {
    return await (await import("./core/wiring/join.ts")).join(options, say);
  },
  async seed(options) {
    return await (await import("./core/wiring/run_agent.ts")).runAgent(here, options);
  },
  async install(kind, options, say) {
    await (await import("./core/wiring/install.ts")).install(here, kind, options, say);
  },
  async whileUpgrading(options, work, warn) {
    await (await import("./core/wiring/while_upgrading.ts")).whileUpgrading(options, work, warn);
  },
  async installNames(names, options, say) {
    return await (await import("./core/wiring/install.ts")).installNames(here, names, options, say);
  },
  async whyNotInstalled(options, foreground) {
    return await (await import("./core/wiring/install.ts")).whyNotInstalled(
      here,
      options,
      foreground,
    );
  },
  async installedAgent(options) {
    return await (await import("./core/wiring/install.ts")).installedAgent(options);
  },
  async demo({ keep }) {
    const { playDemo } = await import("./core/demo/play_demo.ts");
    const { copyExamples } = await import("./core/demo/copy_examples.ts");
    const { checkoutProgram } = await import("./core/demo/session.ts");
    const { readBuildFacts, readExample } = await import("./core/platform/embedded/mod.ts");
    const { executable } = await readBuildFacts(here, Deno.env.toObject());
    const argv = executable ? [executable] : checkoutProgram.argv.with(-1, Deno.mainModule);
    return await playDemo({
      program: { argv },
      keep,
      prepare: (directory) => copyExamples(directory, (name) => readExample(here, name)),
    });
  },
  async build() {
    const { readBuildFacts } = await import("./core/platform/embedded/mod.ts");
    return await readBuildFacts(here, Deno.env.toObject());
  },
  async workbench() {
    return await (await import("./core/wiring/workbench.ts")).workbench(here);
  },
  async licences() {
    return await (await import("./core/platform/embedded/mod.ts")).readLicences(here);
  },
  async profiles() {
    const { readEmbedded } = await import("./core/platform/embedded/mod.ts");
    return (await readEmbedded(here)).profiles;
  },
  async library() {
    return await (await import("./core/platform/embedded/mod.ts")).readLibrary(here);
  },
  async example(name) {
    return await (await import("./core/platform/embedded/mod.ts")).readExample(here, name);
  },
  async cacheProfile(name, files) {
    return await (await import("./core/wiring/editor.ts")).cacheProfile(name, files);
  },
  startChecker(hear, onEnd) {
    const starting = import("./core/wiring/editor.ts").then((each) =>
      each.startChecker(hear, onEnd)
    );
    return { send: (message) => void starting.then((thread) => thread.postMessage(message)) };
  },
};

/** Returns the context that commands use, or `undefined` if they use this host's agent. */
function contextOf(root: string | undefined): string | undefined {
  const context = Deno.env.get("KHUTULUN_CONTEXT") || userContexts().currentSync();
  return resolveRoot(root) !== undefined || context === "none" ? undefined : context;
}

/** Contexts are stored in the user's XDG configuration directory, regardless of which user runs the agent. */
function userContexts(): UserContexts {
  const config = Deno.env.get("XDG_CONFIG_HOME");
  return new UserContexts(
    `${config?.startsWith("/") ? config : `${homeDirectory()}/.config`}/khutulun`,
  );
}

/** Connects to the cluster of one of the user's contexts. */
function contextConnection(name: string): Connection {
  return lazyConnection(async () => {
    const text = userContexts().readSync(name);
    if (text === undefined) {
      return fail("TRUST_CONTEXT_UNKNOWN", {
        what: `There is no context "${name}"`,
        fix: "To list them: khutulun context list",
      });
    }
    const { openContext } = await import("./core/wiring/contexts.ts");
    return openContext(
      name,
      text,
      Date.now(),
      (message) => env.stderr.write(`${message}\n`),
    );
  });
}

if (Deno.build.os !== "linux") {
  Object.assign(env, (await import("./core/wiring/client_only.ts")).clientOnly(env));
}

trustMachineAuthorities();
Deno.exit(await runCli(Deno.args, env));
