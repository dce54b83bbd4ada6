import type { HostDetail } from "../api/types.ts";
import { formatCount } from "../format/numbers.ts";

const shownMax = 12;

/** The ports and paths that are reserved on a host, with the instance that holds each reservation. */
export function Claims({ host }: { host: HostDetail }) {
  // The addresses and subnets of container networks would push the ports out of the list.
  const claims = host.claims.filter(({ claim }) => !claim.startsWith("network-"));
  if (claims.length === 0) return null;
  const row = ({ claim, holder }: HostDetail["claims"][number]) => (
    <tr key={claim}>
      <th scope="row">
        <code>{claim}</code>
      </th>
      <td>{holder}</td>
    </tr>
  );
  const rest = claims.slice(shownMax);
  return (
    <section class="section">
      <h2>Reserved ports and paths</h2>
      <table class="claims">
        <tbody>{claims.slice(0, shownMax).map(row)}</tbody>
      </table>
      {rest.length > 0 && (
        <details>
          <summary>and {formatCount(rest.length, "more", "more")}</summary>
          <table class="claims">
            <tbody>{rest.map(row)}</tbody>
          </table>
        </details>
      )}
    </section>
  );
}
