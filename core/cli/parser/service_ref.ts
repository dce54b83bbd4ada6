import { defaultNamespace, fail, isDnsLabel, type ServiceRef } from "../../base/mod.ts";

/** Parses a service reference: `NAME` or `NAMESPACE/NAME`. `namespace` is the value of `--namespace`. */
export function parseRef(text: string, namespace: string | undefined): ServiceRef {
  const [first, second, ...rest] = text.split("/");
  const ref = second === undefined
    ? { namespace: namespace ?? defaultNamespace, service: first }
    : { namespace: first, service: second };
  const isNamed = isDnsLabel(ref.namespace) && isDnsLabel(ref.service);
  const isTwice = second !== undefined && namespace !== undefined && namespace !== first;
  if (rest.length > 0 || !isNamed || isTwice) {
    fail("CLI_USAGE", {
      what: isTwice
        ? `The namespaces of "${text}" and --namespace ${namespace} differ`
        : `Invalid service name "${text}"`,
      why: "A name has lower-case letters, digits and dashes; a namespace goes before a slash",
      fix: `Use a name such as "shop" or "team-a/shop"`,
    });
  }
  return ref;
}

/** Returns the namespace and service filter for a list request. */
export function listScope(
  flags: { readonly namespace?: string },
  service: string | undefined,
): { namespace?: string; service?: string } {
  return service === undefined
    ? { namespace: flags.namespace }
    : parseRef(service, flags.namespace);
}
