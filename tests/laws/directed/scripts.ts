/** Directed cases for lifecycle scripts. */
import { scriptFailure } from "../cases/script_failures.ts";
import { type DirectedCases, node, tosca } from "./notation.ts";

export const scriptCases: DirectedCases = {
  "rollback-reruns-the-script-that-has-failed": tosca(
    { n0: node("Process", { scripts: "all" }), n1: node("Software", { scripts: "modify" }) },
    scriptFailure("n0", "configure"),
    scriptFailure("n1", "modify"),
  ),
};
