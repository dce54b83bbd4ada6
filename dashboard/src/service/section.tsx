import type { ComponentChildren } from "preact";
import type { ApiError } from "../api/request.ts";

/** A titled table of the service page. It is hidden if it has nothing to say. The first cell of a row is its header. */
export function TableSection({ title, columns, rows, error, children }: {
  title: string;
  columns: readonly string[];
  rows: readonly (readonly ComponentChildren[])[];
  error: ApiError | undefined;
  children?: ComponentChildren;
}) {
  if (rows.length === 0 && !error && !children) return null;
  return (
    <section class="section listing" aria-label={title}>
      <h2>{title}</h2>
      {error && <p class="failure">Cannot load this section: {error.message}</p>}
      {rows.length > 0 && (
        <div class="scroller" tabIndex={0}>
          <table>
            <thead>
              <tr>{columns.map((each) => <th key={each} scope="col">{each}</th>)}</tr>
            </thead>
            <tbody>
              {rows.map(([first, ...cells], row) => (
                <tr key={row}>
                  <th scope="row">{first}</th>
                  {cells.map((each, at) => <td key={at} dir="auto">{each ?? "–"}</td>)}
                </tr>
              ))}
            </tbody>
          </table>
        </div>
      )}
      {children}
    </section>
  );
}
