import { useContext } from "preact/hooks";
import { formatMemory } from "../../../core/base/mod.ts";
import { useQuery } from "../api/use_query.ts";
import { UsageBars } from "../overview/usage_bars.tsx";
import type { DoctorFinding, HostDetail } from "../api/types.ts";
import { AppContext } from "../app_context.ts";
import { CopyCommand } from "../components/copy_command.tsx";
import { StatusIcon } from "../components/status_icon.tsx";
import { command, sentence } from "../format/text.ts";
import { Facts } from "./host_facts.tsx";

/** The sidebar of the host page: resource usage, system information, labels and the results of `khutulun doctor`. */
export function HostDetails({ host }: { host: HostDetail }) {
  const { board } = useContext(AppContext);
  const isConnectedHost = board?.agent.host === host.name;
  return (
    <aside class="details" aria-label={`Details of ${host.name}`}>
      <h2 class="visually-hidden">Details of {host.name}</h2>
      {host.load && host.liveness === "alive" && (
        <>
          <h3>Resource usage</h3>
          <UsageBars usage={host.load} />
        </>
      )}
      <h3>System</h3>
      <Facts
        facts={{
          ...systemFacts(host),
          agent: `${host.version}, ${host.mode === "system" ? "system mode" : "user mode"}`,
        }}
      />
      {Object.keys(host.labels).length > 0 && (
        <>
          <h3>Labels</h3>
          <Facts facts={host.labels} />
        </>
      )}
      <h3>Diagnostics</h3>
      {isConnectedHost ? <Doctor /> : (
        <p class="why">
          {host.liveness === "alive"
            ? "Run khutulun doctor on this host to see its diagnostics."
            : "This host's agent is unreachable."}
        </p>
      )}
      <h3>CLI commands</h3>
      <div class="commands">
        <CopyCommand text={command("host", "show", host.name)} />
        {!isConnectedHost && host.liveness === "alive" && (
          <CopyCommand text={`ssh ${host.address} khutulun doctor`} />
        )}
      </div>
    </aside>
  );
}

function systemFacts({ facts }: HostDetail): Record<string, string> {
  const { cpus, memoryBytes, architecture, kernel, distribution, distributionVersion } = facts;
  const system = [distribution, distributionVersion].filter((each) => typeof each === "string");
  return Object.fromEntries(
    [
      ["cpus", cpus],
      ["memory", typeof memoryBytes === "number" ? formatMemory(memoryBytes) : undefined],
      ["os", system.join(" ") || undefined],
      ["kernel", kernel],
      ["arch", architecture],
    ].flatMap(([name, value]) =>
      value === undefined || value === null ? [] : [[name, String(value)]]
    ),
  );
}

/**
 * Lists the failed checks and warnings of `khutulun doctor` on the connected agent's host, or counts the checks if all
 * pass.
 */
function Doctor() {
  const isLimited = useContext(AppContext).board?.context?.namespaces !== undefined;
  const { value } = useQuery<DoctorFinding[]>(isLimited ? undefined : "/v1/doctor", {
    refetchOn: () => false,
  });
  if (isLimited) return <p class="why">Diagnostics need a context for the whole cluster.</p>;
  if (!value) return <p class="why" aria-busy="true">Running checks…</p>;
  const found = value.filter(({ status }) => status === "failed" || status === "warning");
  if (found.length === 0) return <p class="why">All {value.length} checks passed.</p>;
  return (
    <ul class="findings">
      {found.map(({ check, status, message, fix }) => (
        <li key={check}>
          <StatusIcon state={status === "failed" ? "failed" : "waits"} />
          <p dir="auto">{sentence(message)} {fix && <span>{fix}</span>}</p>
        </li>
      ))}
    </ul>
  );
}
