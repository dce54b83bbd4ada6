/** The model of the script plugin's runner, and of the generated scripts that it runs. */
import type { FakeCommand, MemoryDisk } from "../../../core/sim/mod.ts";
import { brokenVersion, markFolders, teardownSeconds } from "../project/scripts.ts";
import type { HostPrograms } from "./programs.ts";
import { namesIn, readText, writeText } from "./disk.ts";

const scriptMs = 100;

/** Returns the model of `once OPERATION MARK SCRIPT UNDONE…`. `nas` has the shared marks. */
export function onceCommand(nas: MemoryDisk, programs: HostPrograms): FakeCommand {
  /** The runner locks its folder, so a second call waits for the first. These are the times at which the locks end. */
  const lockedUntilMs = new Map<string, number>();
  return ([path, operation, version, script, ...undone], { clock, disk }, { env = {} }) => {
    const folder = path.slice(0, path.lastIndexOf("/"));
    const [isRepeated, flag] = [version === "repeat", `${folder}/repeat.new`];
    const isDone = (): boolean =>
      isRepeated
        ? !disk.find(flag)
        : readText(disk, `${folder}/${operation}.done`)?.split("\n")[0] === version;
    const waitMs = Math.max(0, (lockedUntilMs.get(folder) ?? 0) - clock.monotonicMs());
    if (waitMs === 0 && isDone()) return {};
    const text = readText(disk, `${folder}/${script.slice(2)}`);
    if (text === undefined) return { exit: 127, stderr: `${script}: not found\n` };
    const begin = (): void => {
      if (isRepeated) return;
      disk.removeAll(flag);
      for (const each of undone.filter((each) => !each.startsWith("repeat:"))) {
        const record = `${folder}/${each.replace(/^void:/, "")}.done`;
        const before = readText(disk, record);
        if (!each.startsWith("void:")) disk.removeAll(record);
        else if (before !== undefined) {
          writeText(disk, record, before.replace(/^(void:)?/, "void:"));
        }
      }
      writeText(disk, `${folder}/${operation}.out`, "");
    };
    if (waitMs === 0) begin();
    const fails = env.VERSION === brokenVersion;
    const isBroken = /^broken=yes$/m.test(text) && "SOURCE" in env && env.ACTION !== "clear" ||
      isRepeated && disk.find("/refuse-repetitions") !== undefined;
    const lacksServer = env.ACTION === "clear" && "SERVER" in env &&
      !programs.witnesses().some(({ role }) => role === env.SERVER);
    if (env.SOURCE) {
      const [atMs, hasFailed] = [clock.monotonicMs() + waitMs, isBroken || lacksServer];
      programs.scriptRuns.push({
        operation,
        mark: env.MARK,
        source: env.SOURCE,
        sourceAddress: env.SOURCE_ADDRESS,
        target: env.TARGET,
        targetAddress: env.TARGET_ADDRESS,
        atMs,
        hasFailed,
      });
    }
    if (lacksServer) applyScript(disk, text, { ...env, PWD: folder });
    if (isBroken || lacksServer) return { exit: 1, stderr: "the script has failed\n" };
    const end = (): void => {
      if (waitMs > 0 && (isDone() || !disk.find(folder))) return;
      if (waitMs > 0) begin();
      applyScript(env.MARK.startsWith(markFolders.shared) ? nas : disk, text, {
        ...env,
        PWD: folder,
      });
      if (isRepeated) disk.removeAll(flag);
      else if (!fails && disk.find(folder)) {
        for (const each of undone.filter((each) => each.startsWith("repeat:"))) {
          const other = folder.replace(/[^/]+$/, each.slice("repeat:".length));
          if (disk.find(other)) writeText(disk, `${other}/repeat.new`, "");
        }
        writeText(disk, `${folder}/${operation}.done`, `${version}\n`);
      }
    };
    const forMs = waitMs + (env.ACTION === "clear" ? teardownSeconds * 1_000 : scriptMs);
    lockedUntilMs.set(folder, clock.monotonicMs() + forMs);
    return { exit: fails ? 1 : 0, lasts: { forMs, end } };
  };
}

/** Returns the model of `run SCRIPT`, which runs an operation of a workflow or a trigger. */
export function runCommand(nas: MemoryDisk): FakeCommand {
  return ([path, script], { disk }, { env = {} }) => {
    const folder = path.slice(0, path.lastIndexOf("/"));
    applyScript(nas, readText(disk, `${folder}/${script.slice(2)}`)!, { ...env, PWD: folder });
    writeText(disk, `${folder}/done`, "");
    return {};
  };
}

/** The effect of the script in `project/scripts.ts`. */
function applyScript(disk: MemoryDisk, text: string, env: Readonly<Record<string, string>>): void {
  const { ACTION, MARK, VERSION, SOURCE, TARGET, PWD } = env;
  const indexOf = (instance: string): string => /-(\d+)b*(\.[a-z_-]*)*$/.exec(instance)![1];
  const base = `${MARK}.${indexOf(SOURCE ?? PWD)}`;
  const file = TARGET ? `${base}.${indexOf(TARGET)}` : base;
  const folder = MARK.slice(0, MARK.lastIndexOf("/"));
  if (ACTION === "replace") {
    for (const name of namesIn(disk, folder)) {
      if (`${folder}/${name}`.startsWith(`${base}.`)) disk.removeAll(`${folder}/${name}`);
    }
  }
  if (ACTION === "clear" && "LOGIN" in env) {
    for (const path of namesIn(disk, folder).map((name) => `${folder}/${name}`)) {
      if (path.startsWith(`${MARK}.`) && path.endsWith(`.${indexOf(TARGET)}`)) disk.removeAll(path);
    }
  }
  if (ACTION === "clear") disk.removeAll(file);
  else writeText(disk, file, `${VERSION}.${/^revision=(\d+)$/m.exec(text)![1]}\n`);
}
