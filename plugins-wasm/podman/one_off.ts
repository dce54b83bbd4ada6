/**
 * A one-off container, as with `docker compose run --rm`: the item's container with another command, but without its ports, names and
 * addresses, so that it gets no traffic. It runs in a transient service, which stops with its client or with the item's unit.
 */
import { Answer, Host, Item, Json, panic, Request } from "../../plugin-pdk/assemblyscript/mod";
import { containerVariablesPath } from "../_shared/variables";
import { pinCommand } from "./bridge_address";
import { Container } from "./container";
import { readContainerFiles } from "./container_file";
import { addHostNames } from "./host_resolver";
import { Image } from "./image";
import { checkCommand, isConfined, refusalFix, refusalOf } from "./image_check";
import { ImageCache } from "./image_facts";
import { dropNeedlessLimit, showLimits } from "./limits";
import { addOwnAddress } from "./own_address";
import { publishValueAt } from "./published_ports";
import { PulledImages } from "./pulled_images";
import { relabelOption } from "./selinux";
import { isJob } from "./job";
import { volumeArguments, volumeCommand } from "./image_volumes";
import { Mounts } from "./mounts";
import { shellLine } from "./volume_shell";
import { inlineFilesOf } from "../_shared/inline_files";
import {
  filePath,
  quoteAll,
  runDependency,
  runDescription,
  runProperty,
} from "../_shared/unit_syntax";

/** `PREFIX ARGUMENT...` passes the command and the variables in private files, because every user can read a unit. */
const launching =
  '(umask 077; printf %s "$SCRIPT" > "$0.sh"; printf %s "$VARIABLES" > "$0.list"); unset SCRIPT VARIABLES; exec systemd-run "$@"';

/** The options that belong to the instance alone, besides its published ports. */
const instanceFlags = ["--network-alias", "--ip", "--ip6", "--mac-address"];

/** The option `oneOff` is an id that is unique on the host. */
export function oneOffCommand(item: Item, request: Request): Answer {
  const host = request.host;
  const form = readContainerFiles([item], host)[0];
  const images = new ImageCache();
  const pulled = new PulledImages(host);
  const image = new Image(item);
  image.choose(form, images, pulled);
  if (images.get(image.name) === null) {
    panic(
      `${item.id}: its image is not on the host yet`,
      "Wait for the deploy, or name another node",
    );
  }
  const refusal = isConfined(item) ? refusalOf(image.name, image.shownName) : "";
  if (refusal != "") panic(`${item.id}: ${refusal}`, refusalFix);
  const container = new Container(item, host, relabelOption());
  addOwnAddress(container.options, item, host, form.text);
  dropNeedlessLimit(container.options);
  showLimits(container.options, item, form, host);
  addHostNames(container.options, item, host, form);

  const unit = `run-khutulun-${request.options.at("oneOff").asText()}`;
  const files = `${host.runtime}/${unit}`;
  let run = [
    "podman",
    "run",
    `--name=${unit}`,
    "--rm",
    "--pull=never",
    "--interactive",
    "--log-driver=none",
    "--no-healthcheck",
  ];
  if (request.options.booleanOr("terminal", false)) run.push("--tty");
  if (host.systemd == "system") run.push("--cgroups=split");
  run = run.concat(
    ownOptions(container.options.unquoted(), containerVariablesPath(item, host), `${files}.list`),
  )
    .concat([image.name]).concat(request.options.at("argv").asTexts());

  const common = [
    `--${host.systemd}`,
    "--quiet",
    "--collect",
    runDescription(`One-off container of ${item.id} of ${item.service}`),
  ];
  let argv = ["sh", "-ec", launching, files].concat(common).concat([
    "--scope",
    `--unit=${unit}.scope`,
    "--",
    "systemd-run",
  ])
    .concat(common).concat([`--unit=${unit}.service`, "--wait", "--pipe", "--pty"]);
  argv = argv.concat(unitProperties(item, unit, files)).concat([
    "--",
    "/bin/sh",
    "-e",
    `${files}.sh`,
  ]);
  const variables = Json.object();
  container.variables.describe(variables);
  const copies = form.text == "" ? copyMountedFiles(item, host, run, `${files}.d`) : "";
  const login = item.properties.textOr("registry_login", "");
  const pull = image.pullCommand(["--quiet"], pulled);
  if (login != "") pull.push(`--authfile=${host.runtime}/secrets/${item.name}/${login}`);
  const fetch = image.needsOwnPull(form, pulled) ? `${shellLine(pull)} > /dev/null\n` : "";
  const volumes = volumeCommand(host).concat([`${files}.volumes`])
    .concat(volumeArguments(item, container, image.name, unit));
  // The check is repeated, because the pull can change the image.
  const check = isConfined(item) ? `${shellLine(checkCommand(image.name, image.shownName))}\n` : "";
  const pinning = pinCommand(item, host);
  const pin = pinning.length > 0 ? `${shellLine(pinning)} || :\n` : "";
  const script = fetch + check + copies + pin +
    scriptOf(container, variables.at("environment"), run, volumes);
  return new Answer(item.id).command(
    argv,
    Json.object().setText("SCRIPT", script).set("VARIABLES", variables.at("podmanVariables")),
    "/",
  );
}

