import { Host, Item, Json, panic, Relation } from "../../plugin-pdk/assemblyscript/mod";
import { durationMs } from "../_shared/duration";
import { containerMap, fnvHash, inlineFilesOf } from "../_shared/inline_files";
import { addDevices } from "./devices";
import { mayExit } from "./job";
import { addMount } from "./mount_options";
import { podmanName } from "./names";
import { addNetworks } from "./network";
import { Options } from "./options";
import { addPod, podOf } from "./pod_members";
import { addContainerPrivileges, hasServiceUser } from "./privileges";
import { published, publishedPorts } from "./published_ports";
import { Reload } from "./reload";
import { SecretHook } from "./secret_hook";
import { Variables } from "./variables";
import { isSharedVolume } from "../_shared/shared_volume";
import { addUserNamespace } from "./user_namespace";

const uses = "org.khutulun:1.0::Uses";
const directory = "org.khutulun:1.0::Directory";

/** The directory in which a container sees its secret files. */
const secretsInside = "/run/secrets";

/** Podman's default stop timeout. */
const defaultStopSeconds: i64 = 10;

/**
 * A podman volume backed by an agent-managed directory, which the image populates. The volume must exist before each
 * start.
 */
export class Volume {
  constructor(readonly name: string, readonly path: string) {}

  /**
   * Returns the command that creates the volume unless it exists. `volume create --ignore` is missing in older podman versions, and
   * fails if another container creates the volume at the same time. The printed name would look like the output of a job.
   */
  createCommand(podman: string): string[] {
    const script = 'podman volume exists "$0" || "$@" >/dev/null || podman volume exists "$0"';
    const options = ["--opt=type=none", "--opt=o=bind", `--opt=device=${this.path}`];
    return ["/bin/sh", "-c", script, this.name, podman, "volume", "create"].concat(options)
      .concat([this.name]);
  }
}

/** The validated configuration of a container, built from its node's properties. */
export class Container {
  readonly name: string;
  readonly command: string[];
  readonly options: Options = new Options();
  readonly volumes: Volume[] = [];
  /** The mount points inside the container. */
  readonly mounted: string[] = [];
  /** The paths of the mounted directories that keep their SELinux labels. */
  readonly unlabelled: string[] = [];
  /** Names of the artifacts that are mounted in the container or used as environment files. */
  readonly artifacts: string[] = [];
  readonly reload: Reload;
  readonly secretHook: SecretHook;
  readonly variables: Variables = new Variables();
  /**
   * The directory of the mesh socket, or empty if there is none. The unit creates it, because at boot the agent starts
   * later.
   */
  readonly socketDirectory: string;

  /**
   * @param label The mount option that lets the container read agent-managed files: `,z` with SELinux.
   * @param hasUserLine See `keepsUserLine`.
   */
  constructor(
    private readonly item: Item,
    private readonly host: Host,
    private readonly label: string,
    private readonly hasUserLine: bool = false,
  ) {
    this.name = podmanName(item.name);
    const secretHook = new SecretHook(item);
    this.secretHook = secretHook;
    this.command = secretHook.withPlaceholders(item.properties.textsOr("command", []));
    this.reload = new Reload(item, host);
    this.socketDirectory = item.properties.textOr("mesh_directory", "");
    this.addEnvironment();
    this.addPorts();
    addNetworks(this.options, item);
    addPod(this.options, item);
    this.addDirectories();
    this.addFiles();
    this.addPlacedFiles();
    this.addSocket();
    this.addTrusted();
    this.addRest();
    const paths = containerMap(item, "mount_options").keys();
    for (let i = 0; i < paths.length; i++) {
      if (!this.mounted.includes(paths[i])) {
        this.reject(`mount_options has "${paths[i]}", where nothing is mounted`);
      }
    }
    if (mayExit(item) && item.properties.textOr("restart", "") == "always") {
      this.reject('may_exit conflicts with restart "always"');
    }
  }

  hasVolume(name: string): bool {
    for (let i = 0; i < this.volumes.length; i++) if (this.volumes[i].name == name) return true;
    return false;
  }

