/** Runs the commands of one case, and records them in a form that a person can repeat. */
import { shellLine } from "../../../core/base/mod.ts";
import type { CommandOutput, Existing, Files, World } from "../world.ts";

/** The laws, by their numbers in `docs/design/testing.md`. */
export const laws = {
  declared: "1. A service runs as declared",
  packaging: "2. Packaging does not matter",
  history: "3. History does not matter",
  operations: "4. Every operation works on every service",
  makeBeforeBreak: "5. Make before break",
  surprises: "6. No surprises",
} as const;
export type Law = keyof typeof laws;

export class Violation extends Error {
  /** `kind` names the broken check without the case's details, so that shrinking keeps the same fault. */
  constructor(readonly law: Law, readonly kind: string, detail: string) {
    super(detail);
  }
}

export interface Outcome extends CommandOutput {
  /** The problem codes in the command's errors. */
  readonly errors: readonly string[];
}

export class Session {
  readonly transcript: string[] = [];
  readonly #written = new Map<string, Files>();

  constructor(readonly world: World, readonly namespace: string | undefined) {}

  /** Adds the case's namespace to a command. */
  scoped(...args: string[]): string[] {
    return this.namespace ? [...args, "--namespace", this.namespace] : args;
  }

  note(text: string): void {
    this.transcript.push(`# ${text}`);
  }

  async writeFolder(folder: string, files: Files): Promise<void> {
    const before = this.#written.get(folder) ?? {};
    for (
      const [path, text] of Object.entries(files).filter(([path]) => before[path] !== files[path])
    ) {
      const target = `${folder}/${path}`;
      const isBuilt = /\.(deb|tar)$/.test(path);
      const line = text.endsWith("\n")
        ? `${isBuilt ? "laws pack" : "laws write"} ${target} <<'EOF'\n${text}EOF`
        : `printf %s ${shellLine([text])} | laws write ${target}`;
      this.transcript.push(line);
    }
    this.#written.set(folder, files);
    await this.world.writeFolder(folder, files);
  }

  async startExisting(existing: Existing): Promise<void> {
    const { kind, name, role, hosts } = existing;
    this.transcript.push(`laws existing ${kind} ${name} ${role} # on ${hosts.join(", ")}`);
    await this.world.startExisting(existing);
  }

  /** Adds a command to the transcript. */
  record(args: readonly string[]): void {
    this.transcript.push(shellLine(["khutulun", ...args]));
  }

  /** Runs a command. The transcript has the output of a command that fails. */
  async run(args: readonly string[]): Promise<Outcome> {
    this.record(args);
    const output = await this.world.khutulun(args);
    const text = `${output.stdout}${output.stderr}`;
    if (output.code !== 0) {
      const lines = [...text.trimEnd().split("\n").slice(-30), `[exit ${output.code}]`];
      this.transcript.push(...lines.map((line) => `#   ${line}`));
    }
    return { ...output, errors: errorCodesIn(output.stderr) };
  }

  async succeed(args: readonly string[], law: Law = "operations"): Promise<Outcome> {
    const outcome = await this.run(args);
    if (outcome.code === 0) return outcome;
    throw failureOf(args, outcome, law);
  }
}

export function failureOf(args: readonly string[], { errors, code }: Outcome, law: Law): Violation {
  const command = args.slice(0, 2).join(" ");
  return new Violation(
    law,
    errors[0] ?? "exit code",
    `"${command}" exited with ${code}: ${errors.join(", ")}`,
  );
}

/** The first line of a problem ends with its code, and the first line of a warning with a note after the code. */
function errorCodesIn(text: string): string[] {
  return [...text.matchAll(/^(?:\S.*: )?([A-Z]+_[A-Z_]+)$/gm)].map(([, code]) => code);
}
