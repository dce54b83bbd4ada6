import { playContainers } from "./play_containers.ts";
import { bold, say } from "./output.ts";
import { type Program, Session } from "./session.ts";

/** Chosen to avoid a clash with a real service on the host, which shares the systemd unit directory. */
const service = "hello-demo";
const example = "examples/hello-world";

export interface DemoOptions {
  /** How to run `khutulun`. */
  readonly program: Program;
  /** Leave the cluster running at the end, and print commands to try. */
  readonly keep: boolean;
  /** Runs before the first command, and receives the demo's temporary directory. */
  readonly prepare?: (directory: string) => Promise<void>;
}

/**
 * Runs the demo: creates a single-host cluster, deploys a service and removes everything again. Each command is printed
 * with its real output. Returns the exit code.
 */
export async function playDemo({ program, keep, prepare }: DemoOptions): Promise<number> {
  const startMs = performance.now();
  const session = await Session.open("demo", program);
  const onSignal = async () => {
    console.error("\nInterrupted: deleting the demo");
    await session.close();
    Deno.exit(130);
  };
  for (const signal of ["SIGINT", "SIGTERM"] as const) Deno.addSignalListener(signal, onSignal);
  try {
    await prepare?.(session.directory);
    const url = await run(session);
    if (keep) return printNextSteps(session, url);
    await cleanUp(session);
    const seconds = Math.round((performance.now() - startMs) / 100) / 10;
    console.log(`\nThe demo is complete, in ${seconds} s. It left nothing on this machine.`);
    return 0;
  } catch (error) {
    console.error(`\nThe demo failed: ${(error as Error).message}`);
    const log = await Deno.readTextFile(session.agentLog).catch(() => "");
    if (log) {
      console.error(`\nLast lines of the agent's log:\n${log.split("\n").slice(-25).join("\n")}`);
    }
    await session.close();
    return 1;
  }
}

/** Runs the demo's steps, and returns the URL of the deployed web page. */
async function run(session: Session): Promise<string> {
  say(`Create a cluster of one host. All its files are in ${session.directory}`);
  console.log(`\n${bold(`$ export KHUTULUN_ROOT=${session.directory}`)}`);
  await session.startAgent(["--name", "demo", "--address", "127.0.0.1"]);
  const [host] = await session.ask("host", "list");
  say(
    host.systemd === "none"
      ? "The agent supervises processes without systemd: this user has no systemd manager here"
      : `Processes run as units of systemd (the ${host.systemd}'s manager)`,
  );
  await session.show("host", "list");

  say("Deploy a service: a small web server, and a program that talks to it");
  await session.show("service", "deploy", service, example);
  await session.show("instance", "list");
  await session.show("connection", "list");
  say("A file reserves the port, and names the instance that uses it");
  const claims = await Array.fromAsync(findFiles(`${session.directory}/state/hosts`, "/claims/"));
  await session.showCommand("tail", "-n", "+1", ...claims);
  await session.show("service", "output", service);
  const { url } = await session.ask("service", "output", service);
  await session.fetchPage(url);

  say("Deploy the same again: nothing changes");
  await session.show("service", "deploy", service, example);

  say("Change one input: the plan shows the changes of one unit");
  const greeting = "greeting=Good morning";
  await session.show("service", "plan", service, "--input", greeting);
  const plan = await session.ask("service", "plan", service, "--input", greeting);
  const touched = plan.service.changes.filter((each: { change: string }) =>
    each.change !== "unchanged"
  );
  check(touched.length === 1 && touched[0].id === "web-0", "the plan touches web-0 alone");
  await session.show("service", "deploy", service, "--input", greeting);
  check((await session.fetchPage(url)).includes("Good morning"), "the page shows the new greeting");

  say("Kill the web server: it restarts automatically");
  const pid = await pidOf(session, "web-0");
  await session.showCommand("kill", "-9", String(pid));
  await session.until("web-0 runs again", async () => {
    const now = await pidOf(session, "web-0");
    return now !== undefined && now !== pid && await responds(url);
  });
  await session.show("instance", "list", "-o", "wide");
  await session.fetchPage(url);
  await session.show("event", "list", service);
  await session.show("why", "web-0");

  await playContainers(session, host.systemd);
  return url;
}

/** Deletes the demo service, and checks that no process or file remains. */
async function cleanUp(session: Session): Promise<void> {
  say("Delete the service with its processes, files, claims and units");
  const instances: { attributes: { pid?: number } }[] = await session.ask("instance", "list");
  const pids = instances.flatMap((each) => each.attributes.pid ?? []);
  check(pids.length >= 2, "at least two processes run");
  await session.show("service", "delete", service);
  await session.show("instance", "list");
  const { directory } = session;
  const left: string[] = [];
  left.push(...pids.filter(isRunning).map((pid) => `process ${pid}`));
  for (
    const [folder, part] of [["units", ""], ["run", ".pid"], ["var/data", ""], [
      "state",
      "/claims/",
    ]]
  ) {
    for await (const path of findFiles(`${directory}/${folder}`, part)) left.push(path);
  }
  check(left.length === 0, `nothing is left (found: ${left.join(", ")})`);
  say(
    `Nothing is left: no process (${pids.join(", ")}), no unit, no pid file,\n` +
      "no data and no claim of the service",
  );
  await session.stopAgent();
  await session.close();
  check(!exists(directory), "the directory is gone");
}

function printNextSteps(session: Session, url: string): number {
  say("The demo keeps running. The page is at");
  console.log(`\n  ${url}\n`);
  say("Commands to try next");
  console.log(`
  export KHUTULUN_ROOT=${session.directory}
  khutulun() { ${session.program.argv.join(" ")} "$@"; }

  khutulun dashboard
  khutulun service show ${service}
  khutulun service logs ${service} --follow
  khutulun service exec ${service} web-0 -- sh -c 'env | sort'
  khutulun service script ${service}
  khutulun event list --watch
  ls -R $KHUTULUN_ROOT/state

To delete everything

  khutulun service delete ${service}
  kill ${session.pid()}
  rm -r $KHUTULUN_ROOT`);
  return 0;
}

async function pidOf(session: Session, id: string): Promise<number | undefined> {
  const rows = await session.ask("instance", "list");
  return rows.find((each: { id: string }) => each.id === id)?.attributes.pid;
}

async function responds(url: string): Promise<boolean> {
  return await fetch(url).then(async (response) => {
    await response.body?.cancel();
    return response.ok;
  }, () => false);
}

/** Recursively yields the files in a folder whose path contains `part`. */
async function* findFiles(folder: string, part: string): AsyncGenerator<string> {
  if (!exists(folder)) return;
  for await (const entry of Deno.readDir(folder)) {
    if (entry.name.startsWith(".")) continue; // locks and temporary files
    const path = `${folder}/${entry.name}`;
    if (entry.isDirectory) yield* findFiles(path, part);
    else if (path.includes(part)) yield path;
  }
}

/** Whether a process is running. A zombie counts as exited. */
function isRunning(pid: number): boolean {
  try {
    return !/^\d+ \(.*\) [ZX]/s.test(Deno.readTextFileSync(`/proc/${pid}/stat`));
  } catch {
    return false;
  }
}

function exists(path: string): boolean {
  try {
    Deno.lstatSync(path);
    return true;
  } catch {
    return false;
  }
}

function check(condition: boolean, what: string): void {
  if (!condition) throw new Error(`Check failed: ${what}`);
}
