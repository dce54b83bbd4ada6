/** Commands and other services can name a substituted node, although only its inner nodes have instances. */
import { deepEqual, equal, match, rejects } from "node:assert/strict";
import { readCallers } from "../../core/agent/services/items/find_callers.ts";
import { allAlive } from "../../core/agent/services/state/service_state.ts";
import { hasErrors } from "../../core/base/mod.ts";
import { openStore, type Store } from "../../core/store/mod.ts";
import { ComposeHost } from "../support/cli/compose_host.ts";
import { impactOf, refusalOf } from "../support/cli/impact_host.ts";

const ref = { namespace: "default", service: "mail" };
const profile = `tosca_definitions_version: tosca_2_0
profile: org.example:1.0
imports: [{ profile: org.khutulun:1.1 }]
node_types:
  Store: { capabilities: { mailboxes: Connectable } }
`;
const header = `tosca_definitions_version: tosca_2_0
imports: [{ profile: org.khutulun:1.1 }, { profile: org.example:1.0 }]
service_template:`;

function substitute(node: string, mapping = `mailboxes: [${node}, connectable]`): string {
  return `${header}
  substitution_mappings: { node_type: Store, capabilities: { ${mapping} } }
  node_templates:
    lmtp: { type: Port, properties: { port: 8001 } }
    imap: { type: Port, properties: { port: 8002 } }
    spool: { type: Directory }
    ${node}:
      type: Container
      properties: { image: "example.org/mail:1" }
      requirements:
        - port: lmtp
        - port: imap
        - directory: { node: spool, relationship: { properties: { inside: /mail } } }
  policies:
    - nightly: { type: Backup, targets: [spool], properties: { to: /backup } }`;
}

function mail(directives = "internal, external"): string {
  return `${header}
  node_templates:
    store:
      type: Store
      directives: [substitute]
      capabilities: { mailboxes: { directives: [${directives}] } }`;
}

function client(port: string, relationship = "Connection"): string {
  return `${header}
  node_templates:
    store: { type: Elsewhere, properties: { service: mail, node: store } }
    web:
      type: Container
      properties:
        image: "example.org/web:1"
        environment: { STORE: { $text: [{ $get_attribute: [SELF, RELATIONSHIP, connection, port] }] } }
      requirements:
        - connection:
            node: store
            relationship: { type: ${relationship}, properties: { port_name: ${port} } }`;
}

async function register(cli: ComposeHost, text: string): Promise<void> {
  cli.files["store.yaml"] = text;
  await cli.succeed("template register store.yaml --name store");
}

function storeOf({ host }: ComposeHost): Promise<Store> {
  const writer = { host: "test", boot: "test" };
  return host.clock.run(openStore({ ...host.ports().ports, writer, root: "/state" }));
}

function withMail(test: (cli: ComposeHost) => Promise<void>): Promise<void> {
  return ComposeHost.with(async (cli) => {
    Object.assign(cli.files, { "types.yaml": profile, "mail.yaml": mail() });
    await cli.succeed("profile register types.yaml");
    await register(cli, substitute("imapd"));
    await cli.succeed("service deploy mail mail.yaml");
    await test(cli);
  });
}

Deno.test("a command that names a substituted node is refused with the inner names", () =>
  withMail(async (cli) => {
    match(await refusalOf(cli, "service scale mail store=2", "PLAN_SCALE"), /store\.imapd\b/);
    for (
      const [command, inner = "imapd"] of [
        ["service restart mail store"],
        ["service stop mail store"],
        ["service start mail store"],
        ["service move mail store"],
        ["service logs mail store"],
        ["why mail/store"],
        ["data backup mail store", "spool"],
        ["data restore mail store --empty --confirm", "spool"],
      ]
    ) {
      const { code, stderr } = await cli.run(command);
      equal(code !== 0, true, command);
      match(stderr, new RegExp(`"store" is substituted[^]*store\\.${inner}-0`), command + stderr);
    }
    await rejects(
      cli.host.clock.run(cli.agent.handlers.services.exec(ref, "store", ["true"])),
      ({ problem }) => /store\.imapd-0/.test(problem.fix),
    );
    const { signal } = new AbortController();
    const exported = cli.agent.handlers.data.export(ref, { directory: "store" }, signal);
    await rejects(
      cli.host.clock.run(exported.next()),
      ({ problem }) => /store\.spool-0/.test(problem.fix),
    );
  }));

Deno.test("a stored count of a substituted node does not block later changes", () =>
  withMail(async (cli) => {
    const { clock } = cli.host;
    const store = await storeOf(cli);
    const { generation, spec } = (await clock.run(store.asked(ref).newest()))!;
    await clock.run(store.asked(ref).write({ ...spec, scale: { store: 2 } }, generation));
    await cli.succeed("service update mail");
    await cli.succeed("service restart mail");
    const scale = { store: 2 };
    const again = cli.agent.handlers.services.deploy({ ref, inputs: {}, scale });
    equal(hasErrors((await clock.run(again)).problems), false);
    await cli.succeed("service scale mail store.imapd=0");
    await refusalOf(cli, "service scale mail store=2", "PLAN_SCALE");
  }));

Deno.test("a connection from another service follows the capability mapping", () =>
  withMail(async (cli) => {
    for (const port of ["store.imap", "imap"]) {
      cli.files["web.yaml"] = client(port);
      await cli.succeed("service deploy web web.yaml --timeout 60s");
      match((await cli.succeed("connection list")).stdout, /mail\/store\.imapd-0 .*ready/);
      match(Object.values(cli.host.files()).join(), /STORE=8002/);
    }
    const store = await storeOf(cli);
    const { clout } = (await cli.host.clock.run(store.graph(ref).newest()))!.spec;
    const callers = await cli.host.clock.run(
      readCallers(ref, clout, { store, presence: allAlive }),
    );
    deepEqual(callers.map(({ node }) => node), ["store.imapd"], "the firewall admits the client");
    await refusalOf(cli, "service scale web store=2", "PLAN_SCALE");
    const used = "AGENT_SERVICE_USED";
    match(await refusalOf(cli, "service scale mail store.imapd=0", used), /the server "store"/);
    cli.files["closed.yaml"] = mail("internal");
    await refusalOf(cli, "service deploy mail closed.yaml", used);

    await cli.succeed("service stop mail");
    match((await cli.run("why web")).stdout, /That node is stopped/i);
    await cli.succeed("service start mail");

    await register(cli, substitute("cyrus"));
    const impact = await impactOf(cli, "service update mail");
    deepEqual(impact.filter((each) => each.includes('"web" loses')), []);
    await cli.succeed("service update mail --confirm");
    await cli.host.clock.advance(30_000);
    match((await cli.succeed("connection list")).stdout, /mail\/store\.cyrus-0 .*ready/);
  }));

Deno.test("the plan reports a substituted node that a connection cannot use", () =>
  withMail(async (cli) => {
    const planOf = async (text: string): Promise<string> => {
      cli.files["web.yaml"] = text;
      const { stdout, stderr } = await cli.run("service plan web web.yaml");
      return stdout + stderr;
    };
    match(await planOf(client("imap", "Trusted")), /mutual TLS[^]*store\.imapd/i);
    await register(cli, substitute("imapd", ""));
    await cli.succeed("service update mail");
    match(await planOf(client("imap")), /maps no open capability/);
  }));
