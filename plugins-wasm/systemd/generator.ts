import { Host } from "../../plugin-pdk/assemblyscript/mod";
import { probe } from "../_shared/probe";

/** Podman's systemd generator, which turns quadlet files into services. */
const generator = "/usr/lib/systemd/system-generators/podman-system-generator";

/** Returns the command for a dry run of the quadlet generator. */
export function generatorCommand(host: Host): string[] {
  return host.systemd == "user" ? [generator, "--user", "--dryrun"] : [generator, "--dryrun"];
}

/** The generator fails if any quadlet is invalid. */
const generatorPrefix = "quadlet-generator";

/** Runs the quadlet generator as a dry run on the directory that contains `path`, and returns its diagnostic lines. */
export function runGenerator(host: Host, path: string): string[] {
  const argv = generatorCommand(host);
  if (host.systemd != "user") return probe(argv, [generatorPrefix]).stderr.split("\n");
  // The generator finds a user's quadlets through XDG_CONFIG_HOME, which is not set for the agent's commands.
  const home = path.substring(0, path.indexOf("/containers/systemd/"));
  return probe(["env", `XDG_CONFIG_HOME=${home}`].concat(argv), [generatorPrefix]).stderr.split(
    "\n",
  );
}

/**
 * Returns the generator's error for a quadlet file, or an empty string if there is none. An error line looks like
 * `quadlet-generator[81]: converting "web.container": unsupported key 'Imag' in group 'Container' in /etc/…`.
 */
export function generatorError(output: string[], path: string): string {
  const name = path.substring(path.lastIndexOf("/") + 1);
  for (let i = 0; i < output.length; i++) {
    const at = output[i].indexOf(name);
    const colon = at < 0 ? -1 : output[i].indexOf(": ", at);
    if (colon >= 0) return output[i].substring(colon + 2);
  }
  return "";
}
