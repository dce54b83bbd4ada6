import {
  Answer,
  Host,
  Item,
  Json,
  panic,
  plainValue,
  quoteArgument,
  readFile,
  Step,
} from "../../plugin-pdk/assemblyscript/mod";
import { podmanPath } from "../_shared/podman_path";
import { noSuchContainer, probe } from "../_shared/probe";
import { pathValue } from "../_shared/unit_syntax";
import { isLimited } from "./drop_in";
import { systemctl } from "./unit_state";

const facts = "{{.State.Status}}|{{.ConmonPidFile}}|{{.HostConfig.AutoRemove}}|" +
  '{{.HostConfig.RestartPolicy.Name}}|{{index .Config.Labels "PODMAN_SYSTEMD_UNIT"}}';

/** Resource prefix that records a container's podman restart policy from before its adoption. */
const policy = "other:restart-policy:";

const startWords = "/podman start ";

/** The upper bound on waiting for a container to stop. The container's own stop timeout applies first. */
const stopMs: i32 = 300_000;

/**
 * An adopted container that was started manually. Its new unit starts while the container runs, and systemd takes
 * podman's monitor process as the main process, so nothing restarts. Removing the unit leaves the container running.
 */
export class AdoptedContainer {
  private readonly path: string;
  private readonly unit: string;
  private readonly podman: string;
  private readonly isWritten: bool;
  /** The container name in the existing unit file. Empty if the file does not exist. */
  private readonly written: string;
  private words: string[] = [];
  private canUpdate: bool = false;

  constructor(private readonly item: Item, private readonly host: Host) {
    const unit = `${item.name}.service`;
    const path = `${host.units}/${unit}`;
    this.unit = unit;
    this.path = path;
    const file = readFile(path);
    const parts = (file === null ? "" : file.text).split(startWords);
    // An existing unit keeps its podman, because another `ExecStart` would restart the container.
    this.podman = parts.length > 1
      ? `${parts[0].substring(parts[0].lastIndexOf("=") + 1)}/podman`
      : podmanPath();
    this.isWritten = file !== null;
    this.written = parts.length > 1 ? parts[1].split("\n")[0].replaceAll('"', "") : "";
  }

  get name(): string {
    const name = containerOf(this.item);
    return name.length > 0 ? name : this.written;
  }

  /** The properties with which the systemd plugin finds the container's unit and log lines. */
  get location(): Json {
    const unit = Json.object().setText("journal", `CONTAINER_NAME=${this.name}`);
    return Json.object().set("unit", unit);
  }

  /** Inspects the container, so it must be called before the first step. */
  inspect(): void {
    const found = probe(
      ["podman", "container", "inspect", "--format", facts, this.name],
      noSuchContainer,
    );
    if (found.isOk) this.words = found.stdout.trim().split("|");
    if (this.isRestarted) {
      this.canUpdate = probe(["podman", "update", "--help"], ["unrecognized command"]).stdout
        .includes("--restart");
    }
  }

  /** Returns the unit definition for the systemd plugin. */
  definition(): Json {
    this.check();
    const name = quoteArgument(this.name);
    const lines = [
      "[Unit]",
      plainValue(`Description=Container ${this.name}`),
      "Wants=network-online.target",
      "After=network-online.target",
      "[Service]",
      "Type=forking",
      `PIDFile=${pathValue(this.item.id, this.words[1])}`,
      `ExecStart=${this.podman} start ${name}`,
      `ExecStop=${this.podman} stop --ignore ${name}`,
    ];
    const restart = this.item.properties.textOr("restart", "on-failure");
    return Json.object().setText("restart", restart)
      .set("unit", Json.object().setText("text", `${lines.join("\n")}\n`))
      .set("restartMs", Json.number(1_000)).set("stopMs", Json.number(stopMs))
      .set("unwell", Json.boolean(this.item.properties.booleanOr("unwell", false)));
  }

  /** Turns off podman's restart policy, because it would conflict with systemd's restarts. */
  takeOver(): void {
    if (!this.isRestarted || !this.canUpdate) return;
    const why = `hand over restarts of container ${this.name} from podman to systemd`;
    new Step(`update ${this.name}`, this.item.id, why).owning(`${policy}${this.words[3]}`)
      .exec(["podman", "update", "--restart=no", this.name]);
  }

