/** An absence shorter than this does not start a new visit. */
const absenceMs = 30 * 60_000;
const key = "khutulun-visit";

/**
 * The times of the user's visits. They are kept in the browser's local storage, because the agent does not track
 * visits.
 */
export interface Visit {
  readonly lastMs: number;
  /** When the previous visit ended. */
  readonly sinceMs?: number;
}

/** Returns the visit record at `nowMs`: continues the current visit, or starts a new visit after an absence. */
export function visitAt(nowMs: number, before: Visit | undefined): Visit {
  if (before === undefined) return { lastMs: nowMs };
  const isBack = nowMs - before.lastMs > absenceMs;
  const sinceMs = isBack ? before.lastMs : before.sinceMs;
  return { lastMs: nowMs, ...(sinceMs !== undefined && { sinceMs }) };
}

/**
 * Records a visit at `nowMs`, and returns when the previous visit ended. Both times use the agent's clock, as events
 * do.
 */
export function recordVisit(nowMs: number): number | undefined {
  const visit = visitAt(nowMs, read());
  try {
    localStorage.setItem(key, JSON.stringify(visit));
  } catch {
    // Local storage may be disabled. Every visit then counts as the first visit.
  }
  return visit.sinceMs;
}

function read(): Visit | undefined {
  try {
    const stored = JSON.parse(localStorage.getItem(key) ?? "");
    return typeof stored?.lastMs === "number" ? stored : undefined;
  } catch {
    return undefined;
  }
}
