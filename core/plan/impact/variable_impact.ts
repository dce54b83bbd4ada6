/** Finds the variables that lose their secret, as a password does if a compose project is deployed without its value. */
import type { Consequence } from "./entries.ts";
import type { Facts } from "./facts.ts";

export function variableImpact(before: Facts, after: Facts): Consequence[] {
  const next = new Map(after.programs.map(({ node, variables }) => [node, variables]));
  const old = new Map(before.programs.map(({ node, variables }) => [node, variables]));
  return [...old].flatMap(([node, variables]) =>
    [...variables ?? []].flatMap(([name, kind]): Consequence[] => {
      const nextKind = next.get(node)?.get(name);
      if (kind !== "secret" || nextKind === undefined || nextKind === "secret") return [];
      const event = nextKind === "empty" ? "becomes empty" : "gets a value in clear text";
      const message = `The variable ${name} of ${node} was a secret, and ${event}`;
      return [{ level: "warning", kind: "secret", node, message }];
    })
  );
}