  private addEnvironment(): void {
    const properties = this.item.properties;
    const secrets = properties.objectOr("secrets");
    const environment = properties.objectOr("environment");
    const names = environment.keys();
    for (let i = 0; i < names.length; i++) {
      if (!isVariable(names[i])) {
        this.reject(`environment has "${names[i]}", which is not a valid variable name`);
      }
      const value = environment.at(names[i]).asText();
      const secret = secrets.textOr(names[i], "");
      const given = secret.length > 0 ? `${secretsInside}/${secret}` : value;
      this.variables.add(this.options, names[i], given);
    }
    // Pass only the names. Podman inherits the values from the unit's environment file.
    const values = properties.objectOr("secret_values").keys();
    const literal = properties.objectOr("literal_values");
    for (let i = 0; i < values.length; i++) {
      if (!literal.textsOr("names", []).includes(values[i])) {
        this.options.add("", "--env", values[i]);
      }
    }
    const files = properties.textsOr("environment_files", []);
    for (let i = 0; i < files.length; i++) {
      this.options.add("EnvironmentFile", "--env-file", this.pathOf("environment_files", files[i]));
    }
    this.variables.addFile(this.options, this.item, this.host);
    if (literal.has("file")) this.options.add("", "--env-file", literal.at("file").asText());
  }

  private addPorts(): void {
    const hasHostNetwork = this.item.properties.booleanOr("host_network", false);
    if (hasHostNetwork) this.options.add("Network", "--network", "host");
    const ports = publishedPorts(this.item);
    for (let i = 0; i < ports.length; i++) {
      this.options.add("PublishPort", "--publish", published(ports[i]));
    }
  }

  private addDirectories(): void {
    for (let i = 0; i < this.item.relations.length; i++) {
      const relation = this.item.relations[i];
      const isDirectory = relation.side == "source" && relation.isOf(uses) &&
        relation.other.at("types").asTexts().includes(directory);
      if (!isDirectory) continue;
      const properties = relation.other.at("properties");
      const path = relation.other.at("attributes").textOr("path", properties.textOr("path", ""));
      const inside = relation.properties.textOr("inside", path);
      // The first round of a placement does not know a directory's default path yet.
      if (inside == "" && !relation.properties.has("inside")) continue;
      const given = containerMap(this.item, "mount_options").textsOr(inside, []);
      const hasLabel = given.includes("z") || given.includes("Z");
      // A new label could lock other programs out of an explicit path or a mounted file system.
      const isForeign = properties.has("path") || properties.has("source");
      if (isForeign && !hasLabel) this.unlabelled.push(path);
      const label = isForeign || hasLabel ? "" : this.label;
      const end = relation.properties.booleanOr("read_only", false)
        ? `:ro${label}`
        : label == ""
        ? ""
        : `:rw${label}`;
      // Bind-mount an explicit path instead of using a volume, so that the image changes neither its owner nor its
      // content.
      const isShared = isSharedVolume(properties);
      if (properties.has("path") && !isShared) this.mount(path, inside, end);
      else if (hasServiceUser(this.item)) {
        // Podman would give a volume the owner that its mount point has in the image.
        this.mount(path, inside, end);
      } else {
        // Podman keeps the path of an existing volume, so another path needs another name.
        const name = podmanName(
          isShared
            ? `${this.item.name}.${fnvHash(path)}`
            : path.substring(path.lastIndexOf("/") + 1),
        );
        this.volumes.push(new Volume(name, path));
        this.mount(name, inside, end);
      }
    }
  }

  private addFiles(): void {
    const secrets = this.item.properties.objectOr("secrets");
    const names: string[] = [];
    const variables = secrets.keys();
    for (let i = 0; i < variables.length; i++) {
      const name = secrets.at(variables[i]).asText();
      if (!names.includes(name)) names.push(name);
    }
    names.sort();
    for (let i = 0; i < names.length; i++) {
      const path = `${this.host.runtime}/secrets/${this.item.name}/${names[i]}`;
      this.mount(path, `${secretsInside}/${names[i]}`, `:ro${this.label}`);
    }
    const files = this.item.properties.objectOr("files");
    const paths = files.keys();
    for (let i = 0; i < paths.length; i++) {
      const name = files.at(paths[i]).asText();
      const path = this.pathOf("files", name);
      // Do not relabel the host's own files, because that could deny host programs access to them.
      if (!this.artifacts.includes(name)) this.mount(path, paths[i], ":ro");
      else this.mount(this.reload.mounted(name), paths[i], `:ro${this.label}`);
    }
  }

  /** Mounts `secret_files` and `inline_files`. */
  private addPlacedFiles(): void {
    const secrets = containerMap(this.item, "secret_files");
    const paths = secrets.keys();
    for (let i = 0; i < paths.length; i++) {
      const path = `${this.host.runtime}/secrets/${this.item.name}/${
        secrets.at(paths[i]).asText()
      }`;
      this.mount(path, paths[i], `:ro${this.label}`);
    }
    const files = inlineFilesOf(this.item, this.host);
    for (let i = 0; i < files.length; i++) {
      this.mount(files[i].path, files[i].inside, `:ro${this.label}`);
    }
  }

