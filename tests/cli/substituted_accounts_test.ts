/** An `Account` and its client may be on different sides of a substitution. */
import { deepEqual } from "node:assert/strict";
import { ComposeHost } from "../support/cli/compose_host.ts";
import { accountServer } from "../support/fixtures/account_server.ts";

const profile = `tosca_definitions_version: tosca_2_0
profile: org.example:1.0
imports: [{ profile: org.khutulun:1.1 }]
node_types:
  Database: { capabilities: { connectable: Connectable } }
  Application:
    requirements: [{ connection: { capability: Connectable, relationship: Connection, count_range: [1, 1] } }]
`;
const header = `tosca_definitions_version: tosca_2_0
imports: [{ profile: org.khutulun:1.1 }, { profile: org.example:1.0 }]
service_template:`;
const account = "{ type: Account, properties: { service: db, name: shop, variable: URL } }";
const container = 'type: Container, properties: { image: "example.org/web:1" }';
const substitutes = {
  database: `${header}
  substitution_mappings: { node_type: Database, capabilities: { connectable: [account, connectable] } }
  node_templates: { account: ${account} }`,
  application: `${header}
  substitution_mappings: { node_type: Application, requirements: [{ connection: [main, connection] }] }
  node_templates: { main: { ${container} } }`,
};
const abstractDatabase = "{ type: Database, directives: [substitute] }";
const abstractClient = "type: Application, directives: [substitute]";

for (
  const [inside, database, client] of [
    ["the account", abstractDatabase, container],
    ["the client", account, abstractClient],
    ["each of them", abstractDatabase, abstractClient],
  ]
) {
  Deno.test(`a client gets its account's URL if ${inside} is in a substituting template`, () =>
    ComposeHost.with(async (it) => {
      Object.assign(it.files, { "db.yaml": accountServer, "types.yaml": profile, pw: "sesame" });
      await it.succeed("secret set pw --file pw");
      await it.succeed("service deploy db db.yaml");
      await it.succeed("profile register types.yaml");
      for (const [name, text] of Object.entries(substitutes)) {
        it.files[`${name}.yaml`] = text;
        await it.succeed(`template register ${name}.yaml --name ${name}`);
      }
      it.files["shop.yaml"] = `${header}
  node_templates:
    db: ${database}
    web: { ${client}, requirements: [{ connection: db }] }`;
      await it.succeed("service deploy shop shop.yaml");
      const values = Object.entries(it.host.files())
        .filter(([path]) => path.endsWith("/values.env"))
        .map(([, text]) => text.trim());
      deepEqual(values, ['URL="sql://shop:sesame@10.0.0.1:5432/one"']);
    }));
}
