import { createHash } from "node:crypto";
import {
  assert,
  fail,
  type Message,
  message,
  parentOf,
  type ProblemCode,
  ProblemError,
  type ProblemParts,
  Redactor,
  type ServiceRef,
  setting,
  suggest,
  theTemplate,
} from "../../../base/mod.ts";
import type {
  ArtifactSource,
  EndEffect,
  ExecEffect,
  RemoveEffect,
  SecretSource,
  SpawnEffect,
  Step,
  WriteEffect,
} from "../../../plan/mod.ts";
import { removalWrappers } from "../../../plugin/mod.ts";
import {
  type Command,
  type CommandResult,
  FileError,
  type Files,
  type Processes,
} from "../../../ports/mod.ts";
import { readPieces } from "../../../store/mod.ts";
import { describeFailure, readPidFile, redactOutput } from "../../runtime/context/commands.ts";
import { foldersNamedIn } from "../../services/items/artifact_names.ts";
import { describeFailedBuild, isBuildStep, isRootlessBuild } from "./build_output.ts";

export type AsideEffect = RemoveEffect & { readonly aside: string };

export interface EffectPorts {
  /** The host's local file system. */
  readonly files: Files;
  /** Selects the file system for a path that may be on shared storage. */
  readonly filesAt?: (path: string) => Files;
  readonly processes: Processes;
  /** Shared storage, which holds the packages. */
  readonly artifacts: Pick<Files, "readPart">;
  /** Creates the directory of a Folder artifact. */
  readonly unpackFolder?: (digest: string, path: string) => Promise<void>;
  /** Unpacks the Folder artifacts that a step's command names, for the duration of `run`. */
  readonly withFolders?: (step: Step, run: () => Promise<CommandResult>) => Promise<CommandResult>;
  readonly openSecret?: (source: SecretSource) => Promise<Uint8Array>;
  readonly host: string;
  readonly ref?: ServiceRef;
  /** Removes secret values from the problems of failed steps. */
  readonly redactor?: Redactor;
  /** Returns the words by which the problem of a failed step names its command. Defaults to all arguments. */
  readonly shownCommand?: (argv: readonly string[]) => readonly string[];
  /** Receives the result of a step's command, whether or not the command has succeeded. */
  readonly onResult?: (result: CommandResult) => Promise<void>;
  readonly setAside?: (step: Step, effect: AsideEffect) => Promise<void>;
  /** Removes a step's resources from the ledger, after its command has failed without creating them. */
  readonly disown?: (step: Step) => Promise<void>;
  /** Runs a long command in the background. If absent, such commands run in the foreground. */
  readonly runInBackground?: (
    step: Step,
    command: Command,
    signal: AbortSignal,
  ) => Promise<CommandResult>;
}

const removeDepthMax = 64;

/**
 * Runs one step. Steps are idempotent, so a step that a crash interrupted can be run again.
 *
 * Throws a `ProblemError` that names the host and the item. Partial effects are not undone.
 */
export async function runStep(step: Step, ports: EffectPorts, signal?: AbortSignal): Promise<void> {
  const effect = step.do;
  try {
    if ("exec" in effect) await exec(step, effect.exec, ports, signal);
    else if ("write" in effect) await write(step, effect.write, at(effect.write.path, ports));
    else if ("remove" in effect) await remove(step, effect.remove, at(effect.remove.path, ports));
    else if ("spawn" in effect) await spawn(step, effect.spawn, ports);
    else await end(effect.end, ports);
  } catch (error) {
    if (error instanceof FileError) {
      failStep(step, ports, { why: error.message, fix: fileErrorFix(error) });
    }
    if (!(error instanceof ProblemError) || error.problem.where !== undefined) throw error;
    const { what: why, fix } = error.problem;
    failStep(step, ports, { why, fix, cause: error.problem });
  }
}

function failStep(
  step: Step,
  { host, redactor = Redactor.none }: EffectPorts,
  details: Pick<ProblemParts, "why" | "fix" | "cause">,
  code: ProblemCode = "AGENT_STEP_FAILED",
): never {
  const where = { host, subject: step.item };
  fail(code, redactor.view({ what: `Cannot ${step.why}`, where, ...details }));
}

function at(path: string, ports: EffectPorts): EffectPorts {
  return { ...ports, files: ports.filesAt?.(path) ?? ports.files };
}

