/** Works out what a simulated process sees, from its command line: directly on the host, or in a container. */
import {
  type FakeMachine,
  type FakeProcess,
  parseUnit,
  splitCommand,
} from "../../../core/sim/mod.ts";
import type { FakePodman } from "../../support/plugins/fake_podman.ts";
import { optionValues, readText, writeText } from "./disk.ts";
import { afterHook, unwrapped } from "./secret_arguments.ts";

export const unitFolder = "/etc/systemd/system";

/** The network namespace of a container or a pod. */
export interface Namespace {
  readonly name: string;
  /** The podman networks, each with the container's names and address there. */
  readonly networks: readonly {
    readonly name: string;
    readonly aliases: readonly string[];
    readonly address: string;
  }[];
  /** The ports inside the namespace, by the host's socket, such as `tcp/20000`. */
  readonly published: ReadonlyMap<string, string>;
  /** The entries of `/etc/hosts`. */
  readonly hosts: ReadonlyMap<string, string>;
}

export interface Launch {
  readonly argv: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  readonly cwd: string;
  readonly uid: number;
  /** The name of the container or pod that the process creates. */
  readonly container?: string;
  /** The name of the container or pod in which the process runs. */
  readonly enclosing?: string;
  /** Absent on the host's network. */
  readonly namespace?: Namespace;
  /** Returns the host's path for a path of the process, or `undefined` for a path in an image. */
  hostPath(path: string): string | undefined;
  read(path: string): string | undefined;
}

export interface LaunchHost {
  readonly machine: FakeMachine;
  readonly podman: FakePodman;
  /** Returns the launch of a running container or pod. */
  running(name: string): Launch | undefined;
  newAddress(): string;
}

/** Returns the commands of a unit's `[Service]` key. */
export function unitCommands(
  { disk }: FakeMachine,
  unit: string | undefined,
  key: string,
): string[][] {
  const { service } = parseUnit(readText(disk, `${unitFolder}/${unit}`) ?? "");
  return (service.get(key) ?? []).map(splitCommand);
}

/** Runs the commands that copy a container's rendered files to the paths that the container mounts. */
export function copyRenderedFiles(
  machine: FakeMachine,
  unit: string | undefined,
  key: string,
): void {
  for (const argv of unitCommands(machine, unit, key)) {
    const text = argv[0] === "cp" || argv[1] === "-D"
      ? readText(machine.disk, argv.at(-2)!)
      : undefined;
    if (text !== undefined) writeText(machine.disk, argv.at(-1)!, text);
  }
}

/** Runs the command that removes those copies. Like systemd, it uses the unit's current text, and not the text of the start. */
export function removeRenderedFiles(machine: FakeMachine, unit: string | undefined): void {
  for (const argv of unitCommands(machine, unit, "ExecStopPost")) {
    if (/^-?rm$/.test(argv[0])) machine.disk.removeAll(argv.at(-1)!);
  }
}

/** Returns an error message if podman would fail. */
export function launchOf(host: LaunchHost, process: FakeProcess): Launch | string {
  const { machine } = host;
  const { env, cwd = "/", unit } = process;
  const argv = unwrapped(machine, process.argv).map((word) =>
    word.replaceAll(/\$\{(KHUTULUN_\w+)\}/g, (_, name) => env[name] ?? "")
  );
  const podmanAt = argv.findIndex((word) => /(^|\/)podman$/.test(word));
  const [verb, ...words] = podmanAt < 0 ? [] : argv.slice(podmanAt + 1);
  if (verb === "run") return containerLaunch(host, process, words);
  if (verb === "exec") return execLaunch(host, process, words);
  const direct = {
    argv,
    env,
    cwd,
    uid: uidOf(unitCommands(machine, unit, "User").at(-1)?.[0]),
    hostPath: (path: string): string => path,
    read: (path: string): string | undefined => readText(machine.disk, path),
  };
  if (!argv[2]?.startsWith("podman pod create")) return direct;
  const namespace = namespaceOf(host, argv[3], argv);
  return typeof namespace === "string" ? namespace : { ...direct, container: argv[3], namespace };
}

