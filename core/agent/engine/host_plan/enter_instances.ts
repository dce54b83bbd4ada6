import { type JsonObject, ProblemError } from "../../../base/mod.ts";
import type { Verb } from "../../../plugin/mod.ts";
import type { BuiltItem } from "../../services/items/built_item.ts";
import type { CheckPorts } from "../../services/items/health.ts";
import type { Realisers } from "../../services/packages/realisers.ts";
import type { Answers } from "./recent_answers.ts";

interface Planner {
  ask(
    verb: Verb,
    realisers: Pick<Realisers, "pins">,
    items: readonly BuiltItem[],
    options?: JsonObject,
  ): Promise<Answers>;
}

/**
 * Returns what has commands run in instances, as their plugins say: with the user, the environment and the directory of each. Where
 * a plugin says nothing of it, a command runs on the host as it is. Plugins are asked once, though checks run all the time.
 */
export function enterInstances(
  planner: Planner,
  realisers: Pick<Realisers, "pins">,
): CheckPorts["enter"] {
  const known = new WeakMap<BuiltItem, ReturnType<CheckPorts["enter"]>>();
  return (built, argv) => {
    const before = known.get(built);
    if (before) return before;
    const entered = enter(planner, realisers, built, argv);
    known.set(built, entered);
    entered.catch(() => known.delete(built));
    return entered;
  };
}

async function enter(
  planner: Planner,
  realisers: Pick<Realisers, "pins">,
  built: BuiltItem,
  argv: readonly string[],
): ReturnType<CheckPorts["enter"]> {
  const options = { argv: [...argv], check: true };
  const { responses, problems } = await planner.ask("interact", realisers, [built], options);
  const found = problems.get(built.item.id);
  // A plugin need not know the verb, or how to do it for this instance.
  const isUnable = found?.code === "PLUGIN_PANIC" || found?.code === "PLUGIN_REFUSED";
  if (found && !isUnable) throw new ProblemError(found);
  return responses.get(built.item.id)?.command ?? { argv };
}
