/** The parts from which the soak test's scenario is built. */
import { hosts, sites } from "./operations.ts";

/** One numbered part of the scenario. */
export interface Step {
  readonly title: string;
  readonly effects: readonly string[];
  readonly lines: readonly string[];
}

/** The effect of a step in which any site may lose requests. */
export const allDown = `downtime=${sites.join()}`;

export function allHostsAlive(): string[] {
  return hosts.map((host) =>
    `${host} within 60s# test $(khutulun host list | grep -c alive) = 3 || ! sleep 1`
  );
}

export function on(host: string, commands: readonly string[]): string[] {
  return commands.map((command) => `${host}# ${command}`);
}

export function onAllHosts(command: string): string[] {
  return hosts.map((host) => `${host}# ${command}`);
}