  /** Mounts the socket's directory instead of the socket, because the agent recreates the socket at each start. */
  private addSocket(): void {
    if (this.socketDirectory.length == 0) return;
    const path = this.item.properties.at("environment").at("KHUTULUN_MESH").asText();
    const inside = path.substring(0, path.lastIndexOf("/"));
    this.mount(this.socketDirectory, inside, `:ro${this.label}`);
  }

  /** Mounts the certificates' directory instead of the files, because renewal replaces the files. */
  private addTrusted(): void {
    const directory = this.item.properties.textOr("trusted_directory", "");
    if (directory.length == 0) return;
    this.mount(directory, this.item.properties.at("trusted_seen_at").asText(), `:ro${this.label}`);
  }

  private mount(source: string, inside: string, end: string): void {
    if (!inside.startsWith("/")) {
      this.reject(`"${inside}" must be an absolute path in the container`);
    }
    if (source.includes(":") || inside.includes(":")) {
      this.reject(`podman cannot mount "${source}" at "${inside}": one of them has a colon`);
    }
    if (this.mounted.includes(inside)) {
      this.reject(`two files or directories are mounted at "${inside}"`);
    }
    this.mounted.push(inside);
    addMount(this.options, this.item, source, inside, end);
  }

  private addRest(): void {
    const properties = this.item.properties;
    if (!hasServiceUser(this.item)) this.addText(this.hasUserLine ? "User" : "", "--user", "user");
    addContainerPrivileges(this.options, this.item, podOf(this.item));
    addUserNamespace(this.options, this.item, this.host, podOf(this.item) !== null);
    this.addText("", "--workdir", "working_directory");
    addDevices(this.options, this.item);
    this.addTexts("AddCapability", "--cap-add", "add_capabilities");
    this.addTexts("DropCapability", "--cap-drop", "drop_capabilities");
    const labels = properties.objectOr("labels");
    const names = labels.keys();
    for (let i = 0; i < names.length; i++) {
      this.options.add("Label", "--label", `${names[i]}=${labels.at(names[i]).asText()}`);
    }
    this.secretHook.addOptions(this.options, this.host);
    const entrypoint = this.secretHook.withPlaceholders(properties.textsOr("entrypoint", []));
    if (entrypoint.length == 1) this.options.add("", "--entrypoint", entrypoint[0]);
    else if (properties.has("entrypoint")) {
      const words = entrypoint.length > 0 ? Json.texts(entrypoint).toString() : "";
      this.options.add("", "--entrypoint", words);
    }
    const stopSeconds = stopSecondsOf(this.item);
    if (stopSeconds != defaultStopSeconds) {
      this.options.add("", "--stop-timeout", stopSeconds.toString());
    }
    const words = properties.textsOr("podman_arguments", []);
    this.options.addWords(words);
    for (let i = 0; i < words.length; i++) {
      const parts = volumeIn(words, i).split(":");
      if (parts.length > 1) this.mounted.push(parts[1]);
    }
  }

  private addText(key: string, flag: string, name: string): void {
    const value = this.item.properties.textOr(name, "");
    if (value.length > 0) this.options.add(key, flag, value);
  }

  private addTexts(key: string, flag: string, name: string): void {
    const values = this.item.properties.textsOr(name, []);
    for (let i = 0; i < values.length; i++) this.options.add(key, flag, values[i]);
  }

  /** Resolves an artifact name or an absolute path to a path on the host. */
  private pathOf(property: string, name: string): string {
    const artifact = this.item.artifacts.find(name);
    if (artifact !== null) {
      this.artifacts.push(name);
      return artifact.at("hostPath").asText();
    }
    if (!name.startsWith("/")) {
      this.reject(`${property} must name artifacts or absolute paths, found "${name}"`);
    }
    return name;
  }

  private reject(why: string): void {
    panic(`${this.item.id}: ${why}`);
  }
}

/** Returns the stop timeout, rounded up to whole seconds for podman. */
function stopSecondsOf(item: Item): i64 {
  return (durationMs(item, "stop_timeout", defaultStopSeconds * 1_000) + 999) / 1_000;
}

/** Returns the `SOURCE:PATH` value if the argument at `at` specifies a volume, or else an empty string. */
function volumeIn(words: string[], at: i32): string {
  const flag = "--volume";
  if (words[at].startsWith(`${flag}=`)) return words[at].substring(flag.length + 1);
  return at > 0 && (words[at - 1] == flag || words[at - 1] == "-v") ? words[at] : "";
}

function isVariable(name: string): bool {
  return name.length > 0 && !name.includes("=") && !name.includes("*") && !name.includes("\0");
}
