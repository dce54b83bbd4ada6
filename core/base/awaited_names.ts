/**
 * Filters the ids that an item waits for, for display. The id of a relationship to a replica ends in the replica's id
 * (`balancer-0.connection.0.web-1`), and is omitted if the replica is listed too.
 */
export function awaitedNames(ids: readonly string[]): string[] {
  const known = new Set(ids);
  return ids.filter((id) => {
    for (let dot = id.indexOf("."); dot >= 0; dot = id.indexOf(".", dot + 1)) {
      if (known.has(id.slice(dot + 1))) return false;
    }
    return true;
  });
}
