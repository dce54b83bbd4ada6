/** `Replication` policies, which declare that the instances of a directory are copies of each other. */
import { type Message, suggest } from "../../base/mod.ts";
import { type Clout, hasType } from "../../clout/mod.ts";
import type { Instance } from "../instances/instance.ts";

export interface Copies {
  readonly node: string;
  readonly total: number;
  /** The number of copies on hosts that are up. */
  readonly remaining: number;
  readonly quorum: number;
  readonly recovery?: string;
}

/** Counts the copies of the directory instance `id`. Returns `undefined` if the directory is not replicated. */
export function copiesOf(
  { clout, instances }: { readonly clout: Clout; readonly instances: readonly Instance[] },
  id: string,
  isDown: (host: string) => boolean,
): Copies | undefined {
  const nodeOf = (instance?: Instance): string =>
    clout.vertexes.get(instance?.vertex ?? "")?.name ?? "";
  const policies = clout.service.policies.filter((each) =>
    hasType(each, "org.khutulun:1.1::Replication")
  );
  if (policies.length === 0) return undefined;
  const node = nodeOf(instances.find((each) => each.id === id));
  const properties = policies.find(({ targets }) => targets.includes(node))?.properties;
  if (properties === undefined) return undefined;
  const all = instances.filter((each) => each.want !== "absent" && nodeOf(each) === node);
  const recovery = properties.get("recovery");
  return {
    node,
    total: all.length,
    remaining: all.filter(({ host }) => !isDown(host)).length,
    quorum: Number(properties.get("quorum")),
    ...(typeof recovery === "string" && { recovery }),
  };
}

export function describeCopies({ node, total, remaining, quorum }: Copies): string {
  const count = `${remaining} of ${total} copies of "${node}" ${
    remaining === 1 ? "remains" : "remain"
  }`;
  return `${count}, ${remaining >= quorum ? "which is enough" : `but the service needs ${quorum}`}`;
}

/** Returns the commands that replace a lost copy, or `undefined` if the remaining copies cannot do that. */
export function replacementCommands(
  { remaining, quorum, recovery }: Copies,
  service: string,
  id: string,
  host = "HOST",
): Message[] | undefined {
  const replace = suggest(`data restore ${service} ${id} --empty --to ${host} --confirm --no-wait`);
  if (remaining >= quorum) return [replace];
  return remaining > 0 && recovery
    ? [suggest(`service run ${service} ${recovery}`), replace]
    : undefined;
}
