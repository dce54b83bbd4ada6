import { useContext } from "preact/hooks";
import { formatServiceRef } from "../../../core/base/mod.ts";
import type { PlanView } from "../api/types.ts";
import { AppContext } from "../app_context.ts";
import { hostName } from "../host_names.ts";
import { DoneIcon } from "../components/icons.tsx";
import { sentence } from "../format/text.ts";
import { diffLines } from "./diff_lines.ts";
import { type Step, stepId } from "./progress.ts";

/** Lists a plan's steps by host, each with its command or the diff of the file that it writes. */
export function Steps({ plans, done }: {
  plans: readonly PlanView[];
  done: ReadonlySet<string>;
}) {
  const hosts = plans.flatMap((plan) => plan.hosts).filter(({ steps, later }) =>
    steps.length + later.length > 0
  );
  const { board } = useContext(AppContext);
  const isOne = plans.length < 2;
  return (
    <div class="steps">
      {hosts.map((host) => (
        <section key={`${formatServiceRef(host.ref)} ${host.host}`}>
          <h3>
            {isOne ? "" : `${formatServiceRef(host.ref)} on `}
            {hostName(board, host.host)}
          </h3>
          <ol>
            {host.steps.map((step) => (
              <StepRow key={step.key} step={step} isDone={done.has(stepId(host, step))} />
            ))}
          </ol>
          {host.later.map(({ item, why }) => (
            <p key={item} class="later">Deferred: {item}: {sentence(why)}</p>
          ))}
        </section>
      ))}
    </div>
  );
}

function StepRow({ step, isDone }: { step: Step; isDone: boolean }) {
  const written = "write" in step.do ? step.do.write.text : undefined;
  const changes = step.before !== undefined && written !== undefined
    ? diffLines(step.before, written)
    : [];
  const text = step.text ?? "";
  const whole = changes.length === 0 && written !== undefined ? `${text}\n${written}` : text;
  return (
    <li class={isDone ? "done" : ""}>
      <details>
        <summary>
          <span class="what">
            {step.why}
            {isDone && (
              <i>
                <DoneIcon />
                <span class="visually-hidden">done</span>
              </i>
            )}
          </span>
          {text && <code>{text}</code>}
        </summary>
        {whole && <pre dir="auto">{whole}</pre>}
      </details>
      {changes.length > 0 && (
        <pre class="lines">
          {changes.map(({ kind, text }, at) =>
            kind === "gone" ? <del key={at}>{text}</del> : <ins key={at}>{text}</ins>
          )}
        </pre>
      )}
    </li>
  );
}
