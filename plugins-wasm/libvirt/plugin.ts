/**
 * The libvirt plugin runs virtual machines. Each has a persistent disk, a libvirt domain, and a unit instead of
 * libvirt's autostart.
 */
import {
  Answer,
  Finding,
  Host,
  Item,
  Json,
  panic,
  readFile,
  Request,
  serve,
} from "../../plugin-pdk/assemblyscript/mod";
import { probe } from "../_shared/probe";
import { checkLibvirt } from "./doctor";
import { durationMs } from "../_shared/duration";
import { ScriptFolder } from "../_shared/script_folder";
import {
  directoriesOf,
  rejectProgramFeatures,
  rejectSettings,
  relationsOf,
  secretNames,
} from "../_shared/requirements";
import { bytesOf } from "../_shared/size";
import { Storage } from "../_shared/storage";
import { machineName } from "../_shared/texts";
import { Machine, UnitPlugin } from "../_shared/unit_plugin";
import { DomainEnvironment, domainXml } from "./domain";
import { script } from "./script";
import { hasSeed, seedNotices, setSeedFiles } from "./seed";

const kind = "a virtual machine";

const compressedSuffixes = ["xz", "gz", "bz2", "zst", "zip"];

const sectorBytes: f64 = 512;

class Libvirt extends UnitPlugin {
  describe(): string {
    return "Runs virtual machines with libvirt";
  }

  override doctor(request: Request): Finding[] {
    return [checkLibvirt(request)];
  }

  placeOne(item: Item, host: Host, answer: Answer): void {
    rejectProgramFeatures(item, kind);
    rejectSettings(
      item,
      kind,
      ["memory_limit", "cpu_limit"],
      'Use "memory" and "cpus", which limit the guest',
    );
    rejectSettings(
      item,
      kind,
      ["secret_values"],
      'Use "secrets": the guest receives them as systemd credentials',
    );
    new Storage(item, "disk");
    const sources = ["image", "iso", "kernel"];
    let isBootable = false;
    for (let i = 0; i < sources.length; i++) {
      isBootable = isBootable || item.properties.has(sources[i]) || item.artifacts.has(sources[i]);
    }
    if (!isBootable && !item.properties.has("disk")) {
      panic(`${item.id}: it has nothing to boot from`, 'Give it an "image", "iso" or "kernel"');
    }
    const image = item.artifacts.objectOr("image").textOr(
      "fileName",
      item.properties.textOr("image", ""),
    );
    if (compressedSuffixes.includes(image.substring(image.lastIndexOf(".") + 1))) {
      panic(
        `${item.id}: the image "${image}" is compressed`,
        "Unpack the image, and use the unpacked file",
      );
    }
    if (item.properties.has("bridge")) {
      rejectSettings(
        item,
        `${kind} on a bridge`,
        ["port"],
        "Remove the port: on a bridge, the machine has its own address",
      );
    }
    answer.requires(requirementsOf(item, host)).attribute(
      "machine",
      Json.text(machineName(item.name)),
    )
      .attribute("fronts", Json.texts(["passt", "passt.avx2"]));
  }

  open(item: Item, host: Host, folder: ScriptFolder): Machine {
    return new VirtualMachine(item, host, folder);
  }

  enter(item: Item, host: Host, options: Json): string[] {
    const argv = options.at("argv").asTexts();
    if (options.booleanOr("check", false)) return argv;
    if (argv.length != 1 || argv[0] != "console" || !options.booleanOr("terminal", false)) {
      panic(
        `${item.id}: commands cannot be run in ${kind} from its host`,
        `Use ssh, or its console: khutulun service exec -it ${item.service} ${item.id} -- console`,
      );
    }
    return ["virsh", `--connect=${uriOf(host)}`, "console", machineName(item.name)];
  }
}

class VirtualMachine extends Machine {
  private readonly storage: Storage;
  private readonly environment: DomainEnvironment = new DomainEnvironment();

  constructor(item: Item, host: Host, folder: ScriptFolder) {
    super(item, host, folder);
    this.storage = new Storage(item, "disk");
  }

