/** A fixture that copies a local directory to a sibling path, using the host-to-host copy protocol. */
import { copyParts } from "../../../core/agent/mod.ts";
import {
  type CopyRequest,
  CopySource,
  type CopyTarget,
  IncomingCopy,
  type OpenTrees,
} from "../../../core/copy/mod.ts";
import {
  LocalFiles,
  systemClock,
  SystemProcesses,
  systemRandom,
} from "../../../core/platform/mod.ts";

export interface CopyFixture {
  /** The source directory. */
  readonly from: string;
  /** The final path of the copy, and its staging path. */
  readonly to: string;
  readonly incoming: string;
  readonly source: CopySource;
  readonly asked: CopyRequest[];
  /** Opens the incoming copy again, as a restarted agent would. */
  open(options?: Partial<CopyTarget>): IncomingCopy;
}

export interface CopyFixtureOptions {
  /** Replacements for the file tree commands of the source and target hosts. */
  readonly openSource?: OpenTrees;
  readonly openTarget?: OpenTrees;
}

const id = "7f3c";

/** Returns the real dependencies for copying directories on this machine. */
export function localParts(runtime: string, openTrees?: OpenTrees) {
  const processes = new SystemProcesses(systemClock);
  const ports = { clock: systemClock, files: new LocalFiles(), processes, random: systemRandom };
  return copyParts({ ...ports, openTrees }, runtime);
}

/** Runs a test with a source and a target directory, then removes both. */
export async function withCopy(
  test: (scene: CopyFixture) => Promise<void>,
  { openSource, openTarget }: CopyFixtureOptions = {},
): Promise<void> {
  const directory = await Deno.makeTempDir({ prefix: "khutulun-copy-" });
  const [from, to] = [`${directory}/from`, `${directory}/to`];
  await Deno.mkdir(from);
  const find = (asked: string) => Promise.resolve(asked === id ? { path: from } : undefined);
  const source = new CopySource(localParts(`${directory}/run`, openSource), find);
  const asked: CopyRequest[] = [];
  const ask = (request: CopyRequest) => {
    asked.push(request);
    return source.answer(id, request);
  };
  const parts = { ...localParts(`${directory}/run`, openTarget), ask };
  const target = { id, path: to, notes: `${directory}/notes` };
  try {
    await test({
      from,
      to,
      incoming: `${to}.incoming-${id}`,
      source,
      asked,
      open: (options) => new IncomingCopy(parts, { ...target, ...options }),
    });
  } finally {
    await Deno.remove(directory, { recursive: true });
  }
}

/** Returns one line per directory entry, with all its metadata except the access time. */
export async function listStrictly(directory: string): Promise<string[]> {
  const program = new URL("../../system/copy/list_strictly.py", import.meta.url).pathname;
  const command = new Deno.Command("python3", { args: [program, directory] });
  const { stderr, stdout, success } = await command.output();
  if (!success) throw new Error(new TextDecoder().decode(stderr));
  return new TextDecoder().decode(stdout).split("\n");
}
