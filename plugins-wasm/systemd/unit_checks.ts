/** Checks that end the call if this host's systemd or podman could not run an item. */
import { Item, panic } from "../../plugin-pdk/assemblyscript/mod";
import { probeExists } from "../_shared/probe";
import { fragilePath, fragilePathsFrom } from "../_shared/sandbox";
import { Definition } from "./definition";
import { ObservedUnits, variableWithControls } from "./observed_units";
import { programText } from "./program_text";
import { unitText } from "./unit_text";
import { anyNeedsWrite } from "./variable_files";

/** The first systemd version that accepts all control characters in `Environment=`. */
const controlsFrom: i32 = 248;

/** Ends the call if a running container is due for a restart, and podman does not answer. The container would stop and not start. */
export function checkPodman(units: ObservedUnits): void {
  for (let i = 0; i < units.request.items.length; i++) {
    const item = units.request.items[i];
    const name = item.properties.objectOr("unit").textOr("container", "");
    if (
      name == "" || item.properties.has("job") || !units.stateOf(item).isLive ||
      units.runningInline(item) !== null
    ) continue;
    const asked = unitText(item, new Definition(item, [], false), units.request.host);
    if (
      units.isOutdated(item) || anyNeedsWrite(units.variableFiles.get(item.id)) ||
      programText(units.textOf(item)) != programText(asked)
    ) {
      probeExists(["podman", "container", "exists", name]);
      return;
    }
  }
}

/** Rejects a directory that this systemd version cannot mount. */
export function checkSandbox(units: ObservedUnits, item: Item, definition: Definition): void {
  const path = fragilePath(definition.sandbox);
  if (path.length == 0 || units.version < fragilePathsFrom) return;
  panic(
    `${item.id}: systemd ${units.version} cannot mount "${path}" into a sandbox, because the path has a quote or a ` +
      "control character. Use another path, or set sandbox to false",
  );
}

/** Rejects a variable that this systemd version would silently drop. */
export function checkEnvironment(units: ObservedUnits, item: Item, definition: Definition): void {
  const name = variableWithControls(definition.environment);
  if (name.length == 0 || units.version == 0 || units.version >= controlsFrom) return;
  panic(
    `${item.id}: environment has a control character in "${name}", such as a Windows line ending. ` +
      `systemd ${units.version} drops such variables; ${controlsFrom} and newer accept them`,
  );
}
