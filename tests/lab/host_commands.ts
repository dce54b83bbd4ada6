/** The forms of `deno task lab` that manage hosts without playing scenarios. */
import { exitWithUsageError, readArguments, type Usage } from "../../scripts/lib/read_arguments.ts";
import { cloudImageNeed } from "./cloud_image.ts";
import { isFetched } from "./fetched.ts";
import { bootHosts, Host } from "./host.ts";
import { hostsMax, type LabHost } from "./lab_host.ts";
import { keepLaboratory, labCache, openLaboratory, prefixOf, removeKept } from "./laboratory.ts";
import { debians, defaultDebian, whyNoLab } from "./machine.ts";
import { installQuadletGenerator } from "./quadlet_generator.ts";
import { ensureRoot } from "./root.ts";
import { allScenarios, needsOf } from "./scenarios.ts";
import { stage } from "./stage.ts";
import { UmlHost } from "./uml_host.ts";
import { pruneCache } from "./cache.ts";

const task = "deno task lab";

export async function prepareCommand(args: readonly string[]): Promise<void> {
  readArguments({
    task: `${task} --prepare`,
    about: "Builds the hosts' root file systems if they are not cached, without booting a host.",
  }, args);
  await exitIfNoLab();
  await Promise.all(debians.map(async (debian) => {
    try {
      const root = await ensureRoot(labCache, console.log, { debian, packages: [] });
      if (debian === "13") await installQuadletGenerator();
      console.log(`Debian ${debian} is ready: ${root}`);
    } catch (error) {
      console.error(`Debian ${debian} is not ready: ${(error as Error).message}`);
      Deno.exitCode = 1;
    }
  }));
  await pruneCache(labCache);
}

export async function bootCommand(args: readonly string[]): Promise<void> {
  const usage = {
    task: `${task} --boot`,
    about: "Boots hosts, as root, and leaves them running.",
    options: {
      debian: {
        value: "12|13",
        oneOf: debians,
        about: `the hosts' version of Debian (default: ${defaultDebian})`,
      },
      with: { value: "PACKAGE,…", about: "additional Debian packages, such as podman" },
    },
    words: { name: "N", about: `the number of hosts (1), up to ${hostsMax}`, max: 1 },
  };
  const { values, words: [wanted = "1"] } = readArguments(usage, args);
  const count = Number(wanted);
  if (!(Number.isInteger(count) && count >= 1 && count <= hostsMax)) {
    exitWithUsageError(usage, `1 to ${hostsMax} hosts can be booted, not "${wanted}"`);
  }
  await exitIfNoLab();
  const laboratory = await openLaboratory(labCache);
  console.log(`lab ${laboratory.number}: in "${laboratory.folder}"`);
  // Stage only the files that this checkout provides. The others take minutes to build, or need more tools.
  const needs = (await allScenarios()).filter(({ release }) => release === undefined)
    .flatMap(needsOf).filter((need) => !isFetched(need) && need !== cloudImageNeed);
  const { debian = defaultDebian, with: names = "" } = values;
  const [root] = await Promise.all([
    ensureRoot(labCache, console.log, { debian, packages: names.split(",").filter(Boolean) }),
    stage(laboratory.shared, new Set(needs)),
  ]);
  await bootHosts({ ...laboratory, root }, count);
  console.log(await keepLaboratory(laboratory));
}

/** All arguments after the host belong to the command, including options. */
export async function enterCommand(args: readonly string[]): Promise<void> {
  const usage = {
    task: `${task} --enter`,
    about: "Runs a shell, or the COMMAND… that follows, in a host that was left running.",
    words: { name: "RUN/HOST", about: 'the host, such as "0/h1"', max: 1 },
  };
  const argv = args.slice(1);
  const { words: [where] } = readArguments(usage, args.slice(0, 1));
  const existing = await keptHost(usage, where);
  if (existing instanceof UmlHost && argv.length === 0) {
    exitWithUsageError(usage, "a host with its own kernel needs a COMMAND");
  }
  const command = await existing.enterCommand(argv.length > 0 ? argv : ["bash", "--login"]);
  const { code } = await new Deno.Command(command[0], { args: command.slice(1) }).spawn().status;
  Deno.exit(code);
}

const actions = ["reboot", "kill", "start", "cut", "heal", "pause", "resume"] as const;

export async function actionCommand(args: readonly string[]): Promise<void> {
  const usage = {
    task: `${task} --do`,
    about: `Performs an action on a host that was left running: ${actions.join(", ")}.`,
    words: { name: "ACTION RUN/HOST", about: 'the action and the host: "kill 0/h1"', max: 2 },
  };
  const { words: [name, where] } = readArguments(usage, args);
  const action = actions.find((each) => each === name);
  if (!action) exitWithUsageError(usage, `which action? One of ${actions.join(", ")}`);
  const host = await keptHost(usage, where);
  // A host that has shut itself down still has its addresses and firewall rules.
  await (action === "start" ? host.revive(0) : host[action]());
}

async function keptHost(usage: Usage, where: string | undefined): Promise<LabHost> {
  const [, run, host] = where?.match(/^(\d+)\/h([1-5])$/) ?? [];
  if (!host) exitWithUsageError(usage, 'which host? RUN/HOST, as in "0/h1"');
  const [number, folder] = [Number(run), `${labCache}/runs/${run}`];
  const shared = `${folder}/shared`;
  const context = { number, folder, prefix: prefixOf(number), shared, root: "" };
  return await UmlHost.isAt(`${folder}/h${host}`)
    ? new UmlHost(context, Number(host), "")
    : new Host(context, Number(host));
}

export async function removeCommand(args: readonly string[]): Promise<void> {
  const usage = {
    task: `${task} --remove`,
    about: "Removes the hosts that finished runs of the lab left behind.",
    words: { name: "RUN", about: "the number of a run (default: all runs)" },
  };
  const { words: runs } = readArguments(usage, args);
  const wrong = runs.find((run) => !/^\d+$/.test(run));
  if (wrong !== undefined) exitWithUsageError(usage, `a run has a number, not "${wrong}"`);
  const numbers = await removeKept(labCache, runs.map(Number));
  console.log(numbers.length > 0 ? `Removed: ${numbers.join(", ")}` : "Nothing to remove");
}

async function exitIfNoLab(): Promise<void> {
  const reason = await whyNoLab();
  if (reason === undefined) return;
  console.error(`Cannot boot hosts: ${reason}`);
  Deno.exit(1);
}
