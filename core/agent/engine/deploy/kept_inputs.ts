import { type JsonObject, type Problem, problem, stableJson } from "../../../base/mod.ts";
import { readControls } from "../../../plan/mod.ts";
import type { ServiceSpec } from "../../../store/mod.ts";
import type { Compiled } from "./compile_request.ts";

/** How much of a value is in a sentence. */
const shownCharactersMax = 60;

/** What a template is compiled with. */
interface AskedInputs {
  /** What a user gives now. */
  readonly given?: JsonObject;
  /** The inputs of an earlier request that is asked again. A value that an instance has set since comes first. */
  readonly earlier?: JsonObject;
}

/** A template that is compiled with inputs. */
interface CompiledWith extends Compiled {
  readonly inputs: JsonObject;
}

/**
 * Compiles a template in place of an earlier one. Inputs that instances have set keep their values, unless others are given: a new
 * version of a template does not undo what an autoscaler has done. They fall back to what the template says where it lets no
 * instance change them any more, or refuses the values.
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

/** Returns the inputs of a request that its instances have set last. */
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
