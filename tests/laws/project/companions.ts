/** Deploys what a case needs beside its own service: secrets, a front and another service. */
import { grantOptions } from "../cases/confinement.ts";
import type { Case, Nodes } from "../cases/model.ts";
import { hosts, sitesOf } from "../cases/queries.ts";
import { secrets } from "../cases/values.ts";
import type { Session } from "../checks/session.ts";
import type { Existing } from "../world.ts";
import { formatYaml } from "./tosca.ts";

export const stockRole = "stock";

const version = { tosca_definitions_version: "tosca_2_0" };
const builtIn = { profile: "org.khutulun:1.1" };
const stockProfile = { profile: "org.laws.stock:1.0" };
const capabilities = { connectable: { directives: ["internal", "external"] } };
const witness = {
  type: "Process",
  properties: { command: ["witness", stockRole, "0", "tcp:http={{PORT}}"], auto_environment: true },
  requirements: [{ port: "http" }],
};
const check = { type: "HealthCheck", targets: ["server"], properties: { path: "/" } };

/** The service that `Elsewhere` and `Account` nodes refer to. */
const stockText = formatYaml({
  ...version,
  imports: [builtIn],
  service_template: {
    node_templates: {
      http: { type: "Port" },
      server: { ...witness, capabilities },
    },
    policies: [{ check }, {
      accounts: {
        type: "Offer",
        targets: ["server"],
        properties: {
          url: "http://{name}:{password}@{endpoint}/",
          passwords: { reader: "token-a" },
        },
      },
    }],
  },
});

/** The service `facade`, whose server is substituted. The `Elsewhere` nodes of a substituted case refer to it. */
const facadeFiles = {
  "profile.yaml": formatYaml({
    ...version,
    ...stockProfile,
    imports: [builtIn],
    node_types: { Stock: { capabilities: { connectable: "Connectable" } } },
  }),
  "inner.yaml": formatYaml({
    ...version,
    imports: [builtIn, stockProfile],
    service_template: {
      substitution_mappings: {
        node_type: "Stock",
        capabilities: { connectable: ["server", "connectable"] },
      },
      node_templates: { http: { type: "Port" }, server: witness },
      policies: [{ check }],
    },
  }),
  "service.yaml": formatYaml({
    ...version,
    imports: [stockProfile],
    service_template: {
      node_templates: { server: { type: "Stock", directives: ["substitute"], capabilities } },
    },
  }),
};

/** `versions` are all versions of the case's service. A world keeps its companions from one case to the next. */
export async function prepareCompanions(
  session: Session,
  { packaging }: Case,
  versions: readonly Nodes[],
): Promise<void> {
  const { world, namespace } = session;
  const nodes = versions.flatMap((each) => Object.values(each));
  const once = async (key: string, prepare: () => Promise<unknown>): Promise<void> => {
    if (!world.prepared.has(key)) await prepare();
    world.prepared.add(key);
  };
  await once("labels", async () => {
    await session.writeFolder("common", {
      ...secrets,
      "stock.yaml": stockText,
    });
    for (const host of hosts) {
      await session.succeed(["host", "label", host, `zone=${host === hosts[0] ? "a" : "b"}`]);
    }
  });
  if (packaging.isConfined) {
    await once(
      "confinement",
      () => session.succeed(["namespace", "confine", namespace!, ...grantOptions]),
    );
  }
  for (const name of Object.keys(secrets)) {
    if (!JSON.stringify(nodes).match(`"${name}"|Account|Elsewhere`)) continue;
    await once(
      `${namespace} ${name}`,
      () => session.succeed(session.scoped("secret", "set", name, "--file", `common/${name}`)),
    );
  }
  if (nodes.some(({ policies }) => policies.Control)) {
    await once(
      `${namespace} template`,
      () =>
        session.succeed(
          session.scoped("template", "register", "common/stock.yaml", "--name", "stock"),
        ),
    );
  }
  if (nodes.some(({ type }) => type === "Elsewhere" || type === "Account")) {
    await once(
      `${namespace} stock`,
      () => session.succeed(session.scoped("service", "deploy", "stock", "common/stock.yaml")),
    );
  }
  if (packaging.isSubstituted && nodes.some(({ type }) => type === "Elsewhere")) {
    await once(`${namespace} facade`, async () => {
      await session.writeFolder("facade", facadeFiles);
      await session.succeed(session.scoped("profile", "register", "facade/profile.yaml"));
      await session.succeed(
        session.scoped("template", "register", "facade/inner.yaml", "--name", "facade"),
      );
      await session.succeed(session.scoped("service", "deploy", "facade", "facade/service.yaml"));
    });
  }
  if (nodes.some((node) => sitesOf(node).length > 0)) {
    await once("front", async () => {
      await session.writeFolder("front", world.front.files);
      await session.succeed(["service", "deploy", "front", world.front.template]);
    });
  }
}

/** Returns the programs that `Unit` nodes adopt, and the programs that nodes replace. */
export function existingOf(nodes: Nodes): Existing[] {
  return Object.entries(nodes).flatMap(
    ([id, { properties: { unit, container, replaces } }]): Existing[] => {
      if (replaces) return [{ kind: "unit", name: String(replaces), role: `old-${id}`, hosts }];
      if (!unit && !container) return [];
      const name = String(unit ?? container);
      return [{
        kind: unit ? "unit" : "container",
        name,
        role: `own-${id}`,
        hosts: hosts.slice(0, 1),
      }];
    },
  );
}
