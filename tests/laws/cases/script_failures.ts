/** Generates edits in which a lifecycle script has its effect, and then fails. */
import type { SeededRandom } from "../../../core/sim/mod.ts";
import type { Edit, Node, Nodes } from "./model.ts";
import { isJob } from "./queries.ts";
import { nodeScripts } from "./values.ts";

/** The share of such edits among the edits of a service that has lifecycle scripts. */
const probability = 0.2;

export function generateScriptFailure(random: SeededRandom, nodes: Nodes): Edit | undefined {
  const ids = Object.keys(nodes).filter((id) => nodes[id].scripts && !isJob(nodes[id]));
  if (ids.length === 0 || !random.chance(probability)) return undefined;
  const id = random.pick(ids);
  return scriptFailure(id, random.pick(rerunOperations(nodes[id])));
}

export function scriptFailure(id: string, operation: string): Edit {
  const changes = [{ path: [id, "failingOperation"], value: operation }];
  return { edit: "property", changes, breaks: id };
}

/** Returns the operations that run again if their own inputs change. */
function rerunOperations({ scripts }: Node): string[] {
  const operations = nodeScripts[scripts!];
  return operations.includes("modify")
    ? ["modify"]
    : operations.filter((each) => each === "configure" || each === "start");
}
