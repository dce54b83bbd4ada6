/** Valid services that mutation tests use as their starting point. */
import { type CompileOptions, findProfiles, memoryFiles } from "../../core/tosca/mod.ts";
import { readCases } from "./cases.ts";
import { readTree } from "./files.ts";
import { validTemplate } from "./mistakes/mod.ts";

const root = new URL("../..", import.meta.url).pathname;

/** A service's source files as editable text. */
export interface SourceService {
  readonly title: string;
  readonly files: ReadonlyMap<string, string>;
  readonly entry: string;
  readonly inputs?: CompileOptions["inputs"];
  readonly profiles: CompileOptions["profiles"];
}

/** Returns the options for compiling a service with its main file replaced by `text`. */
export function requestOf(
  { files, entry, inputs = {}, profiles }: SourceService,
  text: string,
): CompileOptions {
  const source = memoryFiles(new Map([...files, [entry, text]]));
  const substitutes = [...files.keys()].filter((each) => each.startsWith("sub"));
  return {
    files: source,
    entry,
    inputs,
    profiles,
    substitutes: substitutes.map((each) => ({ files: source, entry: each })),
  };
}

/** Returns the repository's valid services: the test cases, the examples and the profile's files. */
export async function ownServices(): Promise<SourceService[]> {
  const found: SourceService[] = [{
    title: "the right template",
    files: new Map([["main.yaml", validTemplate]]),
    entry: "main.yaml",
    profiles: [],
  }];
  const cases = new URL("./cases/", import.meta.url).pathname;
  for (const { name } of [...Deno.readDirSync(cases)].sort((a, b) => a.name < b.name ? -1 : 1)) {
    for (const each of readCases(await Deno.readTextFile(`${cases}${name}`))) {
      if (each.kind === "valid" && !each.warns) {
        found.push({ ...each, entry: "main.yaml", profiles: [] });
      }
    }
  }
  const profiles = findProfiles(await readTree(`${root}/profiles`), { prefix: "profiles/" });
  for (const folder of ["examples/hello-world", "examples/clock", "profiles/org.khutulun/1.0"]) {
    const files = await textsOf(`${root}/${folder}`);
    for (const entry of files.keys()) found.push({ title: folder, files, entry, profiles });
  }
  return found;
}

export async function textsOf(folder: string): Promise<ReadonlyMap<string, string>> {
  const tree = [...await readTree(folder)].filter(([, bytes]) => bytes.length < 20_000);
  return new Map(tree.map(([path, bytes]) => [path, new TextDecoder().decode(bytes)]));
}