  observe(): void {
    const environment = this.environment;
    const isUsers = this.host.systemd == "user";
    environment.diskFolder = this.storage.directory;
    environment.hasKvm = probe(["test", "-w", "/dev/kvm"]).isOk;
    environment.hasDisk = this.storage.image.length > 0 || this.item.properties.has("disk");
    environment.hasSeed = hasSeed(this.item);
    // In system mode, QEMU's user cannot enter the agent's directory, and SELinux requires logs to be in libvirt's
    // directory.
    environment.runtime = `${isUsers ? this.host.runtime : "/run"}/${this.item.name}`;
    environment.console = isUsers
      ? `${environment.runtime}/console`
      : `/var/log/libvirt/qemu/${machineName(this.item.name)}.console`;
    this.notices = this.storage.observe();
    if (!environment.hasKvm) {
      this.notices.push(
        "The machine is emulated and runs much slower, because the agent cannot use /dev/kvm",
      );
    }
    const file = readFile(`${environment.runtime}/trouble`);
    if (file !== null) this.applyState(file.text.trim());
  }

  /** @param state The machine state that the `run` script has written. */
  private applyState(state: string): void {
    if (state == "out of reach") {
      this.notices.push(
        "libvirt is not responding. The guest keeps running, but cannot be restarted",
      );
    } else if (state == "paused") {
      this.degradedReason = "It is paused";
      this.degradedFix = `virsh --connect=${uriOf(this.host)} resume ${
        machineName(this.item.name)
      }`;
    } else if (state == "paused by its disk") {
      this.degradedReason =
        `It is paused, because there is no free space for its disk in "${this.storage.directory}"`;
      this.degradedFix =
        "Free space in that directory: the guest then resumes automatically, without data loss";
    }
  }

  setDesiredFiles(): void {
    const item = this.item;
    const folder = this.folder;
    this.notices = this.notices.concat(seedNotices(item, folder));
    const prepare: string[][] = [];
    if (this.environment.hasSeed) prepare.push(["seed"].concat(setSeedFiles(item, folder)));
    const secrets = secretNames(item);
    for (let i = 0; i < secrets.length; i++) {
      prepare.push([
        "secret",
        `${this.host.runtime}/secrets/${item.name}/${secrets[i]}`,
        secrets[i],
      ]);
    }
    const disk = item.properties.find("disk");
    const bytes = disk === null ? 0 : Math.ceil(bytesOf(disk) / sectorBytes) * sectorBytes;
    const image = item.artifacts.objectOr("image").textOr("fileName", this.storage.image);
    const settings = this.storage.settings(this.host).set("machine", machineName(item.name))
      .set("image_name", image).set("is_layer", this.storage.isArtifact ? "no" : "yes")
      .set("size", bytes > 0 ? (bytes as i64).toString() : "")
      .set("stop_seconds", ((durationMs(item, "stop_timeout", 0) + 999) / 1_000).toString())
      .set("runtime", this.environment.runtime).set("console", this.environment.console)
      .commands("prepare", prepare);
    folder.setDesired("run", script);
    folder.setDesired("settings", settings.text);
    folder.setDesired("domain.xml", domainXml(item, this.host, this.environment));
  }

  create(after: string[]): string[] {
    return this.storage.create(this.folder, after);
  }

  unitLines(): string[] {
    // At host shutdown, stop the guest before the libvirt services that would kill it.
    const order = this.host.systemd == "user" ? ["After=khutulun-libvirt.service"] : [
      "Wants=virt-guest-shutdown.target",
      "After=virt-guest-shutdown.target libvirt-guests.service",
      "After=libvirtd.service virtqemud.service virtlogd.service",
    ];
    return order.concat([
      "[Service]",
      "Type=notify",
      "NotifyAccess=all",
      "TimeoutStartSec=10min",
      this.scriptDirective("ExecStart", "start"),
      this.scriptDirective("ExecStop", "stop"),
      this.scriptDirective("ExecStopPost", "clear"),
    ]);
  }
}

function requirementsOf(item: Item, host: Host): string[] {
  const names = ["libvirt"];
  if (hasSeed(item)) names.push("cloud_init");
  if (relationsOf(item, "port").length > 0) names.push("ports");
  const directories = directoriesOf(item);
  if (directories.length > 0 && host.systemd == "user") names.push("user_directories");
  for (let i = 0; i < directories.length; i++) {
    if (directories[i].isReadOnly) return names.concat(["read_only"]);
  }
  return names;
}

function uriOf(host: Host): string {
  return host.systemd == "user" ? "qemu:///session" : "qemu:///system";
}

export function call(): i32 {
  return serve(new Libvirt("libvirt", "domain"));
}
