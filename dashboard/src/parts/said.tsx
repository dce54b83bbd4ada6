import type { ProblemText } from "../agent/ask.ts";
import { sentence } from "../words/lists.ts";

/** Shows problems, each with its reason and fix. */
export function Problems({ problems }: { problems: readonly ProblemText[] }) {
  return (
    <div class="problems" role="alert">
      {problems.map(({ what, why, fix }, at) => (
        <p key={at}>
          <b>{sentence(what)}</b> {why && sentence(why)} {fix && <span>{sentence(fix)}</span>}
        </p>
      ))}
    </div>
  );
}
