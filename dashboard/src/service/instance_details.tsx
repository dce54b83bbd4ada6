import { useContext } from "preact/hooks";
import { formatServiceRef } from "../../../core/base/mod.ts";
import type { ConnectionView, InstanceView } from "../api/types.ts";
import { AppContext } from "../app_context.ts";
import { Age } from "../components/age.tsx";
import { CopyCommand } from "../components/copy_command.tsx";
import { StatusIcon } from "../components/status_icon.tsx";
import { hostUrl } from "../routes.ts";
import { command } from "../format/text.ts";
import { InstanceFacts } from "./facts.tsx";
import { LogLines } from "./log_lines.tsx";
import { useLog } from "./use_log.ts";
import { StatusExplanation } from "./status_explanation.tsx";

/** The number of log lines in the sidebar. The full-width log view shows all buffered lines. */
const linesShown = 200;

/** The sidebar for the selected instance: its status, logs, attributes and related CLI commands. */
export function InstanceDetails({ instance, port, dependencies, isFirst }: {
  instance: InstanceView;
  port: string | undefined;
  dependencies: readonly ConnectionView[];
  /** Whether the sidebar comes before the graph on a phone, because the instance was selected or is unhealthy. */
  isFirst: boolean;
}) {
  const { offers } = useContext(AppContext);
  const name = formatServiceRef(instance.ref);
  // Connections, port and logs belong to the instance on its new host, so hide them for the leftover on the old host.
  const hasMoved = instance.state === "moved";
  return (
    <aside class={`details ${isFirst ? "first" : ""}`} aria-label={instance.id}>
      <h2>
        <StatusIcon state={instance.state} size={16} />
        <span class="node" title={instance.id}>{instance.id}</span>
        <small>
          {instance.state === "ready" ? "ready" : instance.phase} {instance.since && (
            <>
              for <Age at={instance.since} />
            </>
          )}
        </small>
      </h2>
      <StatusExplanation instance={instance} port={port} dependencies={dependencies} />
      {!hasMoved && <RecentLogs instance={instance} />}
      {instance.host && (
        <>
          <h3>
            Details on host <a href={hostUrl(instance.host)}>{instance.host}</a>
          </h3>
          <InstanceFacts
            instance={instance}
            port={hasMoved ? undefined : port}
            dependencies={hasMoved ? [] : dependencies}
          />
        </>
      )}
      {!hasMoved && (
        <>
          <h3>CLI commands</h3>
          <div class="commands">
            <CopyCommand text={command("service", "logs", name, instance.id, "-f")} />
            {offers("deployer", instance.ref.namespace) && (
              <CopyCommand
                text={command(
                  "service",
                  "exec",
                  "-it",
                  ...instance.isJob ? ["--one-off"] : [],
                  name,
                  instance.id,
                  "--",
                  "sh",
                )}
              />
            )}
          </div>
        </>
      )}
    </aside>
  );
}

function RecentLogs({ instance }: { instance: InstanceView }) {
  const { setParams } = useContext(AppContext);
  const lines = useLog(instance.ref, instance.id);
  return (
    <>
      <h3>
        Logs
        <button
          type="button"
          class="link"
          data-hotkey="l"
          onClick={() => setParams({ log: "one", at: instance.id })}
        >
          Expand
        </button>
      </h3>
      <LogLines lines={lines.slice(-linesShown)} none="No logs yet." />
    </>
  );
}
