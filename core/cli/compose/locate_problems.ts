import {
  type Problem,
  ProblemError,
  problemInComposeTerms,
  shellLine,
  type Where,
  withParts,
} from "../../base/mod.ts";
import type { ImportResult, SourceLine } from "../../import/mod.ts";
import type { CliEnvironment } from "../environment.ts";
import { displayPath } from "../files/import_access.ts";

/**
 * Returns a function that points a problem to the imported files, because the user never sees the generated template. A
 * problem is located by its position in the template, which is named `file`, or else by its node or instance.
 */
export function locateInSources(
  env: CliEnvironment,
  result: ImportResult,
  paths: readonly string[],
): (problem: Problem, file: string) => Problem {
  const show = shellLine([
    env.program,
    "import",
    ...paths,
    "--project",
    result.project,
    "--to",
    "-",
  ]);
  return function locate(original, file): Problem {
    const fix = composeFixes[original.code];
    const problem = withParts({
      ...problemInComposeTerms(original),
      ...(fix !== undefined && { fix }),
    });
    const cause = problem.cause && { cause: locate(problem.cause, file) };
    const { position, path, ...where } = problem.where ?? {};
    const part = path?.match(/[^.[\]]+/g)?.map((each) => /^\d+$/.test(each) ? Number(each) : each);
    const refused = problem.code === "PLAN_CONFINED" &&
      result.sourceOfNode(where.subject ?? "", part);
    if (refused) {
      return {
        ...problem,
        what: "A confined namespace does not allow this setting",
        where: at(where, refused),
      };
    }
    if (position === undefined) {
      const source = sourceOfSubject(result, where.subject);
      if (source === undefined) return { ...problem, ...cause };
      return { ...problem, ...cause, where: at(where, source) };
    }
    if (position.file !== file) return { ...problem, ...cause };
    const source = result.sourceOf(position.line, position.column);
    const { replacement: _replacement, ...rest } = problem;
    return {
      ...rest,
      ...cause,
      where: source ? at(where, source) : { ...where, subject: where.subject ?? paths[0] },
      fix: `${withHint(original.fix)}. To see the generated template: ${show}`,
    };
  };

  function at(where: Where, source: SourceLine): Where {
    return { ...where, ...whereIs(env, result, source) };
  }
}

/** Fixes for problems whose own fixes need a TOSCA template. */
const composeFixes: Partial<Record<Problem["code"], string>> = {
  AGENT_DATA_UNKEPT:
    'Mount a named volume at that path: add NAME:PATH to the service\'s "volumes", and NAME to the top-level "volumes"',
  PLAN_CONFINED:
    'Change or remove the setting, or ask an administrator. The command "namespace show" lists the grants',
  PLAN_DATA_EMPTY: [
    "To keep the data, keep the names of the service and of its volume, and the volume's mount path",
    "If you added a service, volume or folder with a name like that of an existing mount, choose another name for the addition",
    "To deploy without the data at that path, repeat the command with --confirm. Unused data is set aside or stays in place",
  ].join("\n"),
};

function withHint(fix: string | undefined): string {
  return `${fix === undefined ? "" : `${fix}\n`}To change the template, edit the compose file`;
}

/**
 * Returns the location of a source line. A position makes the CLI print the line, so a line of an env file, or a line that
 * contains a password, is only named.
 */
export function whereIs(env: CliEnvironment, result: ImportResult, source: SourceLine): Where {
  const file = displayPath(env, source.file);
  const { line } = source;
  const text = result.lineOf(source);
  if (text === undefined) return { subject: `${file}:${line}` };
  const hasSecret = [...result.secrets.values()].some((value) =>
    (typeof value === "string" ? value : new TextDecoder().decode(value)).split("\n")
      .some((part) => part.trim() !== "" && text.includes(part))
  );
  if (hasSecret) return { subject: `${file}:${line}` };
  const column = Math.max(1, text.search(/\S/) + 1);
  return { position: { file, line, column, endColumn: text.trimEnd().length + 1 } };
}

/** Rethrows an error of the import. An error in an env file only names its line, which may contain a password. */
export function rethrowWithoutEnvLines(error: unknown): never {
  const position = error instanceof ProblemError ? error.problem.where?.position : undefined;
  if (position === undefined || /\.(ya?ml|json)$/i.test(position.file)) throw error;
  const where = { subject: `${position.file}:${position.line}` };
  throw new ProblemError({ ...(error as ProblemError).problem, where });
}

/** A subject is the name of a node, or of one of its instances: `web` or `web-0`. */
function sourceOfSubject(result: ImportResult, subject = ""): SourceLine | undefined {
  return result.sourceOfNode(subject.replace(/-\d+$/, "")) ?? result.sourceOfNode(subject);
}
