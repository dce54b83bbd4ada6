import { fail, shellLine } from "../../base/mod.ts";
import type { CliEnvironment, LargeContent, ProgramRun, Scratch } from "../environment.ts";
import { readAll } from "../files/pack_upload.ts";
import { redactedOutput } from "./redacted_output.ts";

export interface LocalBuild {
  /** The same for all versions of a node's image, so that each build replaces the previous one. */
  readonly tag: string;
  /** A digest of all build inputs. */
  readonly inputs: string;
  readonly options: readonly string[];
  /** Whether the build uses a newer base image if there is one. */
  readonly pulls: boolean;
  readonly secrets: readonly (readonly [id: string, value: Uint8Array])[];
  /** Writes the directory `context`, and returns the path of the build file in the scratch directory. */
  readonly prepare: (scratch: Scratch) => Promise<string>;
}

const engineVariable = "KHUTULUN_IMAGE_TOOL";
const inputsLabel = "org.khutulun.build-inputs";

/** Exports images from the user's podman or Docker. Podman comes first, unless only Docker has an image. */
export class LocalEngines {
  readonly #platform: readonly string[];

  private constructor(
    private readonly env: CliEnvironment,
    private readonly engines: readonly string[],
    private readonly platform: string | undefined,
  ) {
    this.#platform = platform === undefined ? [] : [`--platform=${platform}`];
  }

  static async find(env: CliEnvironment, platform: string | undefined): Promise<LocalEngines> {
    const chosen = env.variable(engineVariable);
    const candidates = chosen ? [chosen] : ["podman", "docker"];
    const engines: string[] = [];
    for (const each of candidates) {
      if (await env.runProgram([each, "--version"], () => {})) engines.push(each);
    }
    if (engines.length > 0) return new LocalEngines(env, engines, platform);
    fail("CLI_IMAGE", {
      what: "Cannot take images from this machine",
      why: `${candidates.join(" or ")} is needed, but is not installed`,
      fix: `Install podman or Docker, or name the program in ${engineVariable}`,
    });
  }

  /** Exports an image by name, and pulls the image first if this machine lacks it. */
  async exportNamed(name: string, mayPull: boolean): Promise<LargeContent> {
    const wanted = this.platform?.split("/")[1];
    for (const engine of this.engines) {
      // Podman stores `podman build --tag web` as localhost/web, and Docker as web.
      const names = [name, ...engine === "docker" ? [name.replace(/^localhost\//, "")] : []];
      for (const each of new Set(names)) {
        const found = await this.#inspect(engine, each, "{{.Architecture}}");
        if (found !== undefined && found === (wanted ?? found)) return this.#save(engine, each);
      }
    }
    if (!mayPull || name.startsWith("localhost/")) {
      fail("CLI_IMAGE", {
        what: `Cannot find the image "${name}"${wanted ? ` for ${wanted}` : ""} on this machine`,
        why: `It is not in the storage of ${this.engines.join(" or ")}, and cannot be pulled`,
        fix: "Build or load the image as this user, or correct its name",
      });
    }
    const [engine] = this.engines;
    this.env.stderr.write(`pull ${name}\n`);
    await this.#require([engine, "pull", ...this.#platform, name], `pull the image "${name}"`);
    return await this.#save(engine, name);
  }

  /** Builds are not reproducible, so an image with the same inputs is reused. Otherwise each deploy could restart its containers. */
  async exportBuilt(node: string, build: LocalBuild, isForced = false): Promise<LargeContent> {
    const { env, engines: [engine] } = this;
    const { tag, options, prepare } = build;
    const inputs = `${build.inputs}${this.platform ? `-${this.platform}` : ""}`;
    if (
      isForced ||
      await this.#inspect(engine, tag, `{{index .Config.Labels "${inputsLabel}"}}`) !== inputs
    ) {
      env.stderr.write(`build the image of ${node}\n`);
      await env.withScratch(undefined, async (scratch) => {
        const file = await prepare(scratch);
        const secrets = build.secrets.map(([id, value], index) => {
          scratch.append(`secret-${index}`, value, 0o600);
          return `--secret=id=${id},src=${scratch.path}/secret-${index}`;
        });
        const isPodman = /podman[^/]*$/.test(engine);
        await this.#require(
          [
            ...[engine, "build", `--tag=${tag}`, `--label=${inputsLabel}=${inputs}`],
            ...[...this.#platform, ...options, ...secrets],
            ...isPodman ? ["--format=docker"] : [],
            ...isForced || build.pulls ? [isPodman ? "--pull=always" : "--pull"] : [],
            ...[`--file=${scratch.path}/${file}`, `${scratch.path}/context`],
          ],
          `build the image of "${node}"`,
          build.secrets.map(([, value]) => value),
        );
      });
    }
    return await this.#save(engine, tag);
  }

  async #inspect(engine: string, name: string, format: string): Promise<string | undefined> {
    const argv = [engine, "image", "inspect", "--format", format, name];
    const run = await this.env.runProgram(argv, () => {});
    return run?.exit === 0 ? new TextDecoder().decode(await readAll(run)).trim() : undefined;
  }

  #save(engine: string, name: string): Promise<LargeContent> {
    return this.#require([engine, "save", name], `export the image "${name}"`);
  }

  /** Shows a program's messages, except that only a failed export shows any. */
  async #require(
    argv: readonly string[],
    action: string,
    secrets: readonly Uint8Array[] = [],
  ): Promise<ProgramRun> {
    const { env } = this;
    const isExport = argv[1] === "save";
    const held: Uint8Array[] = [];
    const { show, flush } = redactedOutput(env.stderr, secrets);
    const run = await env.runProgram(argv, isExport ? (bytes) => held.push(bytes) : show, {
      showsStdout: !isExport,
    }).catch((error: Error) =>
      fail("CLI_IMAGE", {
        what: `Cannot ${action}`,
        why: error.message,
        fix: "Check that TMPDIR or /var/tmp is writable and has enough space",
      })
    );
    flush();
    if (run?.exit === 0) return run;
    held.forEach(show);
    fail("CLI_IMAGE", {
      what: `Cannot ${action}`,
      why: `${shellLine(argv.slice(0, 2))} exited with code ${run?.exit}`,
      fix: "Correct the error that it printed above, then try again",
    });
  }
}