async function exec(
  step: Step,
  effect: ExecEffect,
  ports: EffectPorts,
  signal?: AbortSignal,
): Promise<void> {
  const command: Command = { ...effect, timeoutMs: step.timeoutMs };
  const run = (): Promise<CommandResult> => ports.processes.run(command, signal);
  const result = effect.lasting && ports.runInBackground && signal
    ? await ports.runInBackground(step, command, signal)
    : await (ports.withFolders?.(step, run) ?? run());
  if (ports.onResult) await ports.onResult(result);
  if (result.exit !== undefined && (effect.okExit ?? [0]).includes(result.exit)) return;
  // A killed command may have created some of its resources, so they stay in the ledger.
  const hasFailed = result.exit !== undefined || /^not-/.test(result.failure ?? "");
  if (effect.whole && hasFailed) await ports.disown?.(step);
  refuseMissing(step, effect.argv, result, ports);
  failStep(step, ports, {
    why: isBuildStep(step)
      ? describeFailedBuild(redactOutput(result, ports.redactor ?? Redactor.none), ports.ref)
      : describeFailure(
        ports.shownCommand?.(effect.argv) ?? effect.argv,
        result,
        step.timeoutMs,
        ports.redactor,
      ),
    fix: [...isRootlessBuild(step) ? rootlessBuildErrors : [], ...knownErrors].find(([pattern]) =>
      pattern.test(result.stderr)
    )?.[1] ??
      (result.exit === undefined ? undefined : step.fix) ??
      `Run the command on host "${ports.host}" to see the error; the agent tries again automatically`,
  });
}

/** Throws if the command could not start because the program is missing or not executable. */
function refuseMissing(
  step: Step,
  [program]: readonly string[],
  { failure }: CommandResult,
  ports: EffectPorts,
): void {
  if (failure !== "not-found" && failure !== "not-executable") return;
  const reason = failure === "not-found" ? "is not on the host" : "is not executable";
  const why = `The command "${program}" ${reason}`;
  const fix = `Install it on host "${ports.host}", then the agent tries again automatically`;
  failStep(step, ports, { why, fix }, "AGENT_COMMAND_MISSING");
}

async function write(step: Step, effect: WriteEffect, ports: EffectPorts): Promise<void> {
  const { files } = ports;
  const { artifact, secret } = effect;
  if (artifact && foldersNamedIn({ write: effect }).length > 0) {
    assert(ports.unpackFolder !== undefined, "a plan with folders needs the unpackFolder port");
    return await ports.unpackFolder(artifact.digest, effect.path);
  }
  const content = effect.text ?? (secret && await secretBytes(step, secret, ports));
  assert(content !== undefined || artifact !== undefined, "a write effect has a source");
  const mode = parseInt(effect.mode, 8);
  const directory = directoryOf(effect.path);
  const temporary = temporaryOf(effect.path);
  await files.makeDirectory(directory, { parents: true, ...(secret && { mode: 0o700 }) });
  await removeIfExists(files, temporary);
  if (content !== undefined) await files.writeNew(temporary, content, { mode });
  else await copyArtifact(step, artifact!, temporary, ports);
  await files.setMode(temporary, mode);
  if (effect.owner !== undefined) {
    const { uid, gid } = await resolveOwner(step, effect.owner, ports);
    await files.setOwner(temporary, uid, gid);
  }
  const check = effect.check?.map((word) => word.replaceAll("%s", temporary));
  if (check) await checkFile(step, check, ports);
  await files.rename(temporary, effect.path);
  await files.syncDirectory(directory);
}

/** Runs the check command on a new file. A rejected file is left in place for inspection. */
async function checkFile(step: Step, argv: readonly string[], ports: EffectPorts): Promise<void> {
  const { timeoutMs } = step;
  const result = await ports.processes.run({ argv, timeoutMs });
  if (result.exit === 0) return;
  refuseMissing(step, argv, result, ports);
  const fix = step.fix ??
    message("Correct the file in ", theTemplate, ", then deploy the service again");
  failStep(step, ports, { why: describeFailure(argv, result, timeoutMs, ports.redactor), fix });
}

