import { type JsonObject, type Problem, problem, stableJson } from "../../../base/mod.ts";
import { readControls } from "../../../plan/mod.ts";
import type { ServiceSpec } from "../../../store/mod.ts";
import type { Compiled } from "./compile_request.ts";

const shownCharactersMax = 60;

interface AskedInputs {
  /** Inputs in the current request. They override values that instances have set. */
  readonly given?: JsonObject;
  /** Inputs of an earlier request that is being restored. Values that instances have set override them. */
  readonly earlier?: JsonObject;
}

interface CompiledWith extends Compiled {
  readonly inputs: JsonObject;
}

/**
 * Compiles a template, and keeps the input values that instances have set, so that a deploy does not undo an
 * autoscaler's changes. A value is dropped if the user overrides it, if instances may not change the input, or if the
 * template rejects the value.
 */
export async function compileKeeping(
  before: ServiceSpec | undefined,
  { given = {}, earlier = {} }: AskedInputs,
  compile: (inputs: JsonObject) => Promise<Compiled>,
): Promise<CompiledWith> {
  const compiledWith = async (inputs: JsonObject) => ({ ...await compile(inputs), inputs });
  const set = setByInstances(before).filter((name) => !Object.hasOwn(given, name));
  const others = { ...earlier, ...given };
  if (before === undefined || before.deleting || set.length === 0) {
    return await compiledWith(others);
  }
  const keeping = (names: readonly string[]) =>
    compiledWith({
      ...others,
      ...Object.fromEntries(names.map((name) => [name, before.inputs[name]])),
    });
  const all = await keeping(set);
  const allowed = all.clout ? readControls(all.clout).flatMap(({ inputs }) => inputs) : [];
  const kept = set.filter((name) => allowed.includes(name));
  const compiled = kept.length === set.length ? all : await keeping(kept);
  return {
    ...compiled,
    problems: [...compiled.problems, ...kept.map((name) => staysAsSet(name, before))],
  };
}

/** Returns the names of the inputs whose last change was proposed by an instance. */
export function setByInstances(before: ServiceSpec | undefined): string[] {
  return Object.entries(before?.asked.inputs ?? {})
    .filter(([name, changes]) => changes.at(-1)?.isProposed && Object.hasOwn(before!.inputs, name))
    .map(([name]) => name);
}

function staysAsSet(name: string, { inputs, asked }: ServiceSpec): Problem {
  const value = stableJson(inputs[name]);
  const shown = value.length <= shownCharactersMax
    ? value
    : `${value.slice(0, shownCharactersMax)}…`;
  return problem("PLAN_INPUT_KEPT", {
    severity: "warning",
    what: `Input "${name}" stays ${shown}`,
    why: `${asked.inputs![name].at(-1)!.by} has set it`,
    fix: `To set it yourself: --input ${name}=VALUE`,
  });
}
