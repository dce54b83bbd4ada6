import { fail, type JsonObject, ProblemError } from "../../../base/mod.ts";
import type { Verb } from "../../../plugin/mod.ts";
import type { BuiltItem } from "../../services/items/built_item.ts";
import type { CheckPorts } from "../../services/items/health.ts";
import type { PluginResolver } from "../../services/packages/plugin_resolver.ts";
import { runAsOf } from "../../services/users/run_as.ts";
import type { PluginResponses } from "./plugin_responses.ts";

interface Planner {
  ask(
    verb: Verb,
    resolver: Pick<PluginResolver, "pins">,
    items: readonly BuiltItem[],
    options?: JsonObject,
  ): Promise<PluginResponses>;
}

/**
 * Returns a function that asks an instance's plugin how to run a command with the instance's user, environment and
 * directory. If the plugin cannot, the command runs unchanged on the host, unless the instance is confined, or is a
 * program of the profile 1.1 without `user: root`. Results are cached, because health checks repeat.
 */
export function enterInstances(
  planner: Planner,
  resolver: Pick<PluginResolver, "pins">,
): CheckPorts["enter"] {
  const enter: CheckPorts["enter"] = async (built, argv, timeoutMs) => {
    // A check in a sandbox is a unit of its own, which systemd must stop.
    const limit = runAsOf(built.item) && timeoutMs !== undefined &&
      { timeoutMs: Math.ceil(timeoutMs) };
    const options = { argv: [...argv], check: true, ...limit };
    const { responses, problems } = await planner.ask("interact", resolver, [built], options);
    const found = problems.get(built.item.id);
    // Plugins need not support `interact` for every instance, or at all.
    const isUnsupported = found?.code === "PLUGIN_PANIC" || found?.code === "PLUGIN_REFUSED";
    const isRestricted = built.confinement !== undefined ||
      runAsOf(built.item) !== undefined && built.item.properties.user !== "root";
    if (found && (!isUnsupported || isRestricted)) throw new ProblemError(found);
    const command = responses.get(built.item.id)?.command;
    if (command !== undefined || !isRestricted) return command ?? { argv };
    fail(built.confinement ? "AGENT_CONFINEMENT" : "AGENT_SERVICE_USER", {
      what: `Cannot run a command in "${built.item.id}"`,
      why: "Its plugin cannot enter the instance, and the command would run without restrictions",
    });
  };
  const known = new WeakMap<BuiltItem, ReturnType<CheckPorts["enter"]>>();
  return (built, argv, timeoutMs) => {
    const before = known.get(built);
    if (before) return before;
    const entered = enter(built, argv, timeoutMs);
    known.set(built, entered);
    entered.catch(() => known.delete(built));
    return entered;
  };
}
