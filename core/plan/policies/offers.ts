/** `Offer` policies, and the `Account` nodes with which other services use them. */
import { type Clout, hasType, Nesting, type Vertex } from "../../clout/mod.ts";

export interface OfferedAccount {
  readonly name: string;
  readonly node: string;
  /** Has the placeholders `{password}` and `{endpoint}`. */
  readonly url: string;
  readonly secret?: string;
  /** The node that creates the account. */
  readonly createdBy?: string;
  /** The other namespaces that may use the account. */
  readonly grants: readonly string[];
}

export function offeredAccounts(clout: Clout | undefined): OfferedAccount[] {
  const offers =
    clout?.service.policies.filter((each) => hasType(each, "org.khutulun:1.1::Offer")) ?? [];
  return offers.flatMap(({ name, properties, targets: [node] }) => {
    // In a substituting template, the default account has both the policy's qualified name and its local name.
    const local = name.slice(new Nesting(clout!).prefixOf(name).length);
    const isUnique = !offers.some((each) =>
      each.name !== name && `.${each.name}`.endsWith(`.${local}`)
    );
    const names = isUnique ? [name, local] : [name];
    const [url, passwords = new Map(names.map((each) => [each, undefined])), grants] = [
      "url",
      "passwords",
      "grants",
    ]
      .map((key) => properties.get(key) ?? undefined);
    if (node === undefined || typeof url !== "string" || !(passwords instanceof Map)) return [];
    const createdBy = properties.get("created_by");
    return [...passwords].map(([account, secret]) => {
      const namespaces = grants instanceof Map ? grants.get(account) : undefined;
      return {
        name: account,
        node,
        url: url.replaceAll("{name}", encodeURIComponent(account)),
        ...(typeof secret === "string" && url.includes("{password}") && { secret }),
        ...(typeof createdBy === "string" && { createdBy }),
        grants: Array.isArray(namespaces)
          ? namespaces.filter((each) => typeof each === "string" && /^[a-z\d-]+$/.test(each))
          : [],
      };
    });
  });
}

/** Returns the other namespaces whose services may connect to this service. */
export function grantedNamespaces(clout: Clout): string[] {
  return [...new Set(offeredAccounts(clout).flatMap(({ grants }) => grants))];
}

/** Returns `undefined` unless the vertex is an `Account`. */
export function accountNameOf(vertex: Vertex): string | undefined {
  return hasType(vertex, "org.khutulun:1.1::Account")
    ? String(vertex.properties.get("name"))
    : undefined;
}

/** Whether a placeholder node in another namespace may connect to the service with the graph `offering`. */
export function isGranted(
  offering: Clout | undefined,
  placeholder: Vertex,
  namespace: string,
): boolean {
  return offeredAccounts(offering).some(({ name, node, grants }) =>
    name === accountNameOf(placeholder) && node === placeholder.properties.get("node") &&
    grants.includes(namespace)
  );
}
