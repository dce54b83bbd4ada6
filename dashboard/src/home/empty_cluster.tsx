import type { ClusterOverview } from "../api/types.ts";
import { CopyCommand } from "../components/copy_command.tsx";
import { spellNumber } from "../format/numbers.ts";

/** The empty state of a new cluster, with the commands to get started. */
export function EmptyCluster({ hosts }: { hosts: ClusterOverview["hosts"] }) {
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
