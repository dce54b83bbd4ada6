import { ComposeHost } from "../support/cli/compose_host.ts";

const styles = [
  (name: string) => `{ tosca_definitions_version: tosca_2_0, profile: "${name}" }`,
  (name: string) => `{\ntosca_definitions_version: tosca_2_0,\nprofile: ${name},\n}`,
  (name: string) => JSON.stringify({ tosca_definitions_version: "tosca_2_0", profile: name }),
  (name: string) => `# Indented.\n  tosca_definitions_version: tosca_2_0\n  profile: ${name}\n`,
  (name: string) => `tosca_definitions_version: tosca_2_0\n"profile": ${name}\n`,
  (name: string) => `tosca_definitions_version: tosca_2_0\nprofile: >-\n  ${name}\n`,
  (name: string) => `---\ntosca_definitions_version: tosca_2_0\nprofile:\n  ${name}\n`,
];

Deno.test("a profile in any YAML style can be registered and imported", () =>
  ComposeHost.with(async (cli) => {
    for (const [index, style] of styles.entries()) {
      cli.files["profile.yaml"] = style(`org.example.style${index}:1.0`);
      await cli.succeed("profile register profile.yaml");
      cli.files["shop/service.yaml"] = `tosca_definitions_version: tosca_2_0
imports: [{ profile: "org.khutulun:1.0" }, { profile: "org.example.style${index}:1.0" }]
service_template: { node_templates: { http: { type: Software } } }
`;
      await cli.succeed("service plan shop shop");
    }
  }));