function unitProperties(item: Item, unit: string, files: string): string[] {
  const removal =
    `-/bin/sh -c "podman rm --force --volumes --ignore --time=5 ${unit} > /dev/null 2>&1"`;
  const properties = [
    "Delegate=yes",
    "KillMode=mixed",
    "TimeoutStopSec=20s",
    // The missing file shows the script that its container was stopped.
    `ExecStop=-${quoteAll(["rm", "-f", `${files}.list`])}`,
    `ExecStop=${removal}`,
    `ExecStopPost=${removal}`,
    `ExecStopPost=-${
      quoteAll(["rm", "-rf", `${files}.sh`, `${files}.list`, `${files}.d`, `${files}.volumes`])
    }`,
  ];
  if (item.properties.has("namespace_slice")) {
    properties.push(`Slice=${item.properties.at("namespace_slice").asText()}`);
  }
  if (item.properties.has("secret_values_file")) {
    const file = item.properties.at("secret_values_file").asText();
    properties.push(`EnvironmentFile=${filePath(item.id, file)}`);
  }
  const dependencies = [
    runDependency("BindsTo", `${unit}.scope`),
    runDependency("After", `${unit}.scope`),
    // With `PartOf=`, a restart of the instance would repeat the command.
    runDependency("StopPropagatedFrom", `${item.name}.service`),
  ];
  // A stopped instance has no writer left. For a job, the order would also delay the start until a run has ended.
  if (!isJob(item)) dependencies.push(runDependency("After", `${item.name}.service`));
  return dependencies.concat(properties.map<string>((line: string): string => runProperty(line)));
}

/** Removes the instance's own options, and replaces its file of variables, which exists only after its first start. */
function ownOptions(words: string[], instanceFile: string, file: string): string[] {
  const kept: string[] = [];
  for (let i = 0; i < words.length; i++) {
    const word = words[i];
    const portAt = publishValueAt(word);
    if (instanceFlags.includes(word) || portAt == word.length) i++;
    else if (portAt >= 0) continue;
    else if (word == `--env-file=${instanceFile}`) kept.push(`--env-file=${file}`);
    else if (word.startsWith("--network=")) kept.push(word.split(":ip=")[0]);
    else if (!instanceFlags.includes(word.split("=")[0]) && word != "--tty") kept.push(word);
  }
  return kept;
}

/** An instance that has never started has no mounted files yet. Returns the commands that copy them, and points `run` to the copies. */
function copyMountedFiles(item: Item, host: Host, run: string[], folder: string): string {
  const commands = new Map<string, string>();
  const inline = inlineFilesOf(item, host);
  for (let i = 0; i < inline.length; i++) {
    commands.set(inline[i].path, `${shellLine(["printf", "%s", inline[i].text])} >`);
  }
  const names = item.artifacts.keys();
  for (let i = 0; i < names.length; i++) {
    const artifact = item.artifacts.at(names[i]);
    if (artifact.at("types").asTexts()[0] != "org.khutulun:1.0::File") continue;
    commands.set(artifact.at("hostPath").asText(), shellLine(["cp", artifact.at("path").asText()]));
  }
  let text = `${shellLine(["mkdir", "-m", "700", folder])}\n`;
  for (let i = 0; i < run.length; i++) {
    const source = run[i].startsWith("--volume=")
      ? run[i].substring("--volume=".length).split(":")[0]
      : "";
    if (!commands.has(source)) continue;
    const copy = shellLine([`${folder}/${i}`]);
    text += `${commands.get(source)} ${copy}; chmod a+rX ${copy}\n`;
    run[i] = run[i].replace(source, `${folder}/${i}`);
  }
  return text;
}

/** @param volumes The command that writes the options for the image's volumes. */
function scriptOf(container: Container, inherited: Json, run: string[], volumes: string[]): string {
  const lines: string[] = [];
  for (let i = 0; i < container.volumes.length; i++) {
    lines.push(shellLine(container.volumes[i].createCommand("podman")));
  }
  if (new Mounts(container).storeImageVolumes) {
    lines.push(`${shellLine(volumes)} < /dev/null`);
    lines.push('set -- $(cut -d = -f 2- "${0%.sh}.volumes")');
  }
  const hook = container.secretHook.installCommand();
  if (hook.length > 0) lines.push(shellLine(hook));
  const names = inherited.keys();
  for (let i = 0; i < names.length; i++) {
    lines.push(shellLine(["export", `${names[i]}=${inherited.at(names[i]).asText()}`]));
  }
  // systemd takes death by SIGTERM for a success, and a program may answer the signal with exit code 0.
  return lines.concat([
    "trap : TERM HUP INT; code=0",
    `${shellLine(run.slice(0, 2))} "$@" ${shellLine(run.slice(2))} || code=$?`,
    'if [ -e "${0%.sh}.list" ]; then exit $code; fi',
    'echo "The command was ended, because its instance was stopped or restarted" >&2; exit 143\n',
  ]).join("\n");
}
