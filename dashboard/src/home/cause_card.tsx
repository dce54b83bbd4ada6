import { useContext } from "preact/hooks";
import type { CauseView } from "../api/types.ts";
import { AppContext } from "../app_context.ts";
import { Age } from "../components/age.tsx";
import { ActionButton } from "../components/action_button.tsx";
import { CopyCommand } from "../components/copy_command.tsx";
import { StatusIcon } from "../components/status_icon.tsx";
import { ServiceName } from "../components/service_name.tsx";
import { hostUrl, serviceUrl } from "../routes.ts";
import { formatList, sentence } from "../format/text.ts";
import { formatCount } from "../format/numbers.ts";

/** The card for one problem: its location, age and reason, and the nodes that it blocks. */
export function CauseCard({ cause }: { cause: CauseView }) {
  const { title, since, reason, fix, log, waiting, failed, count, command } = cause;
  const { route, setParams } = useContext(AppContext);
  const to = addressOf(cause);
  const waits = [...new Set(waiting.map(({ node }) => node))];
  const isOpen = route.query.get("cause") === cause.id;
  return (
    <section class={`cause ${cause.isWarning ? "warning" : ""}`} aria-label={title}>
      <StatusIcon state="failed" size={20} isNamed={false} />
      <div>
        <h2>
          {to ? <a data-stop href={to}>{title}</a> : title}
          {since && (
            <small>
              <Age at={since} /> ago
            </small>
          )}
        </h2>
        <p dir="auto">
          {sentence(reason)}
          {waits.length > 0 && (
            <>
              {" "}
              <b>{formatList(waits)}</b> {waits.length === 1 ? "is" : "are"}{" "}
              blocked by this problem.
            </>
          )}
        </p>
        {log.length > 0 && <pre dir="auto">{log.join("\n")}</pre>}
        {fix && <Fix text={fix} />}
        <div class="actions">
          {cause.kind === "instances" && (
            <ActionButton
              isActive={isOpen}
              press={() =>
                setParams({
                  do: isOpen ? undefined : "restart",
                  cause: isOpen ? undefined : cause.id,
                })}
            >
              Restart{count > 1 &&
                ` ${count > failed.length ? "the first " : ""}${
                  formatCount(failed.length, "instance")
                }`}…
            </ActionButton>
          )}
          {to && (
            <a class={`button ${cause.kind === "instances" ? "quiet" : ""}`} href={to}>
              <span>
                View <SubjectName cause={cause} />
              </span>
            </a>
          )}
          {command && <CopyCommand text={command} />}
        </div>
      </div>
    </section>
  );
}

/** Shows each line of a fix separately, and a line that is a command with a copy button. A fix often ends in a command, so it gets no full stop. */
export function Fix({ text }: { text: string }) {
  return (
    <div class="fix">
      {text.split("\n").map((line) => line.trim()).map((line) =>
        line.startsWith("khutulun ")
          ? <CopyCommand key={line} text={line} />
          : <p key={line}>{line}</p>
      )}
    </div>
  );
}

function SubjectName({ cause: { host, failed: [first] } }: { cause: CauseView }) {
  if (host !== undefined || !first) return <>{host}</>;
  return (
    <>
      service <ServiceName serviceRef={first.ref} />
    </>
  );
}

function addressOf({ host, failed: [first] }: CauseView): string | undefined {
  if (host !== undefined) return hostUrl(host);
  return first && serviceUrl(first.ref, { at: first.id });
}
