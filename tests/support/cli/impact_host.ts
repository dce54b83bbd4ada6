/** A simulated host for the tests of the impact, with a front and helpers that read plans. */
import { equal } from "node:assert/strict";
import type { ImpactEntry } from "../../../core/plan/mod.ts";
import { withAccountServer } from "./account_host.ts";
import type { ComposeHost } from "./compose_host.ts";

const front = `tosca_definitions_version: tosca_2_0
imports: [{ profile: org.khutulun:1.1 }]
service_template:
  inputs:
    address: { type: string, default: "" }
    trusted_proxies: { type: list, entry_schema: string, default: [] }
  node_templates:
    proxy:
      type: Container
      properties:
        image: example.org/proxy:1
        serves_sites: true
        site_features: [allow, login, wildcard]
        environment: { ADDRESS: { $get_input: address } }
`;

/** Like `withAccountServer`, with the template `front.yaml`. */
export function withImpactHost(test: (cli: ComposeHost) => Promise<void>): Promise<void> {
  return withAccountServer(
    (cli) => {
      cli.files["front.yaml"] = front;
      return test(cli);
    },
    undefined,
    { commands: { nft: () => ({}) } },
  );
}

/** Writes a compose project with the container `web`, and returns the command that deploys the project without waiting. */
export function webDeploy(cli: ComposeHost, service: string, web: object = {}, top = {}): string {
  const folder = `projects/${service}`;
  cli.files[`${folder}/compose.yaml`] = JSON.stringify({
    services: { web: { image: "example.org/web:1", restart: "always", expose: [80], ...web } },
    ...top,
  });
  return `service deploy ${service} ${folder}/compose.yaml --no-wait`;
}

export async function entriesOf(cli: ComposeHost, command: string): Promise<ImpactEntry[]> {
  return JSON.parse((await cli.succeed(`${command} --dry-run -o json`)).stdout).impact;
}

/** Returns the entries of a command's plan as `level: message`. */
export async function impactOf(cli: ComposeHost, command: string): Promise<string[]> {
  return (await entriesOf(cli, command)).map(({ level, message }) => `${level}: ${message}`);
}

/** Asserts that a command is refused with a code, and returns its messages. */
export async function refusalOf(cli: ComposeHost, command: string, code: string): Promise<string> {
  const { stderr, ...result } = await cli.run(command);
  equal(
    result.code !== 0 && new RegExp(`${code}$`, "m").test(stderr),
    true,
    `${command}\n${stderr}`,
  );
  return stderr;
}

export async function eventMessages(cli: ComposeHost, type: string): Promise<string[]> {
  const events = await cli.host.clock.run(cli.agent.handlers.events({}));
  return events.filter((each) => each.type === type).map(({ message }) => message);
}