async function secretBytes(
  step: Step,
  source: SecretSource,
  ports: EffectPorts,
): Promise<string | Uint8Array> {
  const { openSecret, processes, host } = ports;
  assert(openSecret !== undefined, "a plan with secrets needs the openSecret port");
  const value = await openSecret(source);
  if (source.through === undefined) return value;
  const { timeoutMs } = step;
  const result = await processes.run({ argv: source.through, stdin: value, timeoutMs });
  if (result.exit === 0 && result.stdout !== "") return result.stdout;
  failStep(step, ports, {
    why: describeFailure(source.through, result, timeoutMs, new Redactor([value])),
    fix:
      `Run "systemd-creds setup" on host "${host}" to see the error; the agent tries again automatically`,
  });
}

/** Copies an artifact from shared storage and verifies its digest. Removes the copy on failure. */
async function copyArtifact(
  step: Step,
  artifact: ArtifactSource,
  target: string,
  { artifacts, files, host }: EffectPorts,
): Promise<void> {
  const digest = await copyInChunks(artifacts, artifact.path, files, target).catch(
    async (error) => {
      await removeIfExists(files, target).catch(() => {}); // a partial copy would keep a full disk full
      throw error;
    },
  );
  if (digest === artifact.digest) return;
  await removeIfExists(files, target);
  fail("AGENT_ARTIFACT_CHANGED", {
    what: `Cannot ${step.why}`,
    where: { host, subject: step.item },
    why: `"${artifact.path}" has the digest "${digest}", but the plan expects "${artifact.digest}"`,
    fix:
      "Deploy the service again from its template: the file in shared storage was edited by hand or is damaged",
  });
}

/** Copies a file in chunks, because it may not fit in memory. Returns the digest of the bytes read. */
async function copyInChunks(
  source: Pick<Files, "readPart">,
  path: string,
  files: Files,
  target: string,
): Promise<string> {
  const hash = createHash("sha256");
  let pieces = 0;
  for await (const piece of readPieces(source, path)) {
    hash.update(piece);
    if (pieces++ === 0) await files.writeNew(target, piece);
    else await files.append(target, piece);
  }
  if (pieces !== 1) await files.append(target, "", { sync: true });
  return `sha256:${hash.digest("hex")}`;
}

/** Resolves an owner through the name service, like chown(1), because the user may come from LDAP. */
async function resolveOwner(
  step: Step,
  owner: string,
  ports: EffectPorts,
): Promise<{ uid: number; gid: number }> {
  const [user, group] = owner.split(":");
  const number = async (argv: string[], field: number) => {
    const result = await ports.processes.run({ argv, timeoutMs: step.timeoutMs });
    const value = result.exit === 0 ? Number(result.stdout.split(":")[field]) : NaN;
    if (Number.isInteger(value)) return value;
    failStep(step, ports, {
      why: `The owner "${owner}" is unknown on the host`,
      fix: `Create the user or group on host "${ports.host}", or choose a different owner`,
    });
  };
  const uid = await number(["getent", "passwd", user], 2);
  const gid = group === undefined
    ? await number(["getent", "passwd", user], 3)
    : await number(["getent", "group", group], 2);
  return { uid, gid };
}

async function remove(step: Step, effect: RemoveEffect, ports: EffectPorts): Promise<void> {
  const { files, setAside } = ports;
  const { aside } = effect;
  if (aside !== undefined) {
    assert(setAside !== undefined, "a plan that sets data aside needs the setAside port");
    for (const path of effect.brought ?? []) {
      await removeIfExists(files, temporaryOf(path));
      await removeIfExists(files, path);
    }
    return await setAside(step, { ...effect, aside });
  }
  await removeIfExists(files, temporaryOf(effect.path));
  const info = await files.stat(effect.path);
  if (info === undefined) return;
  if (info.kind !== "directory") await files.remove(effect.path);
  else if (effect.recursive) await removeRecursively(step, effect.path, ports);
  else await files.removeDirectory(effect.path);
  await files.syncDirectory(directoryOf(effect.path));
}

/** Files that a rootless container wrote belong to users of its user namespace, and are removed from inside it. */
async function removeRecursively(step: Step, path: string, ports: EffectPorts): Promise<void> {
  try {
    await removeTree(ports.files, path, 0);
  } catch (error) {
    if (!(error instanceof FileError) || !["EACCES", "EPERM"].includes(error.code)) throw error;
    for (const wrapper of removalWrappers) {
      const argv = [...wrapper, "rm", "-rf", "--one-file-system", "--", path];
      await ports.processes.run({ argv, timeoutMs: step.timeoutMs });
      if (!await ports.files.stat(path)) return;
    }
    throw error;
  }
}

