/** The keys of [Container] and [Pod] that a template has no property for. They stay options of podman. */
import type { YamlScalar } from "../../yaml/mod.ts";
import { scalarAt } from "../compose/mod.ts";
import type { Form, QuadletSection } from "./quadlet_section.ts";

/** An option, the form of its key, and a prefix for each value. */
type Option = readonly [option: string, form: Form, prefix?: string];

const podOptions: Readonly<Record<string, Option>> = {
  AddHost: ["--add-host", "lines"],
  DNS: ["--dns", "lines"],
  DNSOption: ["--dns-option", "lines"],
  DNSSearch: ["--dns-search", "lines"],
  GIDMap: ["--gidmap", "words"],
  HostName: ["--hostname", "single"],
  ShmSize: ["--shm-size", "single"],
  SubGIDMap: ["--subgidname", "single"],
  SubUIDMap: ["--subuidname", "single"],
  UIDMap: ["--uidmap", "words"],
  UserNS: ["--userns", "single"],
};

const containerOptions: Readonly<Record<string, Option>> = {
  ...podOptions,
  CgroupsMode: ["--cgroups", "single"],
  ExposeHostPort: ["--expose", "lines"],
  GroupAdd: ["--group-add", "lines"],
  LogOpt: ["--log-opt", "words"],
  Mask: ["--security-opt", "arguments", "mask="],
  PidsLimit: ["--pids-limit", "single"],
  SeccompProfile: ["--security-opt", "single", "seccomp="],
  SecurityLabelFileType: ["--security-opt", "single", "label=filetype:"],
  SecurityLabelLevel: ["--security-opt", "single", "label=level:"],
  SecurityLabelType: ["--security-opt", "single", "label=type:"],
  StopSignal: ["--stop-signal", "single"],
  Sysctl: ["--sysctl", "words"],
  Timezone: ["--tz", "single"],
  Tmpfs: ["--tmpfs", "lines"],
  Ulimit: ["--ulimit", "lines"],
  Unmask: ["--security-opt", "arguments", "unmask="],
};

/** The arguments for a boolean key of [Container], if the key is true and if it is false. */
const flags: Readonly<Record<string, readonly [readonly string[], (readonly string[])?]>> = {
  EnvironmentHost: [["--env-host"], ["--env-host=false"]],
  ReadOnly: [["--read-only"], ["--read-only=false"]],
  ReadOnlyTmpfs: [["--read-only-tmpfs"], ["--read-only-tmpfs=false"]],
  RunInit: [["--init"], ["--init=false"]],
  SecurityLabelDisable: [["--security-opt", "label=disable"]],
  SecurityLabelNested: [["--security-opt", "label=nested"]],
};

/** Returns the arguments for `podman run` or `podman pod create`. `PodmanArgs=` comes last, so that it can override. */
export function podmanArguments(section: QuadletSection): readonly YamlScalar[] {
  return [
    ...section.keys.flatMap((key) => argumentsOf(section, key)),
    ...section.read("PodmanArgs", "arguments").flatMap((word) => section.expandWords(word)),
  ];
}

/** Returns an option followed by its value. */
export function option(name: string, value: YamlScalar): readonly YamlScalar[] {
  return [scalarAt(name, value), value];
}

function argumentsOf(section: QuadletSection, key: string): readonly YamlScalar[] {
  const isPod = section.unit.type === "pod";
  const options = isPod ? podOptions : containerOptions;
  if (Object.hasOwn(options, key)) {
    const [name, form, prefix = ""] = options[key];
    return section.read(key, form).flatMap((each) =>
      option(name, section.expand(each, prefix + each.value))
    );
  }
  if (isPod) return [];
  if (Object.hasOwn(flags, key)) {
    const flag = section.boolean(key)!;
    return (flags[key][flag.value ? 0 : 1] ?? []).map((word) => scalarAt(word, flag));
  }
  if (key === "Annotation") {
    return section.assignments(key).flatMap((word) => option("--annotation", word));
  }
  const volatile = key === "VolatileTmp" ? section.boolean(key) : undefined;
  // A read-only container already has a tmpfs at /tmp.
  if (!volatile?.value || section.boolean("ReadOnly")?.value) return [];
  return option("--tmpfs", scalarAt("/tmp:rw,size=512M,mode=1777", volatile));
}
