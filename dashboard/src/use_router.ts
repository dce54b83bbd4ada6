import { useEffect, useMemo, useState } from "preact/hooks";
import type { AppState } from "./app_context.ts";
import { parseRoute, withQuery } from "./routes.ts";

/** Client-side routing: tracks the browser's URL, and handles internal links without a page load. */
export function useRouter(): Pick<AppState, "route" | "navigate" | "setParams"> {
  const [address, setAddress] = useState(location.pathname + location.search);
  useEffect(() => {
    const back = () => setAddress(location.pathname + location.search);
    const click = (event: MouseEvent) => {
      const link = event.target instanceof Element && event.target.closest("a");
      const isInternal = link && link.origin === location.origin && link.target === "";
      if (!isInternal || event.ctrlKey || event.metaKey || event.shiftKey || event.button !== 0) {
        return;
      }
      event.preventDefault();
      navigate(link.pathname + link.search);
    };
    addEventListener("popstate", back);
    addEventListener("click", click);
    return () => {
      removeEventListener("popstate", back);
      removeEventListener("click", click);
    };
  }, []);
  const route = useMemo(() => parseRoute(address), [address]);
  const navigate = (to: string) => {
    const isOther = parseRoute(to).path !== location.pathname;
    if (to !== location.pathname + location.search) history.pushState(null, "", to);
    setAddress(to);
    if (isOther) scrollTo(0, 0);
  };
  return {
    route,
    navigate,
    setParams(chosen, isTyped = false) {
      const to = withQuery(location.pathname, new URLSearchParams(location.search), chosen);
      history[isTyped ? "replaceState" : "pushState"](null, "", to);
      setAddress(to);
    },
  };
}