async function removeTree(files: Files, path: string, depth: number): Promise<void> {
  if (depth > removeDepthMax) {
    throw new FileError("ELOOP", "remove", path, `more than ${removeDepthMax} directories deep`);
  }
  for (const name of await files.list(path)) {
    const each = `${path}/${name}`;
    const info = await files.stat(each);
    if (info?.kind === "directory") await removeTree(files, each, depth + 1);
    else await removeIfExists(files, each);
  }
  await files.removeDirectory(path);
}

/** The grace period for the leftover children of a process that has exited. */
const leftoversMsMax = 10_000;

/**
 * Starts the process, unless this revision is already running. First stops the previous process and its children.
 *
 * The process writes its own pid file (`DetachedCommand.record`), so that an agent crash cannot cause a duplicate.
 */
async function spawn(step: Step, effect: SpawnEffect, ports: EffectPorts): Promise<void> {
  const running = await readPidFile(ports.files, effect.pidPath);
  if (running !== undefined) {
    const isRunning = await ports.processes.isRunning(running);
    if (isRunning && running.note === effect.revision) return;
    await ports.processes.end(running, isRunning ? step.timeoutMs : leftoversMsMax);
  }
  await ports.files.makeDirectory(directoryOf(effect.pidPath), { parents: true });
  await ports.files.makeDirectory(directoryOf(effect.logPath), { parents: true });
  await removeIfExists(ports.files, effect.pidPath);
  const { argv, env, cwd, logPath, pidPath, revision } = effect;
  const record = { path: pidPath, note: revision };
  await ports.processes.spawnDetached({ argv, env, cwd, logPath, record });
}

async function end(effect: EndEffect, ports: EffectPorts): Promise<void> {
  const identity = await readPidFile(ports.files, effect.pidPath);
  if (identity !== undefined) await ports.processes.end(identity, effect.graceMs);
  await removeIfExists(ports.files, effect.pidPath);
}

async function removeIfExists(files: Files, path: string): Promise<void> {
  await files.remove(path).catch((error) => {
    if (!(error instanceof FileError && error.code === "ENOENT")) throw error;
  });
}

/**
 * Returns the temporary path for writing a file. The name is fixed, so that a crash's leftover is later overwritten or
 * removed.
 */
export function temporaryOf(path: string): string {
  const slash = path.lastIndexOf("/");
  return `${path.slice(0, slash)}/.${path.slice(slash + 1)}.khutulun`;
}

function directoryOf(path: string): string {
  return parentOf(path) || "/";
}

const fullFix = "Free space on that file system; the agent tries again automatically";

const rootlessBuildErrors: typeof knownErrors = [[
  /creating build container: (?!.*no space left)/,
  "Check the name of the base image, and registry_login. A build in a user namespace cannot use the host's images: " +
  "push the base image to a registry, or deploy with --with-images",
]];

/** Fixes for known errors in a command's stderr. */
const knownErrors: readonly (readonly [pattern: RegExp, fix: Message])[] = [
  [/no space left on device|disk quota exceeded/i, fullFix],
  [
    /creating build container: .*(authentication required|unauthorized|denied)/,
    message(
      "Check the name of the base image. For a private registry, set ",
      setting("registry_login", "x-khutulun.registry_login"),
    ),
  ],
  [
    /creating build container: /,
    "Make the base image available on the host. For --rebuild on a base that you load by hand, set pull to never",
  ],
  // Rootless podman needs subordinate ids to unpack an image whose files have several owners.
  [
    /\/etc\/subuid/,
    message(
      "Give the agent's user subuids and subgids: ",
      suggest("doctor"),
      " has the commands. Then the agent tries again automatically",
    ),
  ],
];

function fileErrorFix(error: FileError): string {
  switch (error.code) {
    case "ENOSPC":
    case "EDQUOT":
      return fullFix;
    case "EACCES":
    case "EPERM":
      return "Give the agent's user write access to the path, or run the cluster in system mode";
    case "EROFS":
      return "Mount the file system writable; the agent tries again automatically";
    default:
      return "Fix the path on the host; the agent tries again automatically";
  }
}
