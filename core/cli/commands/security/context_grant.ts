/** The role and the namespaces that `context create` requests. */
import {
  contextNamespacesMax,
  type ContextRole,
  fail,
  type Grant,
  isLimitable,
} from "../../../base/mod.ts";

export interface GrantFlags {
  readonly role?: ContextRole;
  readonly namespace?: readonly string[];
  readonly readOnly?: boolean;
}

export function grantOf({ readOnly, namespace = [], ...flags }: GrantFlags): Grant {
  const role = flags.role ?? (readOnly ? "reader" : "admin");
  if (readOnly && role !== "reader") {
    fail("CLI_USAGE", {
      what: `Cannot use --read-only and --role ${role} together`,
      why: "--read-only means --role reader",
      fix: "Use only one of these options",
    });
  }
  const namespaces = [...new Set(namespace)].sort();
  if (namespaces.length === 0) return { role };
  if (!isLimitable(role)) {
    fail("CLI_USAGE", {
      what: `Cannot limit the role "${role}" to namespaces`,
      why: "The roles admin and reader always cover the whole cluster",
      fix: "Use --role viewer, --role operator, --role deployer or --role metrics",
    });
  }
  if (namespaces.length > contextNamespacesMax) {
    fail("CLI_USAGE", {
      what: `Cannot limit a context to ${namespaces.length} namespaces`,
      why: `A context has at most ${contextNamespacesMax} namespaces`,
      fix: "Create several contexts",
    });
  }
  return { role, namespaces };
}