function containerLaunch(
  host: LaunchHost,
  process: FakeProcess,
  words: readonly string[],
): Launch | string {
  const { machine, podman } = host;
  const container = words[1];
  const imageAt = words.findIndex((word, at) => at > 1 && !/^[-$]/.test(word));
  const [options, image] = [words.slice(2, imageAt), words[imageAt]];
  if (!podman.images.has(image)) return `no such image: ${image}`;
  const [pod] = optionValues(options, "--pod");
  if (pod && !host.running(pod)) return `no such pod: ${pod}`;
  const namespace = pod ? host.running(pod)!.namespace : namespaceOf(host, container, options);
  if (typeof namespace === "string") return namespace;
  // In a user namespace, runc mounts the host's device that has the path in the container.
  const renamed = optionValues(options, "--device").map((each) => each.split(":"))
    .find(([source, inside = source]) => inside.startsWith("/") && inside !== source);
  if (renamed && optionValues(options, "--uidmap").length > 0) {
    return `error creating device nodes: mount ${renamed[1]}: no such file or directory`;
  }
  copyRenderedFiles(machine, process.unit, "ExecStartPre");
  const devices = new Map(
    unitCommands(machine, process.unit, "ExecStartPre")
      .flatMap((argv) =>
        optionValues(argv, "--opt=device").map((device) => [argv.at(-1)!, device])
      ),
  );
  const mounts = optionValues(options, "--volume").map((each) => each.split(":"))
    .map(([source, inside]) => ({ source: devices.get(source) ?? source, inside }))
    .sort((one, other) => other.inside.length - one.inside.length);
  const missing = mounts.find(({ source }) =>
    !machine.disk.find(source) && !source.includes("/mesh/") && source !== "/dev/null"
  );
  if (missing) return `statfs ${missing.source}: no such file or directory`;
  const hostPath = (path: string): string | undefined => {
    const mount = mounts.find(({ inside }) => `${path}/`.startsWith(`${inside}/`));
    return mount && `${mount.source}${path.slice(mount.inside.length)}`;
  };
  const layers = imageFiles(podman.contents.get(image) ?? image);
  return {
    argv: afterHook(machine, options, words.slice(imageAt + 1)),
    env: variablesOf(machine, process, options),
    cwd: optionValues(options, "--workdir").at(-1) ?? "/",
    uid: uidOf(optionValues(options, "--user").at(-1)),
    container,
    enclosing: pod,
    namespace,
    hostPath,
    read: (path) => hostPath(path) ? readText(machine.disk, hostPath(path)!) : layers[path],
  };
}

function execLaunch(
  host: LaunchHost,
  process: FakeProcess,
  words: readonly string[],
): Launch | string {
  const nameAt = words.findIndex((word) => !word.startsWith("-"));
  const [options, enclosing] = [words.slice(0, nameAt), words[nameAt]];
  const outer = host.running(enclosing);
  if (outer === undefined) return `no such container: ${enclosing}`;
  const argv = words.slice(nameAt + 1);
  // env(1) may set the directory and the variables.
  const prefix = argv.slice(0, Math.max(0, argv.indexOf("witness")));
  const assigned = prefix.filter((word) => /^\w+=/.test(word)).map(splitAssignment);
  const directory = prefix.find((word) => /^\/(usr|etc)$/.test(word));
  return {
    ...outer,
    argv,
    env: {
      ...outer.env,
      ...variablesOf(host.machine, process, options),
      ...Object.fromEntries(assigned),
    },
    cwd: optionValues([...options, ...prefix], "--workdir").at(-1) ?? directory ?? outer.cwd,
    container: undefined,
    enclosing,
  };
}

function namespaceOf(
  host: LaunchHost,
  name: string,
  options: readonly string[],
): Namespace | string | undefined {
  const joined = optionValues(options, "--network");
  if (joined.includes("host")) return undefined;
  const networks = joined.map((each) => {
    const [network, settings = ""] = each.split(/:(.*)/);
    const own = settings.split(",").map((setting) => `--${setting}`);
    const aliases = [
      name,
      ...optionValues(options, "--network-alias"),
      ...optionValues(own, "--alias"),
    ];
    return {
      name: network,
      aliases,
      address: optionValues([...own, ...options], "--ip")[0] ?? host.newAddress(),
    };
  });
  const missing = networks.find((network) => !host.podman.networks.has(network.name));
  if (missing) return `unable to find network with name or ID ${missing.name}`;
  const published = optionValues(options, "--publish").map((each): [string, string] => {
    const [ports, protocol = "tcp"] = each.split("/");
    const [outside, inside] = ports.split(":").slice(-2);
    return [`${protocol}/${outside}`, `${protocol}/${inside}`];
  });
  const hosts = optionValues(options, "--add-host").map((each) =>
    each.split(":") as [string, string]
  );
  return { name, networks, published: new Map(published), hosts: new Map(hosts) };
}

function variablesOf(
  { disk }: FakeMachine,
  { env }: FakeProcess,
  options: readonly string[],
): Record<string, string> {
  const lines = [
    ...optionValues(options, "--env-file").flatMap((path) =>
      (readText(disk, path) ?? "").split("\n")
    ),
    ...optionValues(options, "--env"),
  ].filter((line) => line !== "");
  const inherited = (name: string): string[][] => name in env ? [[name, env[name]]] : [];
  return Object.fromEntries(
    lines.flatMap((line) => line.includes("=") ? [splitAssignment(line)] : inherited(line)),
  );
}

/** An image's content is the name of a witness image. A built image also has the text of `/built`, after a `+`. */
function imageFiles(content: string): Record<string, string> {
  const [base, built] = content.split("+");
  return { "/version": `${base.split(":").at(-1)}\n`, ...built && { "/built": built } };
}

function splitAssignment(line: string): [string, string] {
  const at = line.indexOf("=");
  return [line.slice(0, at), line.slice(at + 1)];
}

function uidOf(user = "root"): number {
  return user === "nobody" ? 65534 : Number(/\d+/.exec(user)?.[0] ?? 0);
}
