import type { RefObject } from "preact";
import { useContext, useEffect, useState } from "preact/hooks";
import { SearchBox } from "./search/search_box.tsx";
import { AppContext } from "./app_context.ts";
import { ServiceName } from "./components/service_name.tsx";
import { formatTimeWithSeconds } from "./format/times.ts";

/** The navigation bar: breadcrumb, search box and connection status. */
export function Nav({ searchInput }: { searchInput: RefObject<HTMLInputElement | null> }) {
  const { board, route, isLive } = useContext(AppContext);
  const isWall = route.page === "wall";
  return (
    <nav aria-label="Cluster">
      <a class="brand" href={isWall ? "/wall" : "/"}>
        <img src="/mark.svg" alt="" width="22" height="22" />
        <span class="node">{board?.cluster.name ?? "Khutulun"}</span>
      </a>
      {(route.ref || route.host) && (
        <>
          <span class="separator" aria-hidden="true">/</span>
          <span class="here">
            {route.ref ? <ServiceName serviceRef={route.ref} /> : route.host}
          </span>
        </>
      )}
      {isWall ? <Clock /> : <SearchBox box={searchInput} />}
      <span class={`pulse ${isLive ? "" : "lost"}`}>
        <span>{isLive ? "Live" : "Disconnected"}</span>
      </span>
    </nav>
  );
}

/** A ticking clock for the wall display, so that viewers can see that the page is not frozen. */
function Clock() {
  const [nowMs, setNow] = useState(Date.now());
  useEffect(() => {
    const timer = setInterval(() => setNow(Date.now()), 1000);
    return () => clearInterval(timer);
  }, []);
  return <time class="clock">{formatTimeWithSeconds(nowMs)}</time>;
}
