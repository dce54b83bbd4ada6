import { useContext, useEffect, useMemo, useRef, useState } from "preact/hooks";
import { setAgentClock } from "./api/agent_clock.ts";
import { ClusterEvents } from "./api/cluster_events.ts";
import { type Query, statusPollMs, useQuery } from "./api/use_query.ts";
import { StatusBanners } from "./status_banners.tsx";
import type { ClusterOverview } from "./api/types.ts";
import { AppContext, type AppState } from "./app_context.ts";
import { HomePage } from "./home/home_page.tsx";
import { HostPage } from "./host/host_page.tsx";
import { ShortcutsDialog } from "./shortcuts/shortcuts_dialog.tsx";
import { handleShortcut } from "./shortcuts/shortcuts.ts";
import { hasRole } from "./permissions.ts";
import { Nav } from "./nav.tsx";
import { ErrorPage } from "./components/error_page.tsx";
import { Problems } from "./components/problems.tsx";
import { ServicePage } from "./service/service_page.tsx";
import { titleOf } from "./title.ts";
import { useConnection } from "./api/use_connection.ts";
import { useRouter } from "./use_router.ts";

/** The root component. Fetches the data that all pages share. */
export function App() {
  const events = useMemo(() => new ClusterEvents(), []);
  return (
    <AppContext.Provider value={{ events } as AppState}>
      <Layout events={events} />
    </AppContext.Provider>
  );
}

function Layout({ events }: { events: ClusterEvents }) {
  const { route, navigate, setParams } = useRouter();
  const boardQuery = useQuery<ClusterOverview>("/v1/board", { pollMs: statusPollMs });
  const board = boardQuery.value;
  const connection = useConnection(events);
  const searchInput = useRef<HTMLInputElement>(null);
  const [isHelpOpen, setHelpOpen] = useState(false);
  useMemo(() => board && setAgentClock(board.at), [board]);
  useReloadOnUpgrade(board, route.query.has("do"));
  useEffect(() => {
    const press = (event: KeyboardEvent) =>
      handleShortcut(event, {
        find: () => searchInput.current?.focus(),
        home: () => navigate("/"),
        help: () => setHelpOpen(true),
      });
    addEventListener("keydown", press);
    return () => removeEventListener("keydown", press);
  }, []);
  useEffect(() => {
    document.title = titleOf(route, board);
  }, [route, board]);
  const isWall = route.page === "wall";
  document.body.classList.toggle("stale", !connection.isLive);
  document.body.classList.toggle("on-wall", isWall);
  const frame: AppState = {
    ...{ events, route, navigate, setParams },
    ...board && { board },
    isLive: connection.isLive,
    offers: (role, namespace) => board !== undefined && !isWall && hasRole(board, role, namespace),
    canAct: connection.isLive && !board?.isolated,
  };
  return (
    <AppContext.Provider value={frame}>
      <Nav searchInput={searchInput} />
      <StatusBanners connection={connection} isolated={board?.isolated} />
      <main>
        <Page boardQuery={boardQuery} />
      </main>
      {isHelpOpen && <ShortcutsDialog close={() => setHelpOpen(false)} />}
    </AppContext.Provider>
  );
}

function Page({ boardQuery: { value: board, error } }: { boardQuery: Query<ClusterOverview> }) {
  const { route: { page, ref, host, path } } = useContext(AppContext);
  useFocusOnNavigation(path, board !== undefined);
  if (!board) {
    return (
      <div class="page empty" aria-busy={!error}>
        {error && (
          <>
            <h1>Cannot load the dashboard</h1>
            <Problems problems={error.problems} />
          </>
        )}
      </div>
    );
  }
  if (ref) return <ServicePage key={path} serviceRef={ref} />;
  if (host) return <HostPage key={path} name={host} />;
  return page === "unknown" ? <ErrorPage what="page" name={path} /> : <HomePage board={board} />;
}

/**
 * After navigation within the dashboard, focuses the page heading for screen readers. The initial page load keeps the
 * browser's default focus.
 */
function useFocusOnNavigation(path: string, isLoaded: boolean): void {
  const before = useRef(path);
  useEffect(() => {
    if (!isLoaded || before.current === path) return;
    before.current = path;
    document.querySelector<HTMLElement>("h1")?.focus({ preventScroll: true });
  }, [path, isLoaded]);
}

/**
 * Reloads the page when the agent's version changes, because the dashboard must match its agent. Waits while a change
 * panel is open.
 */
function useReloadOnUpgrade(board: ClusterOverview | undefined, isBusy: boolean): void {
  const version = useRef<string>(undefined);
  useEffect(() => {
    if (!board) return;
    version.current ??= board.agent.version;
    if (version.current !== board.agent.version && !isBusy) location.reload();
  }, [board, isBusy]);
}
