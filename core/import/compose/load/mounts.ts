import type { YamlMap, YamlScalar } from "../../../yaml/mod.ts";
import type { Diagnostics } from "./diagnostics.ts";
import { defaultAt, recordAt, type StringScalar, textAt } from "./nodes.ts";
import { cleanPath } from "./paths.ts";
import {
  convertScalar,
  hasUnsetUse,
  joinScalars,
  markDefault,
  scalarAt,
  splitScalar,
  withWrittenForm,
} from "./scalars.ts";

/**
 * Splits `[SOURCE:]TARGET[:OPTIONS]`, or returns `undefined` if the text is invalid. A single letter before a colon is a
 * Windows drive, as in Compose.
 */
export function mountParts(
  mount: StringScalar,
  diagnostics: Diagnostics,
): readonly YamlScalar[] | undefined {
  if (mount.value.length === 1 || mount.value.length === 2) return [mount];
  const parts: YamlScalar[] = [];
  for (const part of splitScalar(mount, ":")) {
    const isAfterDrive = /^\p{L}$/u.test(textAt(parts.at(-1)));
    parts.push(isAfterDrive ? joinScalars([parts.pop()!, ":", part], mount) : part);
  }
  const isPending = (part: YamlScalar): boolean => diagnostics.allowMissing && hasUnsetUse(part);
  if (parts.length <= 3 && parts.every((part) => part.value !== "" || isPending(part))) {
    return parts;
  }
  const fault = parts.length > 3 ? "too many colons" : "an empty part";
  return diagnostics.reject("ignored-value", {
    at: mount,
    what: `The volume "${mount.value}" has ${fault}`,
    fix: "Write [SOURCE:]TARGET[:OPTIONS], such as ./data:/data:ro",
  });
}

/** Converts a service's volume from the short syntax to the long syntax. Compose ignores unknown options. */
export function expandMount(mount: StringScalar, diagnostics: Diagnostics): YamlMap | undefined {
  const parts = mountParts(mount, diagnostics);
  if (!parts) return undefined;
  const [source, target] = parts.length === 1 ? [undefined, parts[0]] : parts;
  const options = parts[2] ? splitScalar(parts[2], ",") : [];
  const option = (pattern: RegExp): YamlScalar | undefined =>
    options.findLast((each) => pattern.test(textAt(each)));
  const [access, nocopy] = [option(/^r[ow]$/), option(/^nocopy$/)];
  const [selinux, propagation] = [option(/^[zZ]$/), option(/^r?(private|shared|slave)$/)];
  const isBind = /^([./~]|\\\\|\p{L}:)/u.test(textAt(source)) || source?.value === "";
  const bind = recordAt({ selinux, propagation }, mount);
  const volume = recordAt({ nocopy: nocopy && convertScalar(nocopy, true) }, mount);
  return recordAt({
    type: withWrittenForm(scalarAt(isBind ? "bind" : "volume", mount), parts[2]),
    source,
    target: cleanPath(target!),
    read_only: access?.value === "ro" ? convertScalar(access, true) : undefined,
    bind: selinux || propagation ? bind : isBind ? markDefault(bind) : undefined,
    volume: nocopy ? volume : isBind || mount.value.length <= 2 ? undefined : markDefault(volume),
  }, mount);
}

/** Converts `SOURCE[:TARGET[:PERMISSIONS]]` to the long syntax. */
export function expandDevice(device: StringScalar, diagnostics: Diagnostics): YamlMap | undefined {
  const [source, target, permissions, extra] = splitScalar(device, ":");
  if (extra) {
    return diagnostics.reject("ignored-value", {
      at: device,
      what: `The device "${device.value}" has too many colons`,
      fix: 'Write it as a map with "source" and "target"',
    });
  }
  return recordAt({
    source,
    target: target?.value ? target : source,
    permissions: permissions ?? defaultAt("rwm", device),
  }, device);
}
