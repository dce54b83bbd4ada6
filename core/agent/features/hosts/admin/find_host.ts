import { didYouMean, fail } from "../../../../base/mod.ts";

export function findHost<Host extends { readonly id: string; readonly name: string }>(
  wanted: string,
  hosts: readonly Host[],
): Host {
  const found = hosts.find(({ id }) => id === wanted) ?? hosts.find(({ name }) => name === wanted);
  if (found) return found;
  fail("AGENT_NO_SUCH_HOST", {
    what: `There is no host "${wanted}"`,
    fix: didYouMean(wanted, hosts.map(({ id }) => id)) ?? "See: khutulun host list",
  });
}
