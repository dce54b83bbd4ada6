import {
  Answer,
  Host,
  Item,
  Json,
  ReadFile,
  readFile,
  Request,
} from "../../plugin-pdk/assemblyscript/mod";
import { asUser, withoutNewPrivileges } from "./as_user";
import { Definition } from "./definition";
import { withEnvironmentFiles } from "./environment_files";
import { ineffectiveLimits, ineffectiveSuffix, missingControllers, reportLimits } from "./limits";
import { LogOptions, Provider } from "./provider";
import { programText } from "./program_text";
import { timeIn } from "./time_span";
import { foregroundFix } from "./unit_phase";
import { withSecretValues } from "./secret_values";
import { unitText } from "./unit_text";
import { ExecRequest } from "./exec_request";

/** The default grace period before SIGKILL, if the program's unit file is missing. */
const graceMs: i64 = 10_000;

/** The content of a pid file: `PID STARTTICKS REVISION`, and a second line with the exit status if it is known. */
class PidFile {
  constructor(
    readonly pid: string,
    readonly ticks: string,
    readonly revision: string,
    /** `exit 3` or `signal SIGKILL`. Empty if unknown. */
    readonly end: string,
  ) {}

  /** The exit code, or -1 if there is none. */
  get exitCode(): i32 {
    return this.end.startsWith("exit ") ? I32.parseInt(this.end.substring(5)) : -1;
  }

  /** The exit status as a message for users. */
  get exitMessage(): string {
    if (this.end.startsWith("exit ")) return `It ended with exit code ${this.end.substring(5)}`;
    if (this.end.startsWith("signal ")) return `It was ended by signal ${this.end.substring(7)}`;
    return "It has ended";
  }
}

/**
 * Runs items as detached processes of the agent, on hosts without systemd.
 *
 * Each program's definition is stored as a unit file, which is readable and would work with systemd. The exit code of a
 * process that outlived an agent is unknown, so `on-failure` treats such an exit as a failure.
 */
export class Supervisor extends Provider {
  private specs: Map<string, ReadFile> = new Map();
  private started: Map<string, PidFile> = new Map();
  private running: Set<string> = new Set();

  constructor(private readonly request: Request) {
    super();
    for (let i = 0; i < request.items.length; i++) {
      const item = request.items[i];
      const spec = readFile(this.specPath(item));
      if (spec !== null) this.specs.set(item.id, spec);
      const started = readPidFile(this.pidPath(item));
      if (started === null) continue;
      this.started.set(item.id, started);
      if (isRunning(started)) this.running.add(item.id);
    }
  }

  override reconcile(item: Item): Answer {
    if (item.want == "absent") return this.remove(item);
    if (item.want == "running") this.run(item, new Definition(item, [], true));
    else if (this.running.has(item.id)) this.end(item, this.graceMsOf(item), "stop");
    return this.withKeys(this.observe(item));
  }

  override observe(item: Item): Answer {
    const answer = new Answer(item.id).attribute("unit", Json.text(item.name))
      .owned(this.specs.has(item.id) ? this.resources(item) : []);
    if (item.properties.has("job") && item.want == "running") return this.reportJob(item, answer);
    reportLimits(answer, item, this.ineffectiveLimitsOf(item));
    if (this.running.has(item.id)) {
      const pid = I64.parseInt(this.started.get(item.id).pid);
      return answer.phase("ready").attribute("pid", Json.number(pid as f64));
    }
    if (item.want == "stopped") return answer.phase("stopped");
    if (item.want == "absent") {
      return answer.phase(this.specs.has(item.id) ? "stopped" : "absent");
    }
    if (!this.started.has(item.id)) return answer.phase("pending", "It has not been started");
    const exitMessage = this.started.get(item.id).exitMessage;
    answer.ended(exitMessage, this.started.get(item.id).exitCode);
    const restart = item.properties.textOr("restart", "");
    if (this.started.get(item.id).end == "exit 0") answer.fix(foregroundFix);
    return this.isFinished(item, restart)
      ? answer.phase("stopped", exitMessage)
      : answer.phase("failed", `${exitMessage}; see ${this.logPath(item)}`);
  }

  override remove(item: Item): Answer {
    const hasPidFile = this.started.has(item.id);
    if (hasPidFile) this.end(item, this.graceMsOf(item), "stop");
    const paths = [this.specPath(item), this.logPath(item)];
    if (hasPidFile || this.specs.has(item.id) || item.owned.length > 0) {
      for (let i = 0; i < paths.length; i++) {
        const step = this.step(item, `remove ${paths[i]}`, `remove "${paths[i]}"`);
        if (hasPidFile) step.needing(`end ${item.name}`);
        step.remove(paths[i]);
      }
    }
    return this.withKeys(new Answer(item.id).phase("absent").owned([]));
  }

