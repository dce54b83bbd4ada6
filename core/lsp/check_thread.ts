import { toProblem } from "../base/mod.ts";
import { findProfiles, type ProfileSource, ToscaFileCache, validate } from "../tosca/mod.ts";
import type { CheckCommand, CheckResponse } from "./check_messages.ts";
import type { ProfileFiles } from "./environment.ts";

/** The size limit of the file cache between validations. A template with 10,000 nodes has about 2 MB. */
const cacheBytesMax = 16 << 20;

/**
 * Creates the message handler of the validation worker, which validates whole files like `tosca validate`. Validation
 * runs in a worker because a long template takes about a second. The worker requests each file from the server, because
 * open files may have unsaved changes.
 */
export function createCheckHandler(
  respond: (answer: CheckResponse) => void,
): (command: CheckCommand) => void {
  const cache = new ToscaFileCache({ bytesMax: cacheBytesMax });
  const waiting = new Map<number, (command: CheckCommand & { kind: "file" }) => void>();
  let profiles: readonly ProfileSource[] = [];
  let reads = 0;
  const check = async (id: number, entry: string) => {
    const failures = new Map<string, string>();
    const known = new Map<string, Promise<Uint8Array | undefined>>();
    const requestFile = async (path: string, isArtifact = false) => {
      const { promise, resolve } = Promise.withResolvers<CheckCommand & { kind: "file" }>();
      waiting.set(++reads, resolve);
      respond({ kind: "read", read: reads, path, isArtifact });
      const { bytes, failure } = await promise;
      if (failure !== undefined) failures.set(path, failure);
      return bytes;
    };
    const read = (path: string) => {
      const found = known.get(path) ?? requestFile(path);
      known.set(path, found);
      return found;
    };
    const files = { read, failure: (path: string) => failures.get(path) };
    const findArtifact = async (path: string) =>
      // The editor's file access cannot see folders, so only a deploy checks them.
      /^https?:|\/$/i.test(path) || await requestFile(path, true) ? {} : undefined;
    const problems = await validate({ files, entry, profiles, cache, findArtifact })
      .then((found) => found.problems, (error) => [toProblem(error, "check the template")]);
    respond({ kind: "checked", id, problems, files: [...known.keys()] });
  };
  return (command) => {
    if (command.kind === "profiles") profiles = profilesIn(command.profiles);
    else if (command.kind === "check") void check(command.id, command.path);
    else {
      waiting.get(command.read)?.(command);
      waiting.delete(command.read);
    }
  };
}

/** Returns the importable profiles. Each file is labelled with its profile's name as a prefix. */
export function profilesIn(files: ProfileFiles): ProfileSource[] {
  return [...files].flatMap(([name, each]) => findProfiles(each, { prefix: `${name}/` }));
}
