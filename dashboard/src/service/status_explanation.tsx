import { useContext } from "preact/hooks";
import type { ConnectionView, InstanceView } from "../api/types.ts";
import { AppContext } from "../app_context.ts";
import { ActionButton } from "../components/action_button.tsx";
import { capitalize, sentence } from "../format/text.ts";
import { formatCount } from "../format/numbers.ts";
import { hostUrl } from "../routes.ts";

/** Explains an instance's state in one or two sentences, and offers a fix or an action. */
export function StatusExplanation({ instance, port, dependencies }: {
  instance: InstanceView;
  port: string | undefined;
  dependencies: readonly ConnectionView[];
}) {
  const { setParams } = useContext(AppContext);
  const { state, host, reason, why, fix, restarts = 0 } = instance;
  if (state === "ready" && instance.isJob) {
    return (
      <p class="why">
        A job on <a href={hostUrl(host)}>{host}</a>. The section Jobs shows its last and next run.
      </p>
    );
  }
  if (state === "ready") {
    return (
      <p class="why">
        Running on <a href={hostUrl(host)}>{host}</a>
        {port && (
          <>
            , listening on <code>{port}</code>
          </>
        )}.
        {restarts > 0 && ` Restarted ${formatCount(restarts, "time")}.`}
      </p>
    );
  }
  const explanation = reason ?? why;
  if (state !== "failed") {
    const cause = dependencies.find(({ phase }) => phase !== "ready")?.target;
    return (
      <div class={`why ${state === "waits" ? "blocked" : ""}`}>
        {state === "moved" && <p>{fallback.moved}</p>}
        {(explanation || state !== "moved") && (
          <p dir="auto">{explanation ? sentence(capitalize(explanation)) : fallback[state]}</p>
        )}
        {state === "waits" && cause && (
          <button
            type="button"
            class="link"
            onClick={() => setParams({ at: cause })}
          >
            View {cause}
          </button>
        )}
        {state === "stopped" && (
          <ActionButton press={() => setParams({ do: "start", one: instance.id })}>
            Start {instance.id}…
          </ActionButton>
        )}
      </div>
    );
  }
  return (
    <div class="why bad">
      <p dir="auto">
        {explanation
          ? sentence(capitalize(explanation))
          : "The instance failed without reporting a reason."}
      </p>
      {fix && <p dir="auto">{fix}</p>}
      {instance.phase === "lost"
        ? <a href={hostUrl(host)}>View {host}</a>
        : (
          <ActionButton press={() => setParams({ do: "restart", one: instance.id })}>
            Restart {instance.id}…
          </ActionButton>
        )}
    </div>
  );
}

const fallback = {
  waits: "The instance is waiting to start.",
  stopped: "The instance was stopped.",
  moved: "The instance has moved to another host. Its leftovers on this host will be removed.",
};