  /** Appends the steps that remove the unit and restore the restart policy. The container keeps running. */
  release(): void {
    const item = this.item;
    const unit = this.unit;
    const before = this.policyBefore;
    // Remove the unit file last, because only that file names the container after the item has lost its properties.
    const needs = [`disable ${unit}`];
    if (before.length > 0 && this.name.length > 0) {
      needs.push(`update ${this.name}`);
      const why = `restore the podman restart policy of container ${this.name}`;
      new Step(`update ${this.name}`, item.id, why)
        .exec(["podman", "update", `--restart=${before}`, this.name], [125]);
    }
    if (!this.isWritten) return;
    new Step(`disable ${unit}`, item.id, `disable the start of ${item.id} at boot`)
      .exec(systemctl(this.host, ["--no-reload", "disable", unit]));
    needs.push(this.detach());
    new Step(
      `remove ${unit}`,
      item.id,
      `remove the systemd unit for ${item.id}, and keep its container`,
    )
      .needingAll(needs).remove(this.path);
    new Step("daemon-reload after removal", item.id, "reload the systemd configuration")
      .needing(`remove ${unit}`).exec(systemctl(this.host, ["daemon-reload"]));
  }

  /**
   * Appends the steps that stop the unit without its container, and returns the last step's key. Otherwise systemd would list the
   * removed unit as active until the container exits. The unit has no `PIDFile=`, because systemd would delete podman's file.
   */
  private detach(): string {
    const id = this.item.id;
    const unit = this.unit;
    const start = `ExecStart=${this.podman} start ${quoteArgument(this.name)}`;
    const why = `detach container ${this.name} from its unit`;
    new Step(`detach ${unit}`, id, why).needing(`disable ${unit}`)
      .write(this.path, "0644", `[Service]\nType=forking\n${start}\nKillMode=none\n`);
    new Step(`load detached ${unit}`, id, "reload the systemd configuration")
      .needing(`detach ${unit}`).exec(systemctl(this.host, ["daemon-reload"]));
    new Step(`stop detached ${unit}`, id, `stop the unit of ${id}, and keep its container`)
      .needing(`load detached ${unit}`).exec(systemctl(this.host, ["stop", unit]));
    return `stop detached ${unit}`;
  }

  /** Adds the recorded restart policy to the resources that the systemd plugin reported. */
  report(answer: Answer, owned: string[]): Answer {
    const before = this.policyBefore;
    return answer.owned(before.length > 0 ? owned.concat([policy + before]) : owned);
  }

  private get isRestarted(): bool {
    if (this.words.length < 5) return false;
    const name = this.words[3];
    return name == "always" || name == "unless-stopped" || name == "on-failure";
  }

  private get policyBefore(): string {
    const owned = this.item.owned;
    for (let i = 0; i < owned.length; i++) {
      if (owned[i].startsWith(policy)) return owned[i].substring(policy.length);
    }
    return "";
  }

  private check(): void {
    const item = this.item;
    const name = this.name;
    const words = this.words;
    if (words.length < 5) panic(`${item.id}: there is no container ${name} on this host`);
    if (this.isWritten) return;
    if (words[2] == "true") {
      panic(
        `${item.id}: container ${name} was created with --rm, so podman deletes it when it stops`,
      );
    }
    if (words[4].length > 0) {
      panic(
        `${item.id}: ${words[4]} runs container ${name} already`,
        `Adopt that unit instead: khutulun adopt ${words[4]}`,
      );
    }
    if (words[0] != "running") {
      panic(`${item.id}: container ${name} does not run`, `Start it first: podman start ${name}`);
    }
  }
}

/** Returns the name of the item's container, or an empty string if the item names a unit. */
export function containerOf(item: Item): string {
  const name = item.properties.textOr("container", "");
  for (let i = 0; i < name.length; i++) {
    const code = name.charCodeAt(i) | 0x20;
    const isWord = (code >= 0x61 && code <= 0x7a) || "0123456789".includes(name.charAt(i));
    if (isWord || (i > 0 && "_.-".includes(name.charAt(i)))) continue;
    panic(`${item.id}: container must be the name of a container, found "${name}"`);
  }
  if (name.length > 0 && isLimited(item)) {
    panic(
      `${item.id}: limits have no effect on a container that was started by hand`,
      `Set the limits with podman: podman update --memory=SIZE --cpus=COUNT ${name}`,
    );
  }
  return name;
}
