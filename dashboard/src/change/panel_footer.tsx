import { useState } from "preact/hooks";
import type { ProblemText } from "../api/request.ts";
import type { PlanView } from "../api/types.ts";
import { CopyCommand } from "../components/copy_command.tsx";
import { Problems } from "../components/problems.tsx";
import { formatCount } from "../format/numbers.ts";
import { summarizePlans } from "./plan_summary.ts";
import type { Operation } from "./operations.ts";
import type { RolloutProgress } from "./progress.ts";

/** The panel's apply and cancel buttons, and the equivalent CLI command. */
export function ApplyButtons(
  { operation, plans = [], problems, idleLabel, confirmName, isReady, isSending, apply, close }: {
    operation: Operation | undefined;
    plans: readonly PlanView[] | undefined;
    problems: readonly ProblemText[] | undefined;
    /** The button's label while there is no operation. */
    idleLabel: string;
    /** The name that the user must type to enable the apply button. */
    confirmName: string | undefined;
    isReady: boolean;
    /** True until the agent has accepted the changes of all services, which it places one at a time. */
    isSending: boolean;
    apply(operation: Operation, plans: readonly PlanView[]): void;
    close(): void;
  },
) {
  const [name, setName] = useState("");
  return (
    <>
      {problems && <Problems problems={problems} />}
      {confirmName !== undefined && (
        <label class="typed">
          <span>
            Type <b>{confirmName}</b> to confirm
          </span>
          <input
            value={name}
            autocomplete="off"
            spellcheck={false}
            onInput={({ currentTarget }) => setName(currentTarget.value)}
          />
        </label>
      )}
      <div class="actions">
        <button
          type="button"
          class={`button first ${confirmName === undefined ? "" : "danger"}`}
          disabled={!operation || !isReady || confirmName !== undefined && name !== confirmName}
          onClick={() => apply(operation!, plans)}
        >
          {isSending
            ? "Applying…"
            : operation
            ? buttonText(operation, summarizePlans(plans).steps)
            : idleLabel}
        </button>
        <button type="button" class="button quiet" onClick={close}>Cancel</button>
      </div>
      {operation?.commands.map((each) => <CopyCommand key={each} text={each} />)}
    </>
  );
}

function buttonText(operation: Operation, steps: number): string {
  if (steps === 0) return operation.label;
  return `Apply ${formatCount(steps, "step")}`;
}

/** Shows the progress of a rollout. The rollout continues if the panel is closed. */
export function RolloutStatus({ progress, close }: { progress: RolloutProgress; close(): void }) {
  const { isFinished, message, done, problems } = progress;
  return (
    <>
      <div role="status">
        {problems.length > 0
          ? <Problems problems={problems} />
          : isFinished
          ? message ?? "Done"
          : `${formatCount(done.size, "step")} done… ${message ?? ""}`}
      </div>
      <button type="button" class="button" onClick={close}>Close</button>
    </>
  );
}
