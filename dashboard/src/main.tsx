/**
 * The entry point of the dashboard, a single-page Preact app with three pages: home, service and host.
 *
 * - `app.tsx` fetches the data that all pages share.
 * - Each page fetches its own data (`api/use_query.ts`), and refetches after relevant events (`api/cluster_events.ts`).
 * - The current page and selection are stored in the URL (`routes.ts`).
 * - Every change goes through one panel that shows the plan first (`change/panel.tsx`).
 *
 * User-supplied text is always rendered as text nodes, never as HTML.
 */
import { render } from "preact";
import { App } from "./app.tsx";

render(<App />, document.getElementById("app")!);
