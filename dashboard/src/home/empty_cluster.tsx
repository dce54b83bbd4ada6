import { useContext } from "preact/hooks";
import type { ClusterOverview } from "../api/types.ts";
import { AppContext } from "../app_context.ts";
import { CopyCommand } from "../components/copy_command.tsx";
import { spellNumber } from "../format/numbers.ts";

/** The empty state of a new cluster, with the commands to get started. */
export function EmptyCluster({ hosts }: { hosts: ClusterOverview["hosts"] }) {
  const { context } = useContext(AppContext).board ?? {};
  if (context) {
    return (
      <div class="page empty">
        <h1>No services yet</h1>
        {context.namespaces && <p>This context shows only {context.namespaces.join(", ")}.</p>}
      </div>
    );
  }
  const isOne = hosts.length === 1;
  return (
    <div class="page empty">
      <h1>No services yet</h1>
      <p>
        {spellNumber(hosts.length)} {isOne ? "host is" : "hosts are"}{" "}
        ready. Deploy your first service:
      </p>
      <CopyCommand text="khutulun service deploy hello examples/hello-world" />
      <p>Or create a join token to add a host:</p>
      <CopyCommand text="khutulun cluster token create" />
    </div>
  );
}
