/** The model of `plugins-wasm/source-folder/run.sh`, function by function. An archive is the JSON of a tree. */
import { parentOf } from "../../../core/base/mod.ts";
import { type CommandResult, FileError } from "../../../core/ports/mod.ts";
import type { FakeCommand, MemoryDisk } from "../../../core/sim/mod.ts";
import { sha256 } from "../../../core/store/mod.ts";
import { namesIn, readText, readTree, writeText } from "./disk.ts";
import { runFolderCommand, ScriptError } from "./folder_commands.ts";
import type { HostPrograms } from "./programs.ts";

const copyMs = 300;
const lockPollMs = 50;
const pruneWaitMs = 2_000;
const linkPrefix = "-> ";

type Tree = Readonly<Record<string, string>>;

/** One run of the script. */
interface Run {
  readonly top: string;
  readonly releases: string;
  readonly release: string;
  readonly env: Readonly<Record<string, string>>;
  say(line: string): void;
  sleep(durationMs: number): Promise<void>;
}

export class FolderBuilder {
  /** Whether loads from the image store fail. */
  failsLoads = false;
  /** The run that holds the lock of each service's directory. */
  readonly #locks = new Map<string, Run>();
  #power = new AbortController();
  #installs = 0;

  constructor(private readonly programs: HostPrograms, private readonly shared: MemoryDisk) {}

