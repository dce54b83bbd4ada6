import { useEffect, useState } from "preact/hooks";
import { whileVisible } from "../agent/while_seen.ts";
import type { ServiceRef } from "../forms.ts";
import { type LoggedLine, tailLog } from "./log_tail.ts";

/**
 * Streams the log of one instance or all instances. Streams only while the tab is visible, because a browser has few
 * connections.
 */
export function useLog(serviceRef: ServiceRef, instance: string | undefined): readonly LoggedLine[] {
  const [lines, setLines] = useState<readonly LoggedLine[]>([]);
  useEffect(() => {
    setLines([]);
    return whileVisible(() => tailLog(serviceRef, instance, setLines));
  }, [serviceRef.namespace, serviceRef.service, instance]);
  return lines;
}