  override interact(item: Item, execRequest: ExecRequest): Answer {
    const argv = withSecretValues(
      execRequest.secretValuesFile,
      withoutNewPrivileges(
        execRequest.isSandboxed,
        execRequest.user,
        asUser(execRequest.user, execRequest.group, execRequest.argv, execRequest.environment),
      ),
    );
    return new Answer(item.id)
      .command(
        withEnvironmentFiles(execRequest.environmentFiles, argv),
        execRequest.environment,
        execRequest.directory,
      );
  }

  override logs(item: Item, options: LogOptions): Answer {
    const argv = ["tail", "-n", options.lines.toString()];
    if (options.isFollowing) argv.push("-F");
    return new Answer(item.id).command(argv.concat(["--", this.logPath(item)]), Json.object(), "");
  }

  private run(item: Item, definition: Definition): void {
    const text = unitText(item, definition, this.request.host);
    const revision = digestOf(programText(text));
    const isRunning = this.running.has(item.id);
    const isOldSame = this.isSameLegacyProgram(item, text);
    const isWritten = isOldSame || this.specs.has(item.id) && this.specs.get(item.id).text == text;
    const isSame = isOldSame ||
      this.started.has(item.id) && this.started.get(item.id).revision == revision;
    const needs = definition.needs.slice(0);
    if (!isWritten) {
      this.writeSpec(item, text, ineffectiveSuffix(this.ineffectiveLimitsOf(item)));
      needs.push(`write ${this.specPath(item)}`);
    }
    if (definition.job.isJob) return this.runJob(item, definition, needs);
    const isCurrent = isSame && definition.needs.length == 0 &&
      !(definition.isUnhealthy && isRunning);
    const restart = definition.fenced && definition.restart == "on-failure"
      ? "always"
      : definition.restart;
    if (isCurrent && (isRunning || this.isFinished(item, restart))) return;
    if (isRunning) {
      this.end(item, definition.stopMs, "start", needs);
      needs.push(`end ${item.name}`);
    }
    const why = isRunning ? `start ${item.id} again` : `start ${item.id}`;
    this.step(item, `start ${item.name}`, why).gated("start").needingAll(needs)
      .owning(`process:${item.name}`).owning(`file:${this.logPath(item)}`)
      .spawn(this.spawned(item, definition, revision));
  }

  /**
   * Whether an earlier version of this plugin started the same program. That version hashed the whole unit text, so the
   * file must stay unchanged until the next start.
   */
  private isSameLegacyProgram(item: Item, text: string): bool {
    if (!this.started.has(item.id) || !this.specs.has(item.id)) return false;
    const written = this.specs.get(item.id).text;
    return this.started.get(item.id).revision == digestOf(written) &&
      programText(written) == programText(text);
  }

  /** Starts or cancels a run on the agent's request. Without systemd, the agent keeps the schedule itself. */
  private runJob(item: Item, definition: Definition, needs: string[]): void {
    const isRunning = this.running.has(item.id);
    if (definition.job.isToStop && isRunning) {
      this.step(item, `cancel ${item.name}`, `cancel the current run of ${item.id}`)
        .within((definition.stopMs as i32) + 30_000).end(this.pidPath(item), definition.stopMs);
    }
    if (!definition.job.isToRun || isRunning) return;
    this.step(item, `run ${item.name}`, `run ${item.id}`).gated("start").needingAll(needs)
      .owning(`process:${item.name}`).owning(`file:${this.logPath(item)}`)
      .spawn(this.spawned(item, definition, "job"));
  }

  /** Reports the raw result of the last run, for the caller to interpret. */
  private reportJob(item: Item, answer: Answer): Answer {
    const isRunning = this.running.has(item.id);
    const run = Json.object().set("running", Json.boolean(isRunning));
    if (this.started.has(item.id)) {
      const started = this.started.get(item.id);
      const end = started.end;
      run.setText("id", `${started.pid}.${started.ticks}`);
      // Exit code 124 means a timeout only if there is a time limit, because a program may also use that code.
      const isLimited = item.properties.at("job").integerOr("limitMs", 0) > 0;
      if (isLimited && end == "exit 124") run.set("late", Json.boolean(true));
      if (end.startsWith("exit ")) run.set("exit", Json.number(parseFloat(end.substring(5))));
      if (end.startsWith("signal ")) run.setText("signal", end.substring(7));
    }
    answer.attribute("run", run);
    return this.specs.has(item.id)
      ? answer.phase("ready")
      : answer.phase("pending", "It is not set up yet");
  }

