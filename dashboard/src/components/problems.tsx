import type { ProblemText } from "../api/request.ts";
import { sentence } from "../format/text.ts";

/** Shows problems, each with its reason and fix. */
export function Problems({ problems }: { problems: readonly ProblemText[] }) {
  return (
    <div class="problems" role="alert">
      {problems.map(({ what, why, fix }, at) => (
        <p key={at}>
          <b>{sentence(what)}</b> {why && sentence(why)} {fix && <span>{fix}</span>}
        </p>
      ))}
    </div>
  );
}