  get #disk(): MemoryDisk {
    return this.programs.machine.disk;
  }

  /** Ends all runs without their traps. */
  powerLoss(): void {
    this.#locks.clear();
    this.#power.abort();
    this.#power = new AbortController();
  }

  readonly command: FakeCommand = ([, path, verb, name, directory], { clock }, { env = {} }) => {
    if (!this.#disk.find(path)) return { exit: 2, stderr: `sh: cannot open ${path}\n` };
    const top = parentOf(path);
    const script = async (
      signal: AbortSignal | undefined,
      onLine: (line: string) => void,
    ): Promise<Partial<CommandResult>> => {
      const ended = AbortSignal.any([this.#power.signal, ...signal ? [signal] : []]);
      let stderr = "";
      const run: Run = {
        ...{ top, env, releases: `${top}/releases`, release: `${top}/releases/${name}` },
        say: (line) => void (stderr += `${line}\n`, onLine(line)),
        sleep: (durationMs) => clock.sleep(durationMs, ended),
      };
      try {
        await this.#run(run, verb, directory);
        return { stderr };
      } catch (error) {
        if (ended.aborted) return { stderr, exit: undefined, failure: "aborted" };
        if (!(error instanceof ScriptError || error instanceof FileError)) throw error;
        return { stderr: `${stderr}${error.message}\n`, exit: 1 };
      } finally {
        if (this.#locks.get(top) === run) {
          this.#tidy(run);
          this.#locks.delete(top);
        }
      }
    };
    return { script };
  };

  async #run(run: Run, verb: string, directory: string): Promise<void> {
    switch (verb) {
      case "build":
        if (await this.#begin(run)) await this.#build(run, directory);
        return;
      case "load":
        if (await this.#begin(run)) await this.#load(run, inShare(directory));
        return;
      case "export":
        return await this.#export(run, inShare(directory));
      case "prune":
        await this.#lock(run, pruneWaitMs);
        return this.#discard(`${run.release}.done`);
      case "remove":
        await this.#lock(run);
        return this.#discard(run.top);
      default:
        throw new ScriptError(`Error: Unknown command: ${verb}`);
    }
  }

  async #lock(run: Run, waitMs = Infinity): Promise<void> {
    for (let waitedMs = 0; this.#locks.has(run.top); waitedMs += lockPollMs) {
      if (waitedMs >= waitMs) return;
      await run.sleep(lockPollMs);
    }
    this.#locks.set(run.top, run);
  }

  #discard(path: string): void {
    this.#disk.removeAll(path);
    this.programs.checkFolders();
  }

  #tidy({ top, releases }: Run): void {
    const disk = this.#disk;
    const names = namesIn(disk, releases);
    const markers = names.filter((name) => name.endsWith(".done"));
    const used = [
      readText(disk, `${top}/last-dependencies`),
      ...markers.map((name) => this.#dependenciesIn(`${releases}/${name}`)),
    ];
    for (const name of names.filter((each) => !markers.includes(each))) {
      const folder = `${releases}/${name}`;
      if (name.startsWith("dependencies_") && !used.includes(name)) this.#discard(`${folder}.done`);
      if (!disk.find(`${folder}.done`)) this.#discard(folder);
    }
  }

  /** Returns whether the release is still missing. */
  async #begin(run: Run): Promise<boolean> {
    await this.#lock(run);
    const disk = this.#disk;
    if (disk.find(`${run.release}.done`)) {
      this.#locks.delete(run.top);
      return false;
    }
    this.#tidy(run);
    if (!disk.find(run.releases)) disk.makeDirectory(run.releases, 0o750, false);
    disk.change(run.releases, { gid: builderOf(run) });
    return true;
  }

  #dependenciesIn(marker: string): string {
    return textOf(this.#disk, marker).trim().split(" ")[1] ?? "";
  }

  #complete(folder: string, text: string): void {
    writeText(this.#disk, `${folder}.done`, `${text}\n`);
    this.#disk.syncAll();
  }

  #unpack(tree: Tree, folder: string): void {
    this.#disk.makeDirectory(folder, 0o755, true);
    for (const [name, text] of Object.entries(tree)) {
      const path = `${folder}/${name}`;
      if (text.startsWith(linkPrefix)) {
        this.#disk.removeAll(path);
        this.#disk.symlink(text.slice(linkPrefix.length), path);
      } else writeText(this.#disk, path, text);
    }
  }

  async #loadDependencies(run: Run, archive: string): Promise<string> {
    const name = archive.slice(archive.lastIndexOf("/") + 1);
    const folder = `${run.releases}/${name}`;
    if (this.#disk.find(`${folder}.done`)) return name;
    this.#unpack(JSON.parse(textOf(this.shared, archive)), folder);
    await run.sleep(copyMs);
    this.#complete(folder, "");
    return name;
  }

  async #copyDependencies(run: Run, dependencies: string): Promise<void> {
    const { top, releases, release } = run;
    if (dependencies) writeText(this.#disk, `${top}/last-dependencies`, dependencies);
    this.#unpack(dependencies ? readTree(this.#disk, `${releases}/${dependencies}`) : {}, release);
    await run.sleep(copyMs);
  }

  async #runCommand(run: Run, folder: string, line: string): Promise<void> {
    const { BUILD_PRIVATE, BUILD_SECRETS, BUILD_SECRETS_FROM, BUILD_VARIABLES } = run.env;
    const disk = this.#disk;
    try {
      for (const secret of BUILD_SECRETS.split(" ").filter(Boolean)) {
        const value = textOf(disk, `${BUILD_SECRETS_FROM}/${secret}`);
        writeText(disk, `${BUILD_PRIVATE}/secrets/${secret}`, value);
      }
      const env = exportsIn(BUILD_VARIABLES);
      await runFolderCommand(this.programs, { ...run, line, folder, env, uid: builderOf(run) });
    } finally {
      disk.removeAll(BUILD_PRIVATE);
    }
    // `check_result` reads the secrets again.
    for (const secret of BUILD_SECRETS.split(" ").filter(Boolean)) {
      textOf(disk, `${BUILD_SECRETS_FROM}/${secret}`);
    }
  }

  async #provideDependencies(run: Run, source: string): Promise<string> {
    const { BUILD_INPUTS, BUILD_INSTALL, BUILD_KEY, BUILD_STORE } = run.env;
    const inputs = Object.fromEntries(
      BUILD_INPUTS.split("\n").filter(Boolean)
        .map((name) => [name, textOf(this.#disk, `${source}/${name}`)]),
    );
    const prefix = `dependencies_${sha256(BUILD_KEY + JSON.stringify(inputs)).slice(-16)}_`;
    const marker = namesIn(this.#disk, run.releases)
      .findLast((name) => name.startsWith(prefix) && name.endsWith(".done"));
    if (marker) return marker.replace(/\.done$/, "");
    for (const image of BUILD_STORE ? namesIn(this.shared, inShare(BUILD_STORE)) : []) {
      if (!image.startsWith("image-")) continue;
      const layers = `${inShare(BUILD_STORE)}/${image}/layers`;
      const layer = namesIn(this.shared, layers).find((name) => name.startsWith(prefix));
      if (layer) return await this.#loadDependencies(run, `${layers}/${layer}`);
    }
    const name = `${prefix}${this.programs.host.name}${++this.#installs}`;
    const folder = `${run.releases}/${name}`;
    this.#unpack(inputs, folder);
    await this.#runCommand(run, folder, BUILD_INSTALL);
    this.#complete(folder, "");
    return name;
  }

  async #build(run: Run, source: string): Promise<void> {
    const { BUILD_COMMAND, BUILD_INSTALL } = run.env;
    if (BUILD_INSTALL) run.say(`STEP 1: install: ${BUILD_INSTALL}`);
    const dependencies = BUILD_INSTALL ? await this.#provideDependencies(run, source) : "";
    await this.#copyDependencies(run, dependencies);
    if (!this.#disk.find(source)) throw new ScriptError(`tar: ${source}: Cannot open`);
    this.#unpack(readTree(this.#disk, source), run.release);
    if (BUILD_COMMAND) {
      run.say(`STEP ${dependencies ? 2 : 1}: build: ${BUILD_COMMAND}`);
      await this.#runCommand(run, run.release, BUILD_COMMAND);
    }
    this.#complete(run.release, `4096 ${dependencies}`);
  }

  async #load(run: Run, directory: string): Promise<void> {
    const layer = textOf(this.shared, `${directory}/dependencies`).trim();
    if (layer) await this.#loadDependencies(run, `${directory}/layers/${layer}`);
    await this.#copyDependencies(run, layer);
    if (this.failsLoads) throw new ScriptError("tar: Cannot read: Input/output error");
    for (const name of JSON.parse(textOf(this.shared, `${directory}/removed`))) {
      this.#disk.removeAll(`${run.release}/${name}`);
    }
    this.#unpack(JSON.parse(textOf(this.shared, `${directory}/changes`)), run.release);
    this.#complete(run.release, `4096 ${layer}`);
  }

  /** The script takes no lock, and creates no parent of `directory`. */
  async #export(run: Run, directory: string): Promise<void> {
    const { shared } = this;
    const write = (name: string, text: string): void =>
      void shared.writeNew(`${directory}/${name}`, new TextEncoder().encode(text), 0o644);
    const dependencies = this.#dependenciesIn(`${run.release}.done`);
    const before = dependencies ? readTree(this.#disk, `${run.releases}/${dependencies}`) : {};
    if (dependencies && !shared.find(`${directory}/layers/${dependencies}`)) {
      shared.makeDirectory(`${directory}/layers`, 0o755, false);
      write(`layers/${dependencies}`, JSON.stringify(before));
    }
    await run.sleep(copyMs);
    if (!this.#disk.find(run.release)) throw new ScriptError(`find: ${run.release}: No such file`);
    const after = readTree(this.#disk, run.release);
    const changes = Object.entries(after).filter(([name, text]) => before[name] !== text);
    write("removed", JSON.stringify(Object.keys(before).filter((name) => !(name in after))));
    write("changes", JSON.stringify(Object.fromEntries(changes)));
    write("dependencies", `${dependencies}\n`);
  }
}

function builderOf({ env }: Run): number {
  return Number(env.BUILD_USER ?? 65534);
}

/** The hosts mount the shared disk at `/state`. */
function inShare(path: string): string {
  return path.replace(/^\/state/, "");
}

function textOf(disk: MemoryDisk, path: string): string {
  return new TextDecoder().decode(disk.readBytes(path));
}

/** Returns the variables of shell lines such as `export 'A=it'\''s'`. */
function exportsIn(script: string): Record<string, string> {
  return Object.fromEntries(
    [...script.matchAll(/^export (.*)$/gm)].map(([, word]) =>
      word.replaceAll(/'([^']*)'|\\(.)/g, "$1$2").split(/=(.*)/).slice(0, 2)
    ),
  );
}