  /** Whether the process has exited and its restart policy does not restart it. */
  private isFinished(item: Item, restart: string): bool {
    if (!this.started.has(item.id)) return false;
    return restart == "no" ||
      (restart == "on-failure" && this.started.get(item.id).end == "exit 0");
  }

  private ineffectiveLimitsOf(item: Item): Json {
    const host = this.request.host;
    return ineffectiveLimits(item, host, missingControllers(host));
  }

  private writeSpec(item: Item, text: string, note: string): void {
    const path = this.specPath(item);
    this.step(item, `write ${path}`, `write the systemd unit for ${item.id}${note}`).owning(
      `file:${path}`,
    )
      .write(path, "0600", text);
  }

  private end(item: Item, withinMs: i64, gate: string, needs: string[] = []): void {
    this.step(item, `end ${item.name}`, `stop ${item.id}`).gated(gate).needingAll(needs)
      .within((withinMs as i32) + 30_000).end(this.pidPath(item), withinMs);
  }

  /** Returns the stop timeout from the program's stored unit file. */
  private graceMsOf(item: Item): i64 {
    const text = this.specs.has(item.id) ? this.specs.get(item.id).text : "";
    return timeIn(text, "TimeoutStopSec", graceMs);
  }

  private spawned(item: Item, definition: Definition, revision: string): Json {
    const command = asUser(
      definition.user,
      definition.group,
      timed(definition),
      definition.environment,
      definition.bindsLowPorts,
    );
    const argv = withSecretValues(
      definition.secretValuesFile,
      withoutNewPrivileges(definition.sandbox.has("isolates"), definition.user, command),
    );
    const spawned = Json.object()
      .set("argv", Json.texts(withEnvironmentFiles(definition.environmentFiles, argv)))
      .set("env", definition.environment).setText("logPath", this.logPath(item))
      .setText("pidPath", this.pidPath(item)).setText("revision", revision);
    spawned.setText("cwd", definition.directory.length > 0 ? definition.directory : "/");
    return spawned;
  }

  private resources(item: Item): string[] {
    return [
      `process:${item.name}`,
      `file:${this.logPath(item)}`,
      `file:${this.specPath(item)}`,
    ];
  }

  private specPath(item: Item): string {
    return `${this.request.host.data}/${item.name}.service`;
  }

  private pidPath(item: Item): string {
    return `${this.request.host.runtime}/${item.name}.pid`;
  }

  private logPath(item: Item): string {
    return `${this.request.host.logs}/${item.name}.log`;
  }
}

/** Returns the program's command, wrapped in `timeout` if it is a job with a time limit. */
function timed(definition: Definition): string[] {
  if (definition.job.limitMs == 0) return definition.command;
  const limit = [
    "timeout",
    `--kill-after=${inSeconds(definition.stopMs)}`,
    inSeconds(definition.job.limitMs),
  ];
  return limit.concat(definition.command);
}

function inSeconds(milliseconds: i64): string {
  return ((milliseconds + 999) / 1_000).toString();
}

function readPidFile(path: string): PidFile | null {
  const file = readFile(path);
  if (file === null) return null;
  const lines = file.text.trim().split("\n");
  const words = lines[0].split(" ");
  if (words.length < 3) return null;
  return new PidFile(words[0], words[1], words[2], lines.length > 1 ? lines[1] : "");
}

/**
 * Whether the recorded process is still running and is not a zombie. The start time is compared too, because pids are
 * reused.
 */
function isRunning(started: PidFile): bool {
  const file = readFile(`/proc/${started.pid}/stat`);
  if (file === null) return false;
  const words = file.text.substring(file.text.lastIndexOf(")") + 2).split(" ");
  return words.length > 19 && words[19].trim() == started.ticks && words[0] != "Z" &&
    words[0] != "X";
}

/** Returns a 64-bit FNV-1a hash as 16 hex digits, for detecting changes. */
function digestOf(text: string): string {
  let hash: u64 = 0xcbf29ce484222325;
  for (let i = 0; i < text.length; i++) {
    hash = (hash ^ (text.charCodeAt(i) as u64)) * 0x100000001b3;
  }
  return hash.toString(16).padStart(16, "0");
}
